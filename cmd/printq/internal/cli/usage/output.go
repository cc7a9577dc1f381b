package usage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	report "printq/http/rest/usage"
	"printq/node/audit/usage"
)

func write(a *cli.App, format string, u *api.Usage) error {
	switch format {
	case "csv":
		return report.WriteCSV(a.Stdout, u)
	case "json":
		return cli.PrintOne(a, u, nil)
	case "ndjson":
		return cli.PrintList(a, u.Rows, nil)
	}
	rows := slices.Clone(u.Rows)
	if u.Other != nil {
		rows = append(rows, api.UsageRow{Name: "(all others)", UsageAmounts: *u.Other})
	}
	return cli.PrintList(a, append(rows, api.UsageRow{Name: "TOTAL", UsageAmounts: u.Total}), []cli.Column[api.UsageRow]{
		{Name: strings.ToUpper(u.By), Value: label},
		{Name: "JOBS", Value: func(r *api.UsageRow) any { return r.Jobs }},
		{Name: "SIDES", Value: func(r *api.UsageRow) any { return r.Sides }},
		{Name: "LABELS", Value: func(r *api.UsageRow) any { return r.Labels }},
		{Name: "SHEETS", Value: func(r *api.UsageRow) any { return r.Sheets }},
		{Name: "CONFIRMED", Value: func(r *api.UsageRow) any { return r.Confirmed }},
		{Name: "SENT", Value: func(r *api.UsageRow) any { return r.Sent }},
		{Name: "UNKNOWN", Value: func(r *api.UsageRow) any { return r.Unknown }},
		{Name: "REPRINTS", Value: func(r *api.UsageRow) any { return r.Reprints }},
		{Name: "DOUBTS", Value: func(r *api.UsageRow) any { return r.Doubts }},
	})
}

func label(r *api.UsageRow) any {
	switch {
	case r.Unverified:
		return r.Name + " (unverified)"
	case r.Login != "" && r.Login != r.Name:
		return r.Name + " (" + r.Login + ")"
	}
	return cmp.Or(r.Name, "(none)")
}

func tell(a *cli.App, text string) { fmt.Fprintln(a.Stderr, "printq: "+cli.Printable(text)) }

func stamp(t time.Time, zone *time.Location) string { return t.In(zone).Format(time.DateTime) }

// notes says what a report leaves out.
func notes(u *api.Usage, zone *time.Location) (list []string) {
	for _, g := range u.Gaps {
		list = append(list, "warning: the report is incomplete: "+describe(g, zone))
	}
	if u.Other != nil {
		list = append(list, fmt.Sprintf("warning: there are more than %d rows, and the rest is only in the total: choose a shorter period, or a filter", len(u.Rows)))
	}
	switch u.Scope {
	case "printers":
		list = append(list, "note: this counts only your printers and your own jobs; the role audit shows all")
	case "own":
		list = append(list, "note: this counts only your own jobs; the role audit shows all")
	}
	return list
}

func describe(g api.UsageGap, zone *time.Location) string {
	switch until := stamp(g.Until, zone); {
	case g.Until.IsZero():
		return "counting begins when all members are upgraded: see printq status"
	case g.Reason == usage.Upgrade:
		return "counting began with the upgrade at " + until
	case g.Reason == usage.Trimmed:
		return "the log no longer has what was printed up to " + until + "; printq log settings shows how much it keeps"
	case g.Reason == usage.Restore:
		return "the cluster was restored, and lacks what was printed from " + stamp(g.Since, zone) + " to " + until
	default:
		return "the log has a gap up to " + until
	}
}

// noMatch explains a report that filters have left empty. A printer that was removed still has its usage, so the list of
// printers matters only then.
func (r *request) noMatch(u *api.Usage, printers []api.Printer, listed bool) []string {
	if u.Total != (api.UsageAmounts{}) || cmp.Or(r.printer, r.user, r.person, r.account, r.location, r.site) == "" {
		return nil
	}
	if listed && !slices.ContainsFunc(printers, func(p api.Printer) bool { return cli.Selects(r.printer, p.Name) }) {
		return []string{fmt.Sprintf("note: no printer matches %q: see printq printers", r.printer)}
	}
	if r.user != "" {
		return []string{"note: no job of this period matches the filters: --person finds a name without its accents, too"}
	}
	return []string{"note: no job of this period matches the filters"}
}
