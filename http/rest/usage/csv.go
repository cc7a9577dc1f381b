package usage

import (
	"io"

	"printq/http/api"
	"printq/internal/texts/spreadsheet"
)

// This file writes a usage report for spreadsheets, for the API and for the command.

// WriteCSV writes a header and the rows of a report. There is no row for the total, so that columns can be summed.
func WriteCSV(w io.Writer, u *api.Usage) error {
	header := []any{u.By}
	if u.By == "user" {
		header = append(header, "login", "id", "verified")
	}
	table := [][]any{append(header, "jobs", "sides", "labels", "sheets", "confirmed", "sent", "unknown", "reprints", "doubts")}
	for _, row := range u.Rows {
		table = append(table, cells(u.By, row))
	}
	if u.Other != nil {
		table = append(table, cells(u.By, api.UsageRow{Name: "(all others)", UsageAmounts: *u.Other}))
	}
	return spreadsheet.WriteAll(w, table)
}

func cells(by string, r api.UsageRow) []any {
	c := []any{r.Name}
	switch {
	case by == "day":
		c[0] = spreadsheet.Plain(r.Key)
	case by == "user" && (r.Unverified || r.Key == ""):
		c = append(c, nil, r.Key, "no")
	case by == "user":
		c = append(c, r.Login, r.Key, "yes")
	}
	return append(c, r.Jobs, r.Sides, r.Labels, r.Sheets, r.Confirmed, r.Sent, r.Unknown, r.Reprints, r.Doubts)
}
