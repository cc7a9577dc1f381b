package stream

import (
	nethttp "net/http"
	"slices"
	"strings"
	"time"

	"printq/http/access"
	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/node/audit"
	"printq/queue"
)

// A filter selects lines of the log. A zero field selects all.
type filter struct {
	printer string // a name or a pattern
	related bool   // also the lines of what others send there
	job     uint64
	types   []string
	people  bool
	period  audit.Period
	trail   *history.Trail
	// The caller as of the last batch of lines. It may be an auditor of only some printers.
	caller *access.Caller
}

// parseFilter returns the filter without its trail, and the zone of the request.
func (h *Handler) parseFilter(q *call.Query, r *nethttp.Request) (f filter, zone *time.Location) {
	f = filter{
		printer: h.PrinterNamed(q.Text("printer")), job: q.Number("job", 1, call.MaxNumber, 0), people: q.Flag("people"),
		related: q.Flag("related"), caller: access.From(r.Context()),
	}
	if types := q.Values.Get("type"); types != "" { // the list of all types is longer than other texts may be
		f.types = slices.Compact(slices.Sorted(strings.SplitSeq(strings.ReplaceAll(types, " ", ""), ",")))
	}
	for _, kind := range f.types { // an empty result would say that no such thing has happened
		if !slices.Contains(audit.Types, kind) {
			q.Fail(call.Invalid("no log line has the type %.64q: the nearest type is %s", kind, audit.NearestType(kind)))
			break
		}
	}
	f.period, zone = q.Period(h.Now())
	return f, zone
}

func (f *filter) selects(l queue.Line) bool {
	if f.trail != nil {
		f.trail.Follow(l)
	}
	// Whoever asks what was done with a job or at a printer wants to know of reprints elsewhere. Whoever follows their state does not.
	reprints := f.people || f.types != nil
	return (f.job == 0 || l.Job == f.job || reprints && history.Reprints(l, f.job)) &&
		(f.printer == "" || f.names(l.Printer) || reprints && f.names(history.OriginalPrinter(l)) || f.related && f.names(audit.Text(l.JSON, "at"))) &&
		(f.types == nil || slices.Contains(f.types, audit.Type(l.JSON))) &&
		(!f.people || history.ByPerson(l)) &&
		(f.trail == nil || f.trail.Has(l)) &&
		(f.period.Since.IsZero() || f.period.Contains(audit.Time(l.JSON))) &&
		f.mayAudit(l)
}

func (f *filter) names(printer string) bool {
	return printer != "" && queue.Matches(f.printer, printer)
}

// mayAudit also shows the auditor of a printer where its documents are printed again.
func (f *filter) mayAudit(l queue.Line) bool {
	if f.caller.MayAudit(l.Printer) {
		return true
	}
	original := history.OriginalPrinter(l)
	return original != "" && f.caller.MayAudit(original)
}

// bounds returns the seqs [from, to) outside which the filter selects nothing.
func (f *filter) bounds(log *history.Reader) (from, to uint64) {
	from, to = log.Range(f.period)
	if f.job != 0 {
		from = max(from, log.StartOfJob(f.job))
	}
	return from, to
}
