package jobs

import (
	"io"
	"time"

	"printq/http/api"
	"printq/internal/texts/spreadsheet"
)

// writeCSV writes jobs for a spreadsheet, with the fields that are also known of those from the log.
func writeCSV(w io.Writer, jobs []api.Job) error {
	rows := [][]any{{
		"id", "submitted", "ended", "printer", "prints_at", "state", "reason", "owner", "owner_name", "user", "account", "name", "format", "pages", "copies",
		"key", "output", "of", "of_key",
	}}
	for _, j := range jobs {
		rows = append(rows, []any{
			j.ID, spreadsheet.Plain(localTime(j.Submitted.Time, time.RFC3339)), spreadsheet.Plain(localTime(j.Ended, time.RFC3339)), j.Printer, j.PrintsAt,
			j.State, j.Reason, j.Owner, j.OwnerName, j.User, j.Options["job-account-id"], j.Name, j.Format, pagesOf(&j), copiesOf(&j),
			j.Key, outputCell(&j), ofCell(&j), j.OfKey,
		})
	}
	return spreadsheet.WriteAll(w, rows)
}

// localTime formats a time in the local zone. A zero time is empty.
func localTime(t time.Time, layout string) string {
	if t.IsZero() {
		return ""
	}
	return t.Local().Format(layout)
}
