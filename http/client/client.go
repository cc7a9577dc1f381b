// Package client sends requests to the servers of a cluster. Any of them can answer any request.
//
// A request goes to the server that answered last. If that server cannot be reached, answers 503 or does not answer for some
// seconds, it goes to the next one, until the client's timeout. After a 507 it goes on, too, until all servers that can be reached
// have given one. A request that may have been carried out is repeated only if it is safe to repeat: if it only reads, or has
// an idempotency key.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	printqhttp "printq/http"
)

// ErrUnknown means that a request may or may not have been carried out. Repeat it with the same key.
var ErrUnknown = errors.New("outcome unknown")

// ErrNoServer means that no server could be reached, so nothing was done.
var ErrNoServer = errors.New("no server answers")

// DefaultPort is the port of a server that is given without one.
const DefaultPort = "8631"

// A Client is safe for concurrent use.
type Client struct {
	servers []string // base URLs
	timeout time.Duration
	http    *http.Client
	dialer  *net.Dialer
	current atomic.Uint32
	// Only the client that New has made may change these.
	identity Identity
	stale    bool
}

// New returns a client for a comma-separated list of servers, each a HOST, HOST:PORT, URL, or the data directory of a member
// on this machine. Without a scheme, servers on this machine are asked over http and others over https. Requests are tried
// for at most timeout.
func New(servers string, timeout time.Duration) (*Client, error) {
	c := &Client{timeout: timeout, dialer: &net.Dialer{Timeout: 2 * time.Second}, identity: nobody{}}
	sockets := sockets{}
	for _, s := range strings.Split(servers, ",") {
		if s = strings.TrimSpace(s); s == "" {
			continue
		}
		if isPath(s) {
			c.servers = append(c.servers, sockets.add(s))
			continue
		}
		base, err := baseURL(s)
		if err != nil {
			return nil, err
		}
		c.servers = append(c.servers, base)
	}
	if len(c.servers) == 0 {
		return nil, errors.New("no server given: use --server HOST:PORT or set PRINTQ_SERVER")
	}
	c.http = &http.Client{
		Transport: &http.Transport{DialContext: sockets.dial(c.dialer), DialTLSContext: c.dialTLS, MaxIdleConnsPerHost: 1024, WriteBufferSize: 64 << 10, DisableCompression: true},
		// A redirect comes from a proxy or a server that is not printq. Following it could repeat the request.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return c, nil
}

func baseURL(server string) (string, error) {
	if !strings.Contains(server, "://") {
		scheme := "https://"
		if host, _, _ := strings.Cut(server, "/"); printqhttp.IsLoopback(host) {
			scheme = "http://"
		}
		server = scheme + server
	}
	u, err := url.Parse(server)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", fmt.Errorf("server must be HOST:PORT or a URL, got %q", server)
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), DefaultPort)
	}
	return u.Scheme + "://" + u.Host + strings.TrimSuffix(u.Path, "/"), nil
}

// AcceptStale makes all requests ask for what one server knows, which needs no quorum. It is for a client that only reads,
// before its first request.
func (c *Client) AcceptStale() { c.stale = true }

// Servers returns the base URLs of the servers, in the order given to New.
func (c *Client) Servers() []string { return c.servers }

// Only returns a client for one of the Servers.
func (c *Client) Only(server string) *Client {
	return &Client{servers: []string{server}, timeout: c.timeout, http: c.http, identity: c.identity, stale: c.stale}
}

// Within returns a client that gives up after d, if it would not have done so earlier.
func (c *Client) Within(d time.Duration) *Client {
	return &Client{servers: c.servers, timeout: min(c.timeout, d), http: c.http, identity: c.identity, stale: c.stale}
}

// CloseIdle closes connections that no request is using.
func (c *Client) CloseIdle() { c.http.CloseIdleConnections() }

// A Request can be sent several times.
type Request struct {
	Method, Path string // Path is escaped.
	Query        url.Values
	// Key is the idempotency key. Empty: none.
	Key string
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

// Do sends a request until a server answers it with a 2xx status. The caller closes the body. The error is an
// *api.Problem if a server refused the request, or else ErrUnknown, ErrNoServer or the error of ctx.
func (c *Client) Do(ctx context.Context, r *Request) (*http.Response, error) {
	deadline := time.Now().Add(c.timeout)
	f := failure{least: min(2*time.Second, c.timeout/10)}
	for first, pause := true, 50*time.Millisecond; ; first, pause = false, min(2*pause, time.Second) {
		for range c.servers {
			n := c.current.Load()
			resp, err := c.attempt(ctx, c.servers[int(n)%len(c.servers)], r, c.attemptTimeout(r, deadline, first))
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

// Call sends in as JSON and decodes the answer into out. Both may be nil. Its errors are those of Do.
func (c *Client) Call(ctx context.Context, r *Request, in, out any) error {
	if in != nil {
		if err := r.SetJSON(in); err != nil {
			return err
		}
	}
	resp, err := c.Do(ctx, r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	defer io.Copy(io.Discard, resp.Body) // so that the connection can be reused
	if out == nil {
		return nil
	}
	if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
		return fmt.Errorf("read answer of %s: %w", resp.Request.URL.Host, err)
	}
	return nil
}
