package printer

import (
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// refuseForeign fails a job that was redirected from another kind of printer, if its format cannot be checked against this device. The
// sender chose those bytes for the original printer only.
func (p *planner) refuseForeign(w *queue.Work) {
	if !w.Foreign || p.stops(w) {
		return
	}
	format, raw := document.Canonical(w.Format), ticket.Options(w.Options).Asks(ticket.Raw)
	if format == document.OctetStream || raw && (format == document.Text || !p.reads(format)) {
		p.session.failed = failedAttempt{attempt: w.Attempt, reason: failureFormat}
	}
}
