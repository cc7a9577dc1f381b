package oidc

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"printq/http/access/directory"
	"printq/internal/expiry"
)

const (
	// requestTimeout limits each request to the provider, including its response.
	requestTimeout = 10 * time.Second
	// maxResponse is the size of the largest response, in bytes.
	maxResponse = 1 << 20
	// maxConnections limits the requests that a member has in progress at each of the provider's hosts.
	maxConnections = 16
	// maxErrorText is how many characters of an error are kept. It may quote the provider.
	maxErrorText = 500
)

// newClient returns a client that follows no redirects, which could take the client secret elsewhere.
func newClient(c Config) *http.Client {
	next := c.Transport
	if next == nil {
		next = &http.Transport{
			Proxy: http.ProxyFromEnvironment, TLSHandshakeTimeout: requestTimeout,
			TLSClientConfig: &tls.Config{RootCAs: c.Roots, VerifyConnection: c.Certificates.Observer(expiry.Provider, "")},
			DialContext:     (&net.Dialer{Timeout: requestTimeout}).DialContext, IdleConnTimeout: time.Minute,
			MaxConnsPerHost: maxConnections, MaxResponseHeaderBytes: maxResponse,
		}
	}
	return &http.Client{
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport:     transport{next},
	}
}

// A lastResponse keeps the status and the header of a response, which the OAuth libraries do not return.
type lastResponse struct {
	next   http.RoundTripper
	status int
	header http.Header
}

// watch returns a client for one request at a time, and where it notes the response.
func (p *Provider) watch() (*http.Client, *lastResponse) {
	client, last := *p.client, &lastResponse{next: p.client.Transport}
	client.Transport = last
	return &client, last
}

// RoundTrip implements http.RoundTripper.
func (l *lastResponse) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.next.RoundTrip(r)
	if err == nil {
		l.status, l.header = resp.StatusCode, resp.Header
	}
	return resp, err
}

// A transport limits the time and the size of responses. Each of its errors is a directory.ErrUnavailable.
type transport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	resp, err := t.next.RoundTrip(r.WithContext(ctx))
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return nil, failure(directory.ErrUntrusted, "the certificate is not trusted (see --oidc-ca): %v", err)
	} else if err != nil {
		return nil, failure(directory.ErrUnreachable, "%v", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse+1))
	switch {
	case err != nil:
		return nil, failure(directory.ErrUnreachable, "%v", err)
	case resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests:
		return nil, failure(directory.ErrUnreachable, "status %d", resp.StatusCode)
	case len(body) > maxResponse:
		return nil, failure(directory.ErrMisconfigured, "the response is larger than %d bytes", maxResponse)
	}
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, nil
}

// get reads a public JSON document of the provider.
func get(ctx context.Context, client *http.Client, url string, into any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return failure(directory.ErrMisconfigured, "%v", err)
	}
	resp, err := client.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return failure(directory.ErrMisconfigured, "get %q: status %d: check --oidc-issuer", url, resp.StatusCode)
	}
	if err := json.NewDecoder(resp.Body).Decode(into); err != nil {
		return failure(directory.ErrMisconfigured, "get %q: not the expected JSON: %v", url, err)
	}
	return nil
}

// A textError wraps an error and replaces its text, because the errors of package directory say "directory", not "provider".
type textError struct {
	is   error
	text string
}

func (e *textError) Error() string { return e.text }
func (e *textError) Unwrap() error { return e.is }

func failure(is error, format string, args ...any) error {
	return &textError{is, fmt.Sprintf(format, args...)}
}

// redact removes secrets from an error, because providers quote requests in theirs. It also limits its length.
func redact(err error, secrets ...string) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "[redacted]")
		}
	}
	return failure(err, "%.*s", maxErrorText, text)
}
