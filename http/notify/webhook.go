package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"printq/internal/expiry"
	"printq/internal/wait"
	"printq/queue/queuepb"
)

const (
	// postTimeout is how long one delivery may take. It is long because a slow receiver has the event, and would get it again.
	postTimeout = 2 * time.Minute
	// bodyTimeout is how long the body of a response is waited for. The status has said all by then.
	bodyTimeout = time.Second
	// maxResponse is how many bytes of a response's header are read, and how many of its body.
	maxResponse = 64 << 10
)

// A webhook posts events as https://www.standardwebhooks.com specifies. It uses a bare transport, which follows no
// redirect, takes no proxy from the environment, and does not put the URL into its errors.
type webhook struct {
	settings  *queuepb.TargetSettings
	link      string
	transport *http.Transport
}

func (n *Notifier) newWebhook(s *queuepb.TargetSettings) *webhook {
	return &webhook{s, n.link(s), &http.Transport{
		TLSClientConfig: &tls.Config{VerifyConnection: n.Policy.Certificates().Observer(expiry.Target, "")},
		DialContext:     n.dial, TLSHandshakeTimeout: connectTimeout, IdleConnTimeout: time.Minute,
		MaxResponseHeaderBytes: maxResponse, DisableCompression: true,
	}}
}

func (h *webhook) close() { h.transport.CloseIdleConnections() }

// post makes one attempt. Only a status of 2xx is a success.
func (h *webhook) post(ctx context.Context, e *event) error {
	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()
	r, err := h.request(ctx, e, time.Now())
	if err != nil {
		return err
	}
	response, err := h.transport.RoundTrip(r)
	if err != nil {
		// The other errors quote the response, and that may echo the URL.
		return explain(err, "the receiver does not answer in this protocol: check whether its URL begins with http or https")
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusOK { // after 101 the body is the connection, and has no deadline
		defer time.AfterFunc(bodyTimeout, cancel).Stop()
		_, _ = io.CopyN(io.Discard, response.Body, maxResponse) // only to use the connection again
	}
	err = checkStatus(response)
	// The body would say more, but showing it would let a target read from any host that the member reaches.
	if response.StatusCode == http.StatusBadRequest && !h.settings.Slack {
		return fmt.Errorf("%w: if it is Slack or Mattermost, remove the target with printq notify rm, and add it again with --format slack", err)
	}
	return err
}

// errGone stops a webhook until a test succeeds.
var errGone = errors.New("the receiver answers 410 Gone")

// Pauses after a status whose cause may pass by itself.
const (
	// throttlePause follows 429 without Retry-After.
	throttlePause = 30 * time.Second
	// routePause follows 404 and redirects, which proxies also send while a receiver is deployed.
	routePause = time.Minute
)

// checkStatus returns the error that a response is, marked with the pause that it calls for.
func checkStatus(response *http.Response) error {
	code, asked := response.StatusCode, retryAfter(response.Header)
	err := errors.New(strings.TrimSpace(fmt.Sprintf("the receiver answers %d %s", code, http.StatusText(code))))
	var least time.Duration
	switch {
	case code/100 == 2:
		return nil
	case code/100 == 3:
		err, least = fmt.Errorf("%w, and redirects are not followed", err), routePause
	case code == http.StatusGone:
		return errGone
	case code == http.StatusNotFound:
		least = routePause
	case code == http.StatusTooManyRequests:
		least = cmp.Or(asked, throttlePause)
	case code == http.StatusRequestTimeout, code == http.StatusConflict, code == http.StatusLocked, code == http.StatusTooEarly:
	case code/100 == 4:
		least = wait.RefusalPause
	}
	return wait.RetryAfter(err, max(least, asked))
}

// retryAfter returns the pause that a response asks for, in seconds or by a date (RFC 9110 §10.2.3); 0: none. A date is
// compared with the response's own, since the clocks may differ.
func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(seconds) * time.Second
	}
	until, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(h.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return max(until.Sub(now), 0)
}

func (h *webhook) request(ctx context.Context, e *event, now time.Time) (*http.Request, error) {
	var message any = e
	if h.settings.Slack {
		message = slackMessageOf(e, h.link)
	}
	body, err := json.Marshal(message)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, h.settings.Url, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("the URL is not valid")
	}
	if user := r.URL.User; user != nil {
		password, _ := user.Password()
		r.SetBasicAuth(user.Username(), password)
	}
	timestamp := strconv.FormatInt(now.Unix(), 10)
	mac := hmac.New(sha256.New, h.settings.Secret)
	fmt.Fprintf(mac, "%s.%s.%s", e.id, timestamp, body)
	r.Header.Set("Webhook-Id", e.id)
	r.Header.Set("Webhook-Timestamp", timestamp)
	r.Header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", "printq")
	return r, nil
}

// SecretText returns a webhook's secret in the form that the convention's libraries take.
func SecretText(secret []byte) string { return "whsec_" + base64.StdEncoding.EncodeToString(secret) }
