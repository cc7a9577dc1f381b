package harness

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
	"os"
	"sync"
	"sync/atomic"
	"time"

	"printq/http/access"
	"printq/http/api"
)

// stale asks for a member's own state, whether or not it is connected to the others.
var stale = url.Values{"consistency": {"stale"}}

// attemptTime is how long a client waits for an answer before it asks another member.
const attemptTime = 5 * time.Second

// A Client sends each request to the member that answered last, and then to the others until one has carried it out.
// Every request must be safe to repeat: a read, a setting, or a submit with a key. It is safe for concurrent use.
type Client struct {
	Addrs []string
	Turn  atomic.Uint32
	HTTP  *http.Client

	mu sync.Mutex
	// doubts are errors that leave open whether the request was carried out; guarded by mu.
	doubts []string
}

// NewClient returns a client that acts as an administrator of the members at addrs.
func NewClient(addrs ...string) *Client {
	dialer := &net.Dialer{Timeout: time.Second}
	return &Client{Addrs: addrs, HTTP: &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, MaxIdleConnsPerHost: 64}}}
}

// A Request is an HTTP request that a Client can repeat.
type Request struct {
	Method, Path string
	Query        url.Values
	Key          string
	ContentType  string
	Body         Body // optional
	// The time for one attempt; 0 means attemptTime, and a second for each MiB. It is needed for members that are stopped, because they do not even
	// refuse a connection.
	Timeout time.Duration
	// The number of attempts that Do has made.
	Sent int
}

// Do returns the first successful answer. It fails if another member could not help either, or when ctx ends.
func (c *Client) Do(ctx context.Context, r *Request) (http.Header, []byte, error) {
	for n := 1; ; n++ {
		turn := c.Turn.Load()
		r.Sent++
		header, body, err := c.Try(ctx, c.Addrs[int(turn)%len(c.Addrs)], r)
		var p *api.Problem
		switch {
		case err == nil:
			return header, body, nil
		case ctx.Err() != nil:
			return nil, nil, fmt.Errorf("%s %s: %w", r.Method, r.Path, errors.Join(ctx.Err(), err))
		case errors.As(err, &p) && p.Status < 500:
			return nil, nil, fmt.Errorf("%s %s: %w", r.Method, r.Path, err)
		}
		c.doubt(r, err)
		c.Turn.CompareAndSwap(turn, turn+1)
		if n%len(c.Addrs) == 0 {
			Sleep(ctx, 10*time.Millisecond)
		}
	}
}

// doubt notes an error if it leaves open whether the request was carried out.
func (c *Client) doubt(r *Request, err error) {
	var p *api.Problem
	var op *net.OpError
	switch {
	case r.Method == http.MethodGet:
	case errors.As(err, &p) && p.Outcome == api.OutcomeNone:
	case errors.As(err, &op) && op.Op == "dial":
	default:
		c.mu.Lock()
		defer c.mu.Unlock()
		c.doubts = append(c.doubts, err.Error())
	}
}

// Doubtful returns the errors that left open whether a request was carried out.
func (c *Client) Doubtful() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.doubts
}

// Try sends a request once, to one address. A status of 300 or more is returned as an *api.Problem.
func (c *Client) Try(ctx context.Context, addr string, r *Request) (http.Header, []byte, error) {
	patience := r.Timeout
	if patience == 0 {
		patience = attemptTime + time.Duration(r.Body.Size>>20)*time.Second // or a busy machine would start a large upload over and over
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	resp, err := c.send(ctx, addr, r)
	if err != nil {
		return nil, nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, nil, err
	}
	if resp.StatusCode >= 300 {
		p := &api.Problem{}
		if json.Unmarshal(body, p) != nil || p.Title == "" {
			p = &api.Problem{Title: resp.Status, Detail: string(body)}
		}
		p.Status = resp.StatusCode
		return nil, nil, p
	}
	return resp.Header, body, nil
}

func (c *Client) send(ctx context.Context, addr string, r *Request) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.Method, "http://"+addr+r.Path+"?"+r.Query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	if r.Body.Open != nil {
		if req.Body, err = r.Body.Open(); err != nil {
			return nil, err
		}
		req.GetBody, req.ContentLength = r.Body.Open, r.Body.Size
	}
	if r.ContentType != "" {
		req.Header.Set("Content-Type", r.ContentType)
	}
	if r.Key != "" {
		req.Header.Set(api.HeaderKey, r.Key)
	}
	AsAdministrator(req)
	return c.HTTP.Do(req)
}

// AsAdministrator lets a request do anything at the members of all tests, which have the same secret.
func AsAdministrator(r *http.Request) {
	r.Header.Set("Authorization", Administrator())
}

// Administrator returns the Authorization header of an administrator.
func Administrator() string {
	return "Bearer " + access.AdministratorToken(os.Getenv(secretVariable)).String()
}

// Call sends and receives JSON. in and out may be nil.
func (c *Client) Call(ctx context.Context, method, path string, in, out any) error {
	r := &Request{Method: method, Path: path}
	if in != nil {
		b, err := json.Marshal(in)
		if err != nil {
			return err
		}
		r.Body, r.ContentType = InMemory(b), "application/json"
	}
	_, b, err := c.Do(ctx, r)
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal(bytes.TrimSpace(b), out)
}
