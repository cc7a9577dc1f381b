package stream

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"printq/internal/device/escpos"
	"printq/internal/device/ql"
	"printq/internal/wait"
	"printq/printer/document"
	"printq/printer/pjl"
)

// A port takes data only as fast as the printer prints, so writing a document that is one unit can take minutes. After a cancel or a
// move, the document ends early, if possible at a place where the printer can read the next job. A hold or a handover does not end it
// here, because the job would be in doubt.

// boundaryStep is about how much of a canceled document is written before the time is checked again.
const boundaryStep = 256

// A position follows the bytes of a unit that the connection has taken. The unit's other scanners run ahead of it.
type position interface {
	advance(p []byte)
	// seek advances by the first n bytes of p, at most limit, and reports whether the document can end there.
	seek(s *sending, p []byte, limit int) (n int, found bool)
	// stop writes the last bytes, which seek has passed, and ends the document.
	stop(s *sending, number int, last []byte) error
}

// newPosition returns nil if the unit cannot end early.
func (s *sending) newPosition() position {
	switch format := document.Canonical(s.w.Job.Format); {
	case s.w.Job.Units != 1:
	case s.tracker != nil:
		return inLabels{s.d.newTracker(format)}
	case s.receiptFormat() != "":
		return inReceipts{s.newEnding().Receipt}
	case format == document.PCL, format == document.Text:
		return inPages{new(document.PageTracker)}
	case s.atPort && !s.d.o.speaksQL():
		return inOther{new(ql.Scanner)}
	}
	return nil
}

// abandoned reports whether the job was canceled or moved, and no other job is in the printer.
func (s *sending) abandoned() bool {
	return wait.Closed(s.w.Discard) && s.stopping() && !s.holding() && len(s.ahead) == 0
}

// overdue reports whether an abandoned document has had its time to end by itself.
func (s *sending) overdue() bool { return time.Since(s.stopped) > stopTimeout }

// mayCutOff reports whether an abandoned document may end inside a command. A document of one page is always finished.
// Before cluster version 14, every document is finished, because the log cannot record which reset the printer needs.
func (s *sending) mayCutOff() bool {
	return s.atPort && s.overdue() && !s.oneSheet() && s.w.Job.KeepsTorn
}

// oneSheet reports whether a document of one unit is known to be a single sheet, label or receipt.
func (s *sending) oneSheet() bool { return s.w.Job.Pages == 1 || s.w.Job.Sides > 0 }

// finishesForHold reports whether the unit is a rendered sheet, which a hold does not cut off.
func (s *sending) finishesForHold() bool { return s.holding() && s.w.Job.Sides > 0 }

// endsEarly reports whether the rest of the unit goes to writeToBoundary.
func (s *sending) endsEarly() bool {
	return s.at != nil && (s.cancelIsDue() || s.abandoned() && (s.overdue() || s.ending.Receipt != nil || s.morePages || s.paced.Named))
}

// expectsBoundary reports whether an abandoned document continues into its next chunk, to finish a receipt or a page of PCL.
// It limits the unwanted bytes, because a document may have no form feeds.
func (s *sending) expectsBoundary(unwanted int64) bool {
	if receipts := s.ending.Receipt; receipts != nil {
		return receipts.Cuts() > 0 && s.abandoned() && !s.overdue()
	}
	return s.morePages && document.Canonical(s.w.Job.Format) == document.PCL && s.abandoned() && unwanted <= maxWholeUnit
}

// writeToBoundary writes p up to the next place where the document can end, and returns errStopped there. It returns nil if it has
// written all of p. It never stops in the last maxFraming bytes of a unit, which may be printq's own commands.
func (s *sending) writeToBoundary(number int, p []byte) error {
	at, keep := s.at, maxFraming
	if s.morePages {
		keep = 0
	}
	s.at = nil // so that writeBlocking only writes
	defer func() { s.at = at }()
	for len(p) > keep {
		n, found := at.seek(s, p, len(p)-keep)
		if found {
			return at.stop(s, number, p[:n])
		}
		if err := s.writeBlocking(number, p[:n]); err != nil {
			return err
		}
		p = p[n:]
	}
	at.advance(p)
	return s.writeBlocking(number, p)
}

