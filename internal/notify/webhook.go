package notify

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"printq/queue/queuepb"
)

const (
	// Timeout is how long one delivery may take.
	Timeout = 15 * time.Second
	// maxResponse is how many bytes of a response's header are read, and how many of its body.
	maxResponse = 64 << 10
)

// A webhook posts events as https://www.standardwebhooks.com specifies. It uses a bare transport, which follows no
// redirect, takes no proxy from the environment, and does not put the URL into its errors.
type webhook struct {
	settings  *queuepb.TargetSettings
	transport *http.Transport
}

func (n *Notifier) newWebhook(s *queuepb.TargetSettings) *webhook {
	return &webhook{s, &http.Transport{
		DialContext: n.Policy.Dialer(Timeout).DialContext, TLSHandshakeTimeout: Timeout, IdleConnTimeout: time.Minute,
		MaxResponseHeaderBytes: maxResponse, DisableCompression: true,
	}}
}

func (h *webhook) close() { h.transport.CloseIdleConnections() }

// post makes one attempt. Only a status of 2xx is a success.
func (h *webhook) post(ctx context.Context, e *event) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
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
	return checkStatus(response)
}

func checkStatus(response *http.Response) error {
	code := response.StatusCode
	if code >= http.StatusOK { // after 101 the body is the connection, and has no deadline
		_, _ = io.CopyN(io.Discard, response.Body, maxResponse) // only to use the connection again
	}
	status := strings.TrimSpace(fmt.Sprintf("%d %s", code, http.StatusText(code)))
	switch code / 100 {
	case 2:
		return nil
	case 3:
		return fmt.Errorf("the receiver answers %s, and redirects are not followed", status)
	}
	return fmt.Errorf("the receiver answers %s", status)
}

func (h *webhook) request(ctx context.Context, e *event, now time.Time) (*http.Request, error) {
	body, err := json.Marshal(e)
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
