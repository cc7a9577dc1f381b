package usage

import (
	"bytes"
	"fmt"
	nethttp "net/http"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/node/audit/usage"
)

func render(q usage.Query, scope string, report *usage.Report, gaps usage.Coverage) *api.Usage {
	u := &api.Usage{
		Since: q.Since.UTC(), Until: q.Until.UTC(), By: q.By, Scope: scope, Complete: len(gaps) == 0, CoveredFrom: q.Since.UTC(),
		Rows: rowsOf(report.Rows()), Total: api.UsageAmounts(report.Total), Days: rowsOf(report.Days),
	}
	for _, g := range gaps {
		u.Gaps, u.CoveredFrom = append(u.Gaps, api.UsageGap(g)), g.Until
	}
	if report.Other != (usage.Amounts{}) {
		u.Other = new(api.UsageAmounts(report.Other))
	}
	return u
}

func rowsOf(rows []usage.Row) []api.UsageRow {
	list := make([]api.UsageRow, len(rows))
	for i, r := range rows {
		list[i] = api.UsageRow{Key: r.Key, Name: r.Name, Login: r.Login, Unverified: r.Unverified, UsageAmounts: api.UsageAmounts(r.Amounts)}
	}
	return list
}

// sendCSV sends a report as a file. Only its name can say that it is incomplete.
func sendCSV(w *call.Response, u *api.Usage) error {
	var file bytes.Buffer
	if err := WriteCSV(&file, u); err != nil {
		return err
	}
	name := fmt.Sprintf("usage-by-%s-%s-to-%s", u.By, u.Days[0].Key, u.Days[len(u.Days)-1].Key)
	if !u.Complete {
		name += "-incomplete"
	}
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+`.csv"`)
	w.Send(nethttp.StatusOK, "text/csv; charset=utf-8", file.Bytes())
	return nil
}
