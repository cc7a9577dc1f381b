package printer

import (
	"slices"
	"strings"

	"printq/internal/ticket"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// warned reports whether the log has the job's warnings for this device, and proposes them if not. Nothing prints before, so
// no job completes without them.
func (p *planner) warned(w *queue.Work) bool {
	if w.Edition == 0 { // the cluster may not know warnings
		return true
	}
	warnings := ticket.Record(p.warnings(w))
	if slices.Equal(queue.WarningsOf(warnings), w.Warnings) {
		return true
	}
	p.propose(warn, &queuepb.Command{Body: &queuepb.Command_Warn{Warn: &queuepb.Warn{
		Device: p.drive.Device, Token: p.token(), Attempt: w.Attempt, Warnings: warnings,
	}}})
	return false
}

// warnings returns those from the job's submission, then those about its options on this device, then those about its content.
func (c *Core) warnings(w *queue.Work) []ticket.Warning {
	doc := c.document(w)
	doc.Route = c.assign(w, doc).Route
	var content []ticket.Warning
	var counted bool
	if c.session.counted.attempt == w.Attempt {
		content, counted = c.session.content, c.session.counted.units > 0
	} else if doc.Route == ticket.Render || !w.CanPlan {
		content = withCode(w, ticket.Content)
	}
	if doc.Format == document.PDF && w.Sheets == nil && !counted { // printq cannot read it
		doc.Separable = false
	}
	return slices.Concat(withCode(w, ticket.Flaw), withCode(w, ticket.Ignored), withCode(w, ticket.Overridden), c.assign(w, doc).Warnings,
		c.setWarnings(w), content)
}

// withCode returns the warnings of a job whose codes begin with prefix.
func withCode(w *queue.Work, prefix string) []ticket.Warning {
	return slices.DeleteFunc(slices.Clone(w.Warnings), func(x ticket.Warning) bool { return !strings.HasPrefix(x.Code, prefix) })
}
