package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"printq/internal/connect"
)

// A Client talks to the members of one cluster. It is safe for concurrent use.
type Client struct {
	servers  []string // base URLs
	timeout  time.Duration
	http     *http.Client
	current  atomic.Uint32
	settings *connect.Settings
}

// An Option configures a client in [New].
type Option func(*connect.Settings)

// WithToken sends an access token with every request. A token from "printq token new" also names the cluster's certificate
// authority, so that the client can verify the servers without [WithCA]. An empty token is not sent.
func WithToken(token string) Option { return func(s *connect.Settings) { s.Token = token } }

// WithCA makes the client trust only the certificate authorities in pem, such as the output of "printq ca". By default it
// trusts the one that its token names, and those of the system.
func WithCA(pem []byte) Option { return func(s *connect.Settings) { s.CA = append([]byte{}, pem...) } }

// New returns a client for a comma-separated list of servers, each a HOST, HOST:PORT, URL, or the data directory of a member
// on this machine. Without a scheme, servers on this machine are asked over http and others over https. The default port is
// 8631. Each request is retried for at most timeout; 30 seconds outlast any failover. New does not connect.
func New(servers string, timeout time.Duration, options ...Option) (*Client, error) {
	if timeout <= 0 {
		return nil, fmt.Errorf("the timeout must be above 0, got %v", timeout)
	}
	s, err := connect.Parse(servers)
	if err != nil {
		return nil, err
	}
	for _, set := range options {
		set(s)
	}
	transport, err := s.Transport()
	if err != nil {
		return nil, err
	}
	return &Client{servers: s.Servers, timeout: timeout, settings: s, http: &http.Client{
		Transport: transport,
		// A redirect comes from a proxy or a server that is not printq. Following it could repeat the request.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// Servers returns the base URLs of the servers, in the order given to New.
func (c *Client) Servers() []string { return slices.Clone(c.servers) }

// Only returns a client for one of the Servers.
func (c *Client) Only(server string) *Client {
	return &Client{servers: []string{server}, timeout: c.timeout, http: c.http, settings: c.settings}
}

// Within returns a client that gives up after d, if it would not have done so earlier.
func (c *Client) Within(d time.Duration) *Client {
	return &Client{servers: c.servers, timeout: min(c.timeout, d), http: c.http, settings: c.settings}
}

// CloseIdle closes connections that no request is using.
func (c *Client) CloseIdle() { c.http.CloseIdleConnections() }

// A Request is a call of the HTTP API, for the routes that have no method here. It can be sent several times.
type Request struct {
	Method, Path string // Path is escaped.
	Query        url.Values
	// Key is the idempotency key. Empty: none.
	Key string
	// Header has further header fields, such as If-Match.
	Header http.Header
	// Body opens the body from its start. It is called for every attempt. Nil: no body.
	Body func() (io.ReadCloser, error)
	// Length is the length of the body in bytes, or -1 if it is not known.
	Length      int64
	ContentType string
	// Repeatable says that sending the request twice has the effect of sending it once. GET requests always are.
	Repeatable bool
	// Wait is how long the server was asked to delay its answer, in a long poll.
	Wait time.Duration
}

// SetJSON makes v the body of the request.
func (r *Request) SetJSON(v any) error {
	body, err := json.Marshal(v)
	r.Body = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	r.Length, r.ContentType = int64(len(body)), "application/json"
	return err
}

func (r *Request) repeatable() bool { return r.Repeatable || r.Method == http.MethodGet }

// Do sends a request until a server answers it with a 2xx status. The caller closes the body.
func (c *Client) Do(ctx context.Context, r *Request) (*http.Response, error) {
	return c.retry(ctx, r, func(*http.Response) error { return nil })
}

// retry is Do. An attempt also fails if receive, which gets its response, returns an error.
func (c *Client) retry(ctx context.Context, r *Request, receive func(*http.Response) error) (*http.Response, error) {
	deadline := time.Now().Add(c.timeout)
	f := failure{least: min(2*time.Second, c.timeout/10), commandLine: c.settings.CommandLine}
	for first, pause := true, 50*time.Millisecond; ; first, pause = false, min(2*pause, time.Second) {
		for range c.servers {
			n := c.current.Load()
			server := c.servers[int(n)%len(c.servers)]
			who := c.callerAt(server)
			if !f.mayRepeatAs(r, who) {
				c.current.CompareAndSwap(n, n+1)
				continue
			}
			resp, err := c.attempt(ctx, server, r, c.attemptTimeout(r, deadline, first), who)
			if err == nil {
				err = receive(resp)
			}
			if err == nil {
				return resp, nil
			}
			if ctx.Err() != nil {
				return nil, f.giveUp(r, ctx.Err())
			}
			if final := f.add(r, err); final != nil {
				return nil, final
			}
			c.current.CompareAndSwap(n, n+1)
			if f.left(deadline) <= 0 {
				return nil, f.giveUp(r, nil)
			}
		}
		if f.left(deadline) <= 0 || f.hopeless(len(c.servers)) {
			return nil, f.giveUp(r, nil)
		}
		select {
		case <-time.After(min(max(pause, f.after), f.left(deadline))):
		case <-ctx.Done():
			return nil, f.giveUp(r, ctx.Err())
		}
		f.round = round{}
	}
}

// Call sends in as JSON and decodes the answer into out. Both may be nil.
func (c *Client) Call(ctx context.Context, r *Request, in, out any) error {
	if in != nil {
		if err := r.SetJSON(in); err != nil {
			return err
		}
	}
	var body []byte
	resp, err := c.retry(ctx, r, func(resp *http.Response) (err error) {
		defer resp.Body.Close()
		body, err = io.ReadAll(watched{resp.Body, max(c.timeout/3, patience)})
		if out == nil {
			return nil // the status has said all
		}
		return err
	})
	if err != nil || out == nil {
		return err
	}
	if err := json.Unmarshal(body, out); err != nil {
		return fmt.Errorf("read answer of %s: %w", resp.Request.URL.Host, err)
	}
	return nil
}
