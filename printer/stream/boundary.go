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
// move, receipts, labels, PCL 5 and text end early, at a place where the printer can read the next job. A hold or a handover does not end them
// here, because the job would be in doubt.

// boundaryStep is about how much of a canceled document is written before the time is checked again.
const boundaryStep = 256

// A position follows the bytes of a unit that the connection has taken. The unit's other scanners run ahead of it.
// It is zero if the unit cannot end early.
type position struct {
	receipts escpos.Follower
	labels   *document.LabelTracker
	pages    *document.PageTracker
	raster   *ql.Scanner // follows a document that may be for a Brother QL, at a port
	inChunks bool        // with pages: a large document is being written to a port, and this is not its last chunk
}

func (s *sending) newPosition() position {
	switch {
	case s.w.Job.Units != 1:
		return position{}
	case s.tracker != nil:
		return position{labels: s.d.newTracker(s.w.Job.Format)}
	}
	at := position{receipts: s.newEnding().Receipt}
	if format := document.Canonical(s.w.Job.Format); at.receipts == nil && (format == document.PCL || format == document.Text) {
		at.pages = new(document.PageTracker)
	} else if at.receipts == nil && s.pacesQL() && !s.d.o.speaksQL() && s.atPort() {
		at.raster = new(ql.Scanner)
	}
	return at
}

func (at position) advance(p []byte) {
	switch {
	case at.receipts != nil:
		_, _ = at.receipts.Write(p) // it never fails
	case at.labels != nil:
		_, _ = at.labels.Write(p) // it never fails
	case at.pages != nil:
		at.pages.Advance(p)
	case at.raster != nil:
		at.raster.Scan(p)
	}
}

// abandoned reports whether the job was canceled or moved, and no other job is in the printer.
func (s *sending) abandoned() bool {
	return wait.Closed(s.w.Discard) && s.stopping() && !s.holding() && len(s.ahead) == 0
}

// overdue reports whether an abandoned document has had its time to end by itself.
func (s *sending) overdue() bool { return time.Since(s.stopped) > stopTimeout }

// endsEarly reports whether the rest of the unit goes to writeToBoundary.
func (s *sending) endsEarly() bool {
	if s.at.raster != nil {
		return s.paced.Named && s.abandoned()
	}
	return s.abandoned() && (s.at.receipts != nil || s.at.inChunks || s.at != position{} && s.overdue())
}

// expectsCut reports whether an abandoned document continues into its next chunk, to finish one of its receipts.
func (s *sending) expectsCut() bool {
	return s.at.receipts != nil && s.at.receipts.Cuts() > 0 && s.abandoned() && !s.overdue()
}

// expectsPageEnd is like expectsCut for a page of PCL at a port. It limits the unwanted bytes, because a document may have no form feeds.
func (s *sending) expectsPageEnd(unwanted int64) bool {
	return s.at.inChunks && document.Canonical(s.w.Job.Format) == document.PCL && s.abandoned() && unwanted <= maxWholeUnit
}

// writeToBoundary writes p up to the next place where the document can end, and returns errStopped there. It returns nil if it has
// written all of p. It never stops in the last maxFraming bytes, which may be printq's own commands.
func (s *sending) writeToBoundary(number int, p []byte) error {
	at := s.at
	s.at = position{} // so that writeBlocking only writes
	defer func() { s.at = at }()
	if at.labels != nil {
		if end := labelBoundary(s.w.Job.Format).FindIndex(p); end != nil && len(p)-end[1] >= maxFraming {
			s.tracker = at.labels
			return s.stopLabelsAfter(number, s.track(p[:end[1]]))
		}
	}
	if at.pages != nil {
		if end := at.pages.PageEnd(p); end > 0 && (at.inChunks || len(p)-end >= maxFraming) {
			return s.stopPagesAfter(number, p[:end])
		}
	}
	if at.raster != nil {
		end := scanToLabel(at.raster, p)
		if end < len(p)-maxFraming {
			return s.stopAfter(number, p[:end])
		}
		at.advance(p[end:])
		return s.writeBlocking(number, p)
	}
	for at.receipts != nil && len(p) > maxFraming {
		n, found := scanToCut(at.receipts, p[:len(p)-maxFraming], s.overdue())
		if found {
			return s.stopAfter(number, p[:n])
		}
		if err := s.writeBlocking(number, p[:n]); err != nil {
			return err
		}
		p = p[n:]
	}
	at.advance(p)
	return s.writeBlocking(number, p)
}

var formatEnd, lineEnd = regexp.MustCompile(`(?i)\^XZ`), regexp.MustCompile(`\n`)

// labelBoundary matches where labels can end without truncating a setting. If the match is inside an image, endLabel fills that up.
func labelBoundary(format string) *regexp.Regexp {
	if document.Canonical(format) == document.ZPL {
		return formatEnd
	}
	return lineEnd
}

// stopLabelsAfter is like stopAfter, and tells the printer to drop its labels if it can.
func (s *sending) stopLabelsAfter(number int, last []byte) error {
	if err := s.writeBlocking(number, last); err != nil {
		return err
	} else if s.dropsLabels() {
		return s.cutShort()
	}
	return s.stopAfter(number, s.endLabel(number))
}

// stopPagesAfter is like stopAfter, and resets the printer, so that the next job inherits neither its settings nor the back of its sheet.
func (s *sending) stopPagesAfter(number int, last []byte) error {
	var reset []byte
	if document.Canonical(s.w.Job.Format) == document.PCL {
		reset = []byte(pclReset)
	}
	if s.job.framed { // without EOJ, which the printer would answer as if the document were complete
		reset = append(reset, pjl.UEL...)
	}
	return s.stopAfter(number, slices.Concat(last, reset))
}

// scanToLabel gives r the first n bytes of p: those up to the end of the next label, or all of them.
func scanToLabel(r *ql.Scanner, p []byte) (n int) {
	for labels := r.Labels; n < len(p) && r.Labels == labels; n++ {
		r.Scan(p[n : n+1])
	}
	return n
}

// scanToCut gives r the first n bytes of p, and reports whether they end with a cut. With anyCommand, the end of any command will do.
func scanToCut(r escpos.Follower, p []byte, anyCommand bool) (n int, found bool) {
	for cuts := r.Cuts(); !found && n < min(len(p), boundaryStep); {
		step := int(min(max(r.Missing(), 1), int64(len(p)-n)))
		_, _ = r.Write(p[n : n+step]) // it never fails
		n, found = n+step, r.Missing() == 0 && (anyCommand || r.Cuts() > cuts)
	}
	return n, found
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
