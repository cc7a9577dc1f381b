package agent

import (
	"context"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

// A job may be canceled while the head's computer sleeps. After waking, the head needs some time to hear of that, and its old
// connections may still deliver a request from before the cancel. So it begins only units that the driver offers again, and it
// suspends the unit that it was writing.

const (
	// sleepTime is the shortest pause of this process that counts as sleep.
	sleepTime = 2 * time.Second
	// A pause of up to leaseTime may only be an overloaded computer. If the line is down, the unit then continues after briefSuspension,
	// before its printer times out. After a longer pause, the unit is cut off after maxSuspension, which frees the printer.
	briefSuspension, maxSuspension = 4 * time.Second, 3 * time.Minute
)

// A sleepWatch knows when the head has slept. Server.mu guards it.
type sleepWatch struct {
	paused func() time.Duration // wait.FreezeDetector.Paused
	noted  time.Duration        // its last result
	// staleOffer means that no unit has arrived since then. The driver makes one request at a time, so only the first can be old.
	staleOffer bool
}

// shedIfSlept drops the unsent units if the head has slept since the last call, and reports whether it has. It must be called after
// anything slow, such as a save, that precedes a unit's first byte. The caller holds mu.
func (s *Server) shedIfSlept() bool {
	paused := s.sleep.paused()
	if paused == s.sleep.noted {
		return false
	}
	s.sleep.noted, s.sleep.staleOffer = paused, true
	if t := s.task; t != nil && t.changed != nil { // a check has no units
		s.shed(t)
	}
	return true
}

// refuseStaleOffer returns errOfferAgain for the first unit after a sleep. The caller holds mu.
func (s *Server) refuseStaleOffer() error {
	s.shedIfSlept()
	if !s.sleep.staleOffer {
		return nil
	}
	s.sleep.staleOffer = false
	return errOfferAgain
}

// A suspension keeps a task from writing until the driver has been heard after a sleep.
type suspension struct {
	since  time.Time
	paused time.Duration // sleepWatch.paused at that time
	// answered counts the requests that have arrived since then. The first may be old, but the driver made the second after an answer.
	answered int
}

// noteAnswer counts a request unless the driver has given it up. p is the suspension at the request's arrival, or nil. The caller holds mu.
func (p *suspension) noteAnswer(request context.Context) {
	if p != nil && request.Err() == nil {
		p.answered++
	}
}

// suspends serves device.GateClosed. It aborts a task whose unit must not continue.
func (s *Server) suspends(t *task) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shedIfSlept()
	slept := s.sleep.noted - t.paused
	if slept == 0 {
		return false
	}
	if t.suspension == nil || t.suspension.paused != s.sleep.noted {
		t.suspension = &suspension{since: time.Now(), paused: s.sleep.noted}
		t.notify()
	}
	canceled := wait.Closed(t.stop) && !t.holding.Load()
	expired := t.motions.Load() == 0 && s.stopwatch.until(t.deadline) <= 0
	document := t.unit.PerCopy == 1 && len(t.ahead) == 0 // otherwise it is a page, which a cancel never tears
	switch waited := time.Since(t.suspension.since); {
	case canceled && document:
		t.forced = true
		t.abort(device.ErrCalledOff)
	case expired, waited > maxSuspension:
		t.abort(device.ErrCalledOff)
	case t.suspension.answered >= 2, slept <= leaseTime && waited > briefSuspension:
		t.paused, t.suspension = s.sleep.noted, nil
	}
	return t.suspension != nil
}