// stopAfter writes the last bytes of an abandoned document, and waits until the printer has them: closing would drop them.
// It does not wait for a socket with a large backlog, which could print for minutes.
func (s *sending) stopAfter(number int, last []byte) error {
	err := s.writeBlocking(number, last)
	for err == nil && s.unsent() && (!s.d.socket || s.progress.inFlight <= lastChunkSize) {
		before := s.progress.inFlight
		if err = cmp.Or(wait.Sleep(s.ctx, writeSlice), s.check()); s.progress.inFlight < before {
			s.progress.advance()
		}
	}
	return cmp.Or(err, errStopped)
}

// inReceipts ends a document after a cut, or after any command once it is overdue.
type inReceipts struct{ escpos.Follower }

func (at inReceipts) advance(p []byte) { _, _ = at.Write(p) } // it never fails

func (at inReceipts) seek(s *sending, p []byte, limit int) (n int, found bool) {
	for cuts := at.Cuts(); !found && n < min(limit, boundaryStep); {
		step := int(min(max(at.Missing(), 1), int64(limit-n)))
		at.advance(p[n : n+step])
		n, found = n+step, at.Missing() == 0 && (at.Cuts() > cuts || s.overdue())
	}
	return n, found
}

func (inReceipts) stop(s *sending, number int, last []byte) error { return s.stopAfter(number, last) }

// inLabels ends a document after a ZPL format or a line, so that no setting is truncated. If that is inside an image, endLabel fills it up.
type inLabels struct{ *document.LabelTracker }

var formatEnd, lineEnd = regexp.MustCompile(`(?i)\^XZ`), regexp.MustCompile(`\n`)

func (at inLabels) advance(p []byte) { _, _ = at.Write(p) } // it never fails

func (at inLabels) seek(s *sending, p []byte, limit int) (n int, found bool) {
	boundary := lineEnd
	if document.Canonical(s.w.Job.Format) == document.ZPL {
		boundary = formatEnd
	}
	end := boundary.FindIndex(p[:limit])
	if n = limit; end != nil {
		n = end[1]
	}
	at.advance(p[:n])
	return n, end != nil
}

// stop also tells the printer to drop its labels, if it can.
func (at inLabels) stop(s *sending, number int, last []byte) error {
	s.tracker = at.LabelTracker
	if err := s.writeBlocking(number, last); err != nil {
		return err
	} else if s.dropsLabels() {
		return s.cutShort()
	}
	return s.stopAfter(number, s.endLabel(number))
}

// inPages ends PCL 5 or text after a form feed. If the rest has none, it ends the document at once.
type inPages struct{ *document.PageTracker }

func (at inPages) advance(p []byte) { at.Advance(p) }

func (at inPages) seek(s *sending, p []byte, limit int) (n int, found bool) {
	end := at.PageEnd(p)
	if end == 0 && !s.expectsBoundary(0) && s.mayCutOff() {
		return 0, true
	}
	n = min(cmp.Or(end, limit), limit)
	at.advance(p[:n])
	return n, n == end
}

// stop also resets the printer after a whole page, so that the next job inherits neither its settings nor the back of its sheet.
func (inPages) stop(s *sending, number int, last []byte) error {
	if len(last) == 0 {
		return errStopped
	}
	var reset []byte
	if document.Canonical(s.w.Job.Format) == document.PCL {
		reset = []byte(pclReset)
	}
	if s.job.framed { // without EOJ, which the printer would answer as if the document were complete
		reset = append(reset, pjl.UEL...)
	}
	return s.stopAfter(number, slices.Concat(last, reset))
}

// inOther is the position in a document of any other format. A document for a Brother QL stops after a label. Other documents stop at
// any byte, and the printer is reset before the next job (see port_reset.go).
type inOther struct{ *ql.Scanner }

func (at inOther) advance(p []byte) { at.Scan(p) }

func (at inOther) seek(s *sending, p []byte, limit int) (n int, found bool) {
	if at.Err != nil && s.mayCutOff() {
		return 0, true
	}
	for ; !found && n < min(limit, boundaryStep); n++ {
		found = len(at.Scan(p[n:n+1])) > 0
	}
	return n, found
}

func (inOther) stop(s *sending, number int, last []byte) error {
	if len(last) == 0 {
		return errStopped
	}
	return s.stopAfter(number, last)
}
