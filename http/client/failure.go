package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"printq/http/api"
	"printq/internal/connect"
)

// A localError is a failure to make the request, such as a body that cannot be read. Another server would not help.
type localError struct{ Err error }

func (e *localError) Error() string { return e.Err.Error() }
func (e *localError) Unwrap() error { return e.Err }

// A lateError ends an attempt whose time is over. Its cause only says that the request was canceled.
type lateError struct {
	host  string
	cause error
}

func (e lateError) Error() string { return e.host + " did not answer in time" }
func (e lateError) Unwrap() error { return e.cause }

const maxProblem = 64 << 10

// readProblem reads the problem in an answer. If there is none, because the answer comes from a proxy or another program,
// it makes one up.
func (c *Client) readProblem(resp *http.Response) error {
	p := &api.Problem{}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxProblem))
	if json.Unmarshal(body, p) != nil || p.Title == "" {
		p = &api.Problem{Title: resp.Status, Detail: resp.Request.URL.Redacted() + " was not answered by printq"}
		if c.settings.CommandLine {
			p.Detail += ": check --server"
		}
		if resp.StatusCode >= 500 {
			p.Outcome = api.OutcomeUnknown
		}
	}
	p.Status = resp.StatusCode
	seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
	return &refusal{p, time.Duration(max(0, min(seconds, 60))) * time.Second}
}

// A failure sums up the failed attempts of a request.
type failure struct {
	last error
	// unknown: an attempt may have been carried out.
	unknown bool
	// caller made the attempt that may have been carried out or, before that, the latest one.
	caller      caller
	commandLine bool
	// least is how much time a server needs to answer.
	least time.Duration
	round
}

// A round sums up one attempt at each server.
type round struct {
	// How many servers have not proved who they are, could not be reached, and are low on disk space.
	strangers, unreached, full int
	// after is how long the servers asked to wait.
	after time.Duration
}

// hopeless reports whether another round would end in the same way, until a person does something.
func (r round) hopeless(servers int) bool {
	return r.strangers >= servers || r.full > 0 && r.full+r.unreached >= servers
}

// mayRepeatAs reports whether the next attempt may be made as who. A key counts for one user, so a request that may have been
// carried out is not repeated at a server that knows the client as somebody else.
func (f *failure) mayRepeatAs(r *Request, who caller) bool {
	if !f.unknown {
		f.caller = who
	}
	return r.Key == "" || who.socket == f.caller.socket && who.token == f.caller.token
}

// add records a failed attempt. It returns nil if another attempt may help, or else the final error.
func (f *failure) add(r *Request, err error) error {
	if answers(err) || !answers(f.last) { // what one server has said tells more than that another one is silent
		f.last = err
	}
	var local *localError
	if errors.As(err, &local) {
		if f.unknown {
			return f.giveUp(r, local)
		}
		return local
	}
	if p, ok := errors.AsType[*refusal](err); ok {
		f.after = max(f.after, p.after)
		return f.refused(r, p)
	}
	var stranger *connect.StrangerError
	if errors.As(err, &stranger) {
		f.last = stranger
		f.strangers++
	}
	if notSent(err) {
		f.unreached++
		return nil
	}
	f.unknown = f.unknown || r.Method != http.MethodGet
	if !r.repeatable() {
		return f.giveUp(r, nil)
	}
	return nil
}

// answers reports whether an error is what a server has answered.
func answers(err error) bool {
	_, ok := errors.AsType[*api.Problem](err)
	return ok
}

// left returns for how long other attempts may begin. Once a server has answered, the last one must have time to answer,
// too: if it is cut off, nobody knows whether it was carried out.
func (f *failure) left(deadline time.Time) time.Duration {
	if answers(f.last) {
		return time.Until(deadline) - f.least
	}
	return time.Until(deadline)
}

// refused is add for an attempt that a server answered with a problem.
func (f *failure) refused(r *Request, p *refusal) error {
	if p.Status == http.StatusInsufficientStorage && p.Outcome == api.OutcomeNone {
		f.full++
		return nil
	}
	if f.unknown && (errors.Is(p, ErrDenied) || p.Status == http.StatusRequestTimeout) {
		return f.giveUp(r, nil) // the key was not looked up, so this says nothing about the earlier attempt
	}
	if p.Status != http.StatusServiceUnavailable && p.Status != http.StatusBadGateway && p.Status != http.StatusGatewayTimeout {
		return p
	}
	if r.Method == http.MethodGet || p.Outcome == api.OutcomeNone {
		return nil
	}
	f.unknown = true
	if !r.repeatable() {
		return f.giveUp(r, nil)
	}
	return nil
}

// notSent reports whether the connection could not be made, so that no server has the request.
func notSent(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

// giveUp returns the final error when ctx ended with err or, if err is nil, when the time for attempts is over.
func (f *failure) giveUp(r *Request, err error) error {
	if err != nil {
		if r.Method == http.MethodGet {
			return err
		}
		f.unknown = true // because of the interrupted attempt
	} else if err = f.last; err == nil {
		err = errors.New("timeout before the first attempt")
	}
	if f.unknown {
		e := &UnknownError{Err: withoutURL(err), commandLine: f.commandLine}
		if r.Repeatable {
			e.Key = r.Key
		}
		return e
	}
	if p, ok := errors.AsType[*refusal](err); ok {
		return p
	}
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return stranger
	}
	if f.commandLine {
		return fmt.Errorf("%w: check that printq serve is running, and --server or PRINTQ_SERVER (%w)", ErrNoServer, withoutURL(err))
	}
	return fmt.Errorf("%w (%w)", ErrNoServer, withoutURL(err))
}

// withoutURL removes the method and URL that net/http puts in front of its errors.
func withoutURL(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}
