package stream

import (
	"time"

	"printq/printer/internal/risk"
)

// A port stays open while its printer restarts. Without a label count, only the printer's silence shows a power failure, and a
// sleeping computer misses even that. Labels are in doubt if the printer is empty afterwards. Otherwise the job gets a warning.

// A portSleep is the last sleep of this computer during a call of Send.
type portSleep struct {
	woke       time.Time
	withLabels bool // the printer had labels
	inTransfer bool // this or an earlier sleep interrupted a transfer, so a label may print without its image
}

// hasLabelsAtPort reports whether labels are in a printer at a port that reports its state, but not a count.
func (s *sending) hasLabelsAtPort() bool {
	return s.atPort && s.tracker != nil && s.asked && !s.d.countsLabels() && s.begun > s.sent.Out
}

// noteSleep treats a sleep as a possible power failure. It must run before the printer's answers are processed.
func (s *sending) noteSleep() {
	x := &s.sleep
	if woke := s.pulse.Woke(); woke.After(x.woke) {
		x.woke, x.withLabels = woke, s.hasLabelsAtPort()
		x.inTransfer = x.inTransfer || x.withLabels && s.acknowledged < s.begun
	}
	if x.inTransfer || x.withLabels && time.Since(x.woke) < time.Second { // the first answer may be from before the sleep
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
	}
}

// noteSilentPort notices a printer that neither answers nor takes data. An answer that waits behind a slow transfer does not count.
func (s *sending) noteSilentPort() {
	p := &s.progress
	if !s.hasLabelsAtPort() || p.reason != timedOut {
		return
	}
	if p.inactive() >= stallTime || s.acknowledged == s.begun && time.Since(p.advanced) >= stallTime {
		s.d.labels.seemedOff, s.risk = true, risk.Unwatched
	}
}
