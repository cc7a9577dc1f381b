package printer

import (
	"printq/internal/ticket"
	"printq/printer/document"
	"printq/queue"
)

// refuseForeign fails a job that would be sent unchecked, if it was redirected from another kind of printer. Its sender has
// vouched for the bytes only at that one.
func (p *planner) refuseForeign(w *queue.Work) {
	if !w.Foreign || p.stops(w) {
		return
	}
	format, raw := document.Canonical(w.Format), ticket.Options(w.Options).Asks(ticket.Raw)
	if format == document.OctetStream || raw && (format == document.Text || !p.reads(format)) {
		p.session.failed = failedAttempt{attempt: w.Attempt, reason: failureFormat}
	}
}
