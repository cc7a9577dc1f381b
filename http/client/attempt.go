package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"time"

	"printq/http/api"
)

// A caller is what a server knows the client by.
type caller struct {
	token  string
	sure   bool // the token is for this cluster
	socket bool // the administrator's socket needs no token
}

func (c *Client) callerAt(server string) caller {
	token, sure := c.settings.Identity.Token(server)
	return caller{token, sure, c.settings.IsSocket(server)}
}

// attempt sends the request to one server, which has to answer within limit. It is told so: if it cannot reach the others,
// it says why before the time is over.
func (c *Client) attempt(ctx context.Context, server string, r *Request, limit time.Duration, who caller) (*http.Response, error) {
	resp, err := c.send(ctx, server, r, limit, who.token)
	var p *api.Problem
	if who.token != "" && !who.sure && errors.As(err, &p) && p.Type == api.ProblemSignIn {
		return c.send(ctx, server, r, limit, "") // the token is for another cluster, and this one may not need any
	}
	return resp, err
}

// send sends the request once. An empty token is not sent.
func (c *Client) send(ctx context.Context, server string, r *Request, limit time.Duration, token string) (*http.Response, error) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(limit+r.Wait, cancel)
	req, err := c.newRequest(ctx, server, r, timer, limit+r.Wait)
	if err != nil {
		cancel()
		return nil, err
	}
	req.Header.Set("Prefer", fmt.Sprintf("wait=%d", max(1, limit/time.Second-1))) // a second is for the answer's way
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := c.http.Do(req)
	// Once the answer begins, only ctx limits how long its body may take.
	if !timer.Stop() && err != nil {
		err = lateError{req.URL.Host, withoutURL(err)}
	}
	if err != nil {
		cancel()
		return nil, err
	}
	resp.Body = &cancelBody{resp.Body, cancel}
	if resp.StatusCode < 300 {
		return resp, nil
	}
	defer resp.Body.Close()
	return nil, c.readProblem(resp)
}

// patience is how long each server has to answer at first. Most answer at once or, like a paused process, not at all.
const patience = 3 * time.Second

// shortestAttempt leaves a server time to answer after the shortest wait that it can be asked for, which is a second.
const shortestAttempt = 1250 * time.Millisecond

// attemptTimeout is how long a server has to answer. If the request can go to other servers, they get their share, and in
// the first round every server gets its chance soon.
func (c *Client) attemptTimeout(r *Request, deadline time.Time, first bool) time.Duration {
	left := max(time.Until(deadline), shortestAttempt)
	if len(c.servers) > 1 && r.repeatable() {
		left = min(left, max(c.timeout/time.Duration(len(c.servers)), shortestAttempt))
		if first {
			left = min(left, patience)
		}
	}
	return left
}

// newRequest makes the request for one attempt, which the timer ends. limit is how long the server has to answer.
func (c *Client) newRequest(ctx context.Context, server string, r *Request, timer *time.Timer, limit time.Duration) (*http.Request, error) {
	target := server + r.Path
	if len(r.Query) > 0 {
		target += "?" + r.Query.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, target, nil)
	if err != nil {
		return nil, &localError{err}
	}
	if c.settings.Stale {
		q := req.URL.Query()
		q.Set("consistency", "stale")
		req.URL.RawQuery = q.Encode()
	}
	if r.Body != nil {
		req.GetBody = func() (io.ReadCloser, error) {
			body, err := r.Body()
			if err != nil {
				return nil, &localError{err}
			}
			return &uploadBody{body, timer, time.Now(), c.timeout + r.Wait, limit}, nil
		}
		if req.Body, err = req.GetBody(); err != nil {
			return nil, err
		}
		req.ContentLength = r.Length
	}
	maps.Copy(req.Header, r.Header)
	if r.ContentType != "" {
		req.Header.Set("Content-Type", r.ContentType)
	}
	if r.Key != "" {
		req.Header.Set(api.HeaderKey, r.Key)
	}
	return req, nil
}

// An uploadBody restarts the timer of its attempt whenever some of it is sent, so that a large document may take long.
type uploadBody struct {
	io.ReadCloser
	timer *time.Timer
	began time.Time
	idle  time.Duration // between two pieces
	limit time.Duration // for the answer
}

func (b *uploadBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	wait := b.idle
	if err == io.EOF {
		// All of it is with the system, which may take as long again to send it. A server that hangs must not use up the
		// time of the others.
		wait = max(b.limit, time.Since(b.began))
	}
	if (n > 0 || err == io.EOF) && b.timer.Stop() {
		b.timer.Reset(wait)
	}
	if err != nil && err != io.EOF {
		err = &localError{err}
	}
	return n, err
}

// A cancelBody cancels the context of its attempt when it is closed.
type cancelBody struct {
	io.ReadCloser
	cancel context.CancelFunc
}

func (b *cancelBody) Close() error {
	b.cancel() // first, to end a Read that blocks; a body that was read to its end has freed its connection
	return b.ReadCloser.Close()
}

// A watched body is closed if a Read gets nothing for a time: a server that hangs does not close its connections.
type watched struct {
	body    io.ReadCloser
	silence time.Duration
}

func (w watched) Read(p []byte) (int, error) {
	defer time.AfterFunc(w.silence, func() { w.body.Close() }).Stop()
	return w.body.Read(p)
}
