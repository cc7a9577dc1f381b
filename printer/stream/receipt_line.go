package stream

import (
	"cmp"

	"printq/internal/device/dialect"
	"printq/printer/internal/risk"
)

// A serial or parallel port stays open while its printer restarts, and the printer then confirms what was left of the receipt.
// Only the power-on notice proves such a restart, and it is off by default. Two weaker signs remain:
//
//   - The printer neither accepts data nor answers for restartTime, although it has reported no fault.
//   - It confirms the receipt, although its last automatic status was a fault. A restart turns automatic status off.
//
// A slow printer can show the first sign too, so the job is not put in doubt. It is only sent, and gets a warning.

func (basics) watchLine(*sending) {}

func (p *receiptPrinter) watchLine(s *sending) {
	if !s.hidesRestarts() || !p.confirms() || p.dialect == dialect.Star || s.begun <= s.sent.Out { // a Star's counter shows a restart
		return
	}
	waiting := (s.backedUp() || !p.answered()) && !p.status.Stopped()
	p.pauses.note(s.written-int64(s.progress.inFlight)-p.unitStart, waiting, cmp.Or(s.d.byteTime(), slowByteTime))
	confirmed := !p.writing && p.id == ""
	if max(p.pauses.longest, p.pauses.current) >= restartTime || confirmed && p.automaticFault {
		s.noPaper, s.risk = true, risk.Unwatched
	}
}
