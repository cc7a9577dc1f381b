package agent

import (
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/uri"
)

// When a process dies, Linux closes its connections, but Windows resets them. A printer may then drop data that it has acknowledged.
// If the printer answers no queries, that data already counts as out.

// exposedToReset reports whether such a printer may hold pages of an unfinished job on a connection that was not closed in order.
func (r *record) exposedToReset() bool {
	a, _ := r.answer()
	silent := uri.Scheme(a.URI) == "socket" && !a.Reports && r.riskKind() != risk.Confirming
	return device.CrashResets && silent && r.midway() && r.Mark != r.Rested
}

// midway reports whether the printer has received units of an unfinished job.
func (r *record) midway() bool { return r.Mark.Page > 0 && !r.Mark.Closed }

// noteExitResets records whether a crash during the current unit would reset the printer's connection.
func (s *Server) noteExitResets(resets bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.store.record; r.Begun != nil && r.Begun.ExitResets != resets {
		b := *r.Begun
		b.ExitResets, r.Begun = resets, &b
		_ = s.save(r) // after an error the server stops
	}
}

// releaseExposed returns an error until the connection to such a printer has ended. A held or moved job continues after the pages
// that were sent, and a crash no longer puts them in doubt once their attempt is closed. The caller holds mu.
func (s *Server) releaseExposed(c Close) error {
	continues := !c.Discard || c.Hold || c.Move
	if r := &s.store.record; !continues || r.Mark.Attempt != c.Attempt {
		return nil
	} else if !r.exposedToReset() {
		if s.printing.TryLock() {
			s.printer.RecordReset()
			s.printing.Unlock()
		}
		s.noteUndelivered()
		return nil
	}
	if s.printing.TryLock() {
		defer s.printing.Unlock()
		s.ready, _ = readiness{}, s.printer.Release()
		if !s.printer.Lingering() { // what it has taken is recorded
			s.noteUndelivered()
			return nil
		}
	}
	return device.Underway{Err: s.waitsFor("the printer has not read all pages yet")}
}

// noteUndelivered puts the pages of an unfinished job in doubt if their connection did not end in order. The caller holds mu.
func (s *Server) noteUndelivered() {
	r := &s.store.record
	if r.midway() && s.printer.Undelivered(r.Mark.Attempt) {
		s.noteLabels(r.Mark.Attempt, device.Sent{Risk: risk.After(risk.Facts{Event: risk.WasReset})})
	}
}

// noteReleased records that the printer's connection was closed in order, which is certain only after EndLingering.
// The caller holds mu.
func (s *Server) noteReleased() {
	s.noteUndelivered()
	if r := s.store.record; r.Begun == nil && r.exposedToReset() {
		r.Rested = r.Mark
		_ = s.save(r) // after an error, the next start raises a doubt
	}
}
