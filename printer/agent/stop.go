package agent

import (
	"context"
	"math"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/language"
)

// This file ends a task early, by the same means as the driver uses for a printer of its own.

// anyAttempt is the Close.Attempt that calls off whatever prints.
const anyAttempt uint64 = math.MaxUint64

var errDropped = &device.Trouble{Reason: "connecting-to-device", Detail: "the printer was not ready for the page"}

// drop keeps the window from printing, unless it has begun. The caller holds Server.mu.
func (t *task) drop(why error) {
	if !t.begun && t.dropped == nil {
		t.dropped, t.closing = why, true
		closeOnce(t.stop)
	}
}

// callOff drops the unsent units, and stops the others if they are unwanted. The caller holds mu.
func (s *Server) callOff(t *task, c Close) {
	s.shed(t)
	if !t.begun || !c.Discard {
		return
	}
	other := t.unit.shares() && c.Attempt != t.unit.Attempt && c.Attempt != anyAttempt
	if other && !c.Force { // the task's own job is still wanted
		if t.hasAhead(c.Attempt) {
			closeOnce(t.unwanted)
		}
		return
	}
	t.holding.Store(c.Hold)
	if c.Force {
		t.forced = true
		t.abort(device.ErrCalledOff)
		return
	}
	closeOnce(t.unwanted) // first: a label printer that is only stopped prints what it has
	closeOnce(t.stop)
}

// expire ends a task at its deadline, unless the printer has taken a byte.
func (s *Server) expire(t *task) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.out >= t.unit.number() {
		return
	}
	t.drop(device.ErrExpired)
	if t.motions.Load() == 0 {
		t.abort(device.ErrCalledOff)
	}
}

// discardRest makes a label printer drop what it has of a unit whose connection was reset by force, or by a restart of
// the head. At a site, a restart leads to a new claim, which does that.
func (s *Server) discardRest(ctx context.Context, c Close) error {
	s.mu.Lock()
	if b := s.store.record.Begun; c.Discard && b != nil && b.Unit.Attempt == c.Attempt && !s.claimed && s.options.Open == nil {
		d := dialect.Named(language.Of(b.Unit.Format).Dialect)
		s.forced = s.forced || d != nil && d.Cancel != ""
	}
	due, uri := s.forced && s.task == nil, s.uri
	s.mu.Unlock()
	if !due {
		return nil
	}
	return s.settle(ctx, Open{}, uri)
}

func closeOnce(c chan struct{}) {
	if !wait.Closed(c) {
		close(c)
	}
}
