package usage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"printq/http/rest/call"
	"printq/node/audit"
	"printq/node/audit/usage"
)

// parse reads what a report is to be about. By default, the period ends with today, and begins with the month in which it ends.
func (h *Handler) parse(q *call.Query) usage.Query {
	now := h.Now()
	p, zone, err := audit.PeriodFromQuery(q.Values, now)
	q.Fail(call.AsInvalid(err))
	if p.Until.IsZero() {
		year, month, day := now.In(zone).Date()
		p.Until = audit.StartOfDay(year, month, day+1, zone)
	}
	if p.Since.IsZero() {
		year, month, _ := p.Until.Add(-1).In(zone).Date()
		p.Since = audit.StartOfDay(year, month, 1, zone)
	}
	query := usage.Query{
		Since: p.Since, Until: p.Until, Zone: zone, By: cmp.Or(q.Values.Get("by"), "printer"),
		Printer: h.PrinterNamed(q.Text("printer")), User: q.Text("user"), Person: q.Text("person"),
		Account: q.Text("account"), Location: q.Text("location"), Site: q.Text("site"),
	}
	query.IsAlias = h.Node.Access().IsAlias(query.Printer)
	switch {
	case !p.Since.Before(p.Until):
		q.Fail(call.Invalid("since must not be in the future, got %q", q.Values.Get("since")))
	case p.Until.Sub(p.Since) > usage.MaxDays*24*time.Hour:
		q.Fail(call.Invalid("a report covers at most %d days: give a later since, or an earlier until", usage.MaxDays))
	case !slices.Contains(usage.Groupings, query.By):
		q.Fail(call.Invalid("by must be one of %s, got %q", strings.Join(usage.Groupings, ", "), query.By))
	case strings.Contains(strings.TrimSuffix(query.Printer, "*"), "*"):
		q.Fail(call.Invalid("printer must be a name, or a pattern with one * at its end, got %q", query.Printer))
	}
	return query
}

func wantsCSV(q *call.Query) bool {
	format := q.Values.Get("format")
	if format != "" && format != "json" && format != "csv" {
		q.Fail(call.Invalid("format must be json or csv, got %q", format))
	}
	return format == "csv"
}
