package agent

import (
	"context"
	"math"
	"time"

	"printq/printer/device"
	"printq/printer/internal/risk"
)

// This file lets go of the printer in the middle of an attempt. Many printers serve one connection at a time.

// unusedTime is how long the connection is kept while no unit arrives or prints.
const unusedTime = time.Minute

// closedTime replaces unusedTime once an attempt at a laser without a counter is closed. A hold or move then asks for the pages inside.
const closedTime = 5 * time.Second

// noteUse lets unusedTime begin anew.
func (s *Server) noteUse() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unused != nil {
		s.unused.Reset(unusedTime)
		return
	}
	s.unused = time.AfterFunc(unusedTime, s.release)
}

// A useNoter counts each write as a use.
type useNoter struct{ *Server }

func (n useNoter) Write(p []byte) (int, error) {
	n.noteUse()
	return len(p), nil
}

// release closes the printer's connection, or tries again later if it is in use. The next unit makes a new one.
func (s *Server) release() {
	s.mu.Lock()
	own := &poll{func() {}, make(chan struct{})} // so that requests wait for it
	idle := s.task == nil && s.ctx.Err() == nil && s.printing.TryLock()
	if idle {
		s.poll = own
	}
	s.mu.Unlock()
	if idle {
		defer close(own.done)
		defer s.printing.Unlock()
		s.ready, _ = readiness{}, s.printer.Release() // what it has taken is recorded
		s.mu.Lock()
		defer s.mu.Unlock()
		s.noteUndelivered()
		s.noteStranded(s.store.record, true)
	} else if s.ctx.Err() == nil {
		s.noteUse()
	}
}

// isWatching reports whether the current attempt's connection to a laser without a counter is still open. The caller holds printing and mu.
func (s *Server) isWatching() bool {
	return s.printer.Watches(s.store.record.Mark.Attempt)
}

// noteStranded raises a doubt if the laser may lose the pages inside. If the job is still wanted, any unreported page raises one.
// r is the record from before the attempt was closed. The caller holds printing and mu.
func (s *Server) noteStranded(r record, wanted bool) {
	if !r.midwayAtLaser(s.awaitsPages) {
		return
	}
	f := risk.Facts{Event: risk.Released, Unwanted: !wanted}
	f.Unreported, f.Endangered = s.printer.LeftBehind(r.Mark.Attempt)
	if level := risk.After(f); level != risk.None {
		s.noteLabels(r.Mark.Attempt, device.Sent{Risk: level})
	}
}

// Dismiss is for a head that may no longer serve its printer. It cuts off what is printing, which is then unclear in the mark, erases all
// documents, and releases the printer. The head can be opened again.
func (s *Server) Dismiss(ctx context.Context) {
	_ = s.idle(ctx, Close{Token: Token{math.MaxUint64, math.MaxUint64}, Attempt: anyAttempt, Discard: true, Force: true}) // release tries again
	s.shelf.clear(math.MaxUint64)
	s.release()
	if s.printing.TryLock() {
		defer s.printing.Unlock()
		s.opened = false // so that Finish leaves the printer alone
	}
}
