package receipt

import (
	"cmp"
	"strings"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/codec/escpos"
	"printq/printer/internal/risk"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/transport"
)

// A serial or parallel port stays open while its printer restarts, and an ESC/POS printer then confirms what was left of the receipt.
// Only the power-on notice, a message that the printer sends when it starts, proves such a restart, and the notice is off by default. So
// if a restart could have gone unnoticed, the receipt counts as only sent, not as confirmed. The receipt is not put in doubt, because a
// healthy printer can behave in the same way. Hardware flow control does not help: an adapter's buffer can hide the stall that a restart
// causes.

// A lineWatch holds the observations, since the last unit began, that could hide or suggest a restart.
type lineWatch struct {
	began          time.Time
	silence        time.Duration    // the longest time between two answers, starting with the last answer before the unit
	pauses         transport.Pauses // in the transfer
	automaticFault bool             // the last automatic status was a fault
}

func (p *receiptPrinter) watchLine(s *send.Window) {
	if !p.needsNotice() || s.Begun <= s.Out() {
		return
	}
	waiting := (s.BackedUp() || !p.Answered()) && !p.State.Stopped()
	p.line.pauses.Note(p.c.Written()-int64(s.InFlight)-p.unitStart, waiting, cmp.Or(p.d.ByteTime(), transport.SlowByteTime))
	switch awake := s.Freezes.LongestGap() < transport.RestartTime; { // a sleeping computer misses the notice
	case s.Freezes.Woke().After(p.line.began):
		p.r.NoPaper, p.r.Risk = true, risk.Unwatched
	case p.sendsNotice && awake:
	case p.suggestsRestart():
		p.r.NoPaper, p.r.Risk = true, risk.Unwatched
	case p.line.silence >= transport.RestartTime || !awake: // silence is normal during a transfer, but can hide a restart
		p.r.NoPaper = true
	}
}

// needsNotice reports whether only the power-on notice can prove a restart. At a Star printer, the counter proves it.
func (p *receiptPrinter) needsNotice() bool {
	return p.c.HidesRestarts() && p.confirms() && p.d.Dialect != dialect.Star
}

// suggestsRestart reports whether something unusual has happened that deserves a warning.
func (p *receiptPrinter) suggestsRestart() bool {
	l := &p.line
	stalled := max(l.pauses.Longest, l.pauses.Current) >= transport.RestartTime // although the printer has reported no fault
	faultNeverEnded := l.automaticFault && !p.writing && p.id == ""             // a restart turns automatic status off
	return stalled || faultNeverEnded
}

// noteAnswer measures the silence before an answer. A zero byte does not count, because a line that loses power can produce one.
func (p *receiptPrinter) noteAnswer(a escpos.Answer) {
	if a.Kind != escpos.InOrder {
		p.line.silence, p.heard = max(p.line.silence, time.Since(p.heard)), time.Now()
	}
}

// noticeQuery returns the query for the memory switch that enables the power-on notice, or "" if it is not needed. Only an Epson is
// asked, because other makers give that switch another meaning.
func (p *receiptPrinter) noticeQuery() string {
	if p.needsNotice() && strings.HasPrefix(p.d.Model.Name, "EPSON ") {
		return escpos.AskFirstSwitch
	}
	return ""
}
