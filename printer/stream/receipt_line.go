package stream

import (
	"cmp"
	"strings"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/escpos"
	"printq/printer/internal/risk"
)

// A serial or parallel port stays open while its printer restarts, and an ESC/POS printer then confirms what was left of the receipt.
// Only the power-on notice proves such a restart, and it is off by default. So a receipt is only sent if a restart could have gone
// unnoticed. It is not put in doubt, because a healthy printer can behave in the same way. Hardware flow control does not
// help: an adapter's buffer can hide the stall that a restart causes.

// A lineWatch holds what could hide or suggest a restart since the last unit began.
type lineWatch struct {
	began          time.Time
	silence        time.Duration // the longest time between two answers, starting with the last answer before the unit
	pauses         pauses        // in the transfer
	automaticFault bool          // the last automatic status was a fault
}

func (basics) watchLine(*sending) {}

func (p *receiptPrinter) watchLine(s *sending) {
	if !p.needsNotice() || s.begun <= s.sent.Out {
		return
	}
	waiting := (s.backedUp() || !p.answered()) && !p.status.Stopped()
	p.line.pauses.note(s.written-int64(s.progress.inFlight)-p.unitStart, waiting, cmp.Or(s.d.byteTime(), slowByteTime))
	switch awake := s.pulse.LongestGap() < restartTime; { // a sleeping computer misses the notice
	case s.pulse.Woke().After(p.line.began):
		s.noPaper, s.risk = true, risk.Unwatched
	case p.sendsNotice && awake:
	case p.suggestsRestart():
		s.noPaper, s.risk = true, risk.Unwatched
	case p.line.silence >= restartTime || !awake: // silence is normal during a transfer, but can hide a restart
		s.noPaper = true
	}
}

// needsNotice reports whether only the power-on notice can prove a restart. At a Star printer, the counter proves it.
func (p *receiptPrinter) needsNotice() bool {
	return p.c.hidesRestarts() && p.confirms() && p.dialect != dialect.Star
}

// suggestsRestart reports whether something unusual has happened that deserves a warning.
func (p *receiptPrinter) suggestsRestart() bool {
	l := &p.line
	stalled := max(l.pauses.longest, l.pauses.current) >= restartTime // although the printer has reported no fault
	faultNeverEnded := l.automaticFault && !p.writing && p.id == ""   // a restart turns automatic status off
	return stalled || faultNeverEnded
}

// noteAnswer measures the silence before an answer. A zero byte does not count, because a line that loses power can produce one.
func (p *receiptPrinter) noteAnswer(a escpos.Answer) {
	if a.Kind != escpos.InOrder {
		p.line.silence, p.heard = max(p.line.silence, time.Since(p.heard)), time.Now()
	}
}

// noticeQuery returns the query for the setting of the power-on notice, or nothing. Other makers give the same switch another meaning.
func (p *receiptPrinter) noticeQuery() string {
	if p.needsNotice() && strings.HasPrefix(p.d.receipts.model.name, "EPSON ") {
		return escpos.AskFirstSwitch
	}
	return ""
}
