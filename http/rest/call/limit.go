package call

import (
	"fmt"
	"io"
	nethttp "net/http"
	"sync/atomic"

	"printq/http/wire"
	"printq/node"
)

// A Limit bounds the number of requests that this member works on at the same time, in total and for each caller.
// Requests that wait for their clients do not count, so that slow clients take nothing from fast ones.
type Limit struct {
	atomic.Int64
	max     int64
	callers *wire.Callers
}

// NewLimit returns a limit of max requests, of which one caller may have half.
func NewLimit(max int) *Limit {
	return &Limit{max: int64(max), callers: wire.NewCallers((max + 1) / 2)}
}

// Hold takes a place for r until release is called. Unlike the request's own place, it is kept while the body arrives.
func (l *Limit) Hold(r *nethttp.Request) (release func(), err error) {
	p := &place{limit: l, caller: callerOf(r)}
	if err := p.admit(); err != nil {
		return nil, err
	}
	return p.leave, nil
}

// callerOf returns whom a request counts for.
func callerOf(r *nethttp.Request) string { return wire.AddressOf(r.RemoteAddr) }

// A place is what a request takes up of the limits.
type place struct {
	limit  *Limit // nil: none, or the request was refused
	caller string
	guest  *wire.Guest // its connection
}

// enter takes the place, or returns why the request is refused.
func (p *place) enter() error {
	p.guest.Waits(false)
	if p.limit == nil {
		return nil
	}
	err := p.admit()
	if err != nil {
		p.limit = nil
	}
	return err
}

func (p *place) admit() error {
	if p.guest != nil && p.guest.Refused != nil {
		return fmt.Errorf("%w: %w", node.ErrFull, p.guest.Refused)
	}
	if err := p.limit.callers.Enter(p.caller); err != nil {
		return fmt.Errorf("%w: %w", node.ErrFull, err)
	}
	if p.limit.Add(1) > p.limit.max {
		p.leave()
		return ErrBusy
	}
	return nil
}

// leave gives up the place, at the end of the request or while it waits for its client.
func (p *place) leave() {
	if p.limit != nil {
		p.limit.Add(-1)
		p.limit.callers.Leave(p.caller)
	}
}

// back takes the place again after a wait, whatever the limit: the request has been admitted.
func (p *place) back() {
	if p.limit != nil {
		p.limit.Add(1)
		p.limit.callers.Return(p.caller)
	}
}

// read reads what the client sends, without the place.
func (p *place) read(body io.Reader, data []byte) (int, error) {
	p.leave()
	defer p.back()
	p.guest.Waits(true)
	defer p.guest.Waits(false)
	return body.Read(data)
}
