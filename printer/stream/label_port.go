package stream

import (
	"time"

	"printq/printer/document"
	"printq/printer/internal/risk"
)

// A port stays open while its printer restarts. Without a label count, only the printer's silence shows a power failure, and a
// sleeping computer misses even that. Labels are in doubt if the printer is empty afterwards. Otherwise the job gets a warning.

// A portWatch holds the signs of such a power failure during a call of Send.
type portWatch struct {
	woke       time.Time // when this computer last woke up
	withLabels bool      // the printer had labels during that sleep
	inTransfer bool      // a sleep or an unexplained stall interrupted a transfer, so a label may print without its image

	first     *document.LabelTracker // follows the written bytes up to firstEnd
	lastWrite int64                  // where the latest write began
	firstEnd  int64                  // where the first label ends, in bytes written; 0: it is not written yet
}

// hasLabelsAtPort reports whether labels are in a printer at a port that reports its state, but not a count.
func (s *sending) hasLabelsAtPort() bool {
	return s.atPort && s.tracker != nil && s.asked && !s.d.countsLabels() && s.begun > s.sent.Out
}

// noteSleep treats a sleep as a possible power failure. It must run before the printer's answers are processed.
func (s *sending) noteSleep() {
	x := &s.portWatch
	if woke := s.pulse.Woke(); woke.After(x.woke) {
		x.woke, x.withLabels = woke, s.hasLabelsAtPort()
		x.inTransfer = x.inTransfer || x.withLabels && s.acknowledged < s.begun
	}
	if x.inTransfer || x.withLabels && time.Since(x.woke) < time.Second { // the first answer may be from before the sleep
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
	}
}

// findFirstLabel is called with the bytes that were just written.
func (s *sending) findFirstLabel(p []byte) {
	x := &s.portWatch
	if !s.hasLabelsAtPort() {
		return
	}
	if x.lastWrite = s.written - int64(len(p)); x.first == nil {
		x.first = document.NewLabelTracker(s.w.Job.Format)
	}
	for ; len(p) > 0 && x.firstEnd == 0; p = p[1:] {
		if _, _ = x.first.Write(p[:1]); x.first.HasLabel() {
			x.firstEnd = s.written - int64(len(p)-1)
		}
	}
}

// awaitsFirstLabel reports whether the printer has nothing to print yet. Neither printing nor a lack of paper explains a stall then.
func (s *sending) awaitsFirstLabel() bool {
	end, arrived := s.portWatch.firstEnd, s.written-int64(s.progress.inFlight)
	if s.progress.inFlight == 1 { // a USB port tells only that its last transfer is pending
		arrived = s.portWatch.lastWrite
	}
	return len(s.ahead) == 0 && s.acknowledged == s.w.From && (end == 0 || arrived < end)
}

// noteSilentPort notices a printer that neither answers nor takes data. An answer that waits behind a slow transfer does not count.
func (s *sending) noteSilentPort() {
	p := &s.progress
	if !s.hasLabelsAtPort() || p.reason != timedOut {
		return
	}
	if p.inactive() >= stallTime || s.acknowledged == s.begun && time.Since(p.advanced) >= stallTime {
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
		s.portWatch.inTransfer = s.portWatch.inTransfer || s.awaitsFirstLabel()
	}
}
