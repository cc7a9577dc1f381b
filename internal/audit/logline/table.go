package logline

import (
	"bytes"
	"encoding/json"
	"time"

	"printq/internal/text/spreadsheet"
)

// textColumns are the fields that have a column of their own if they are strings.
var textColumns = []string{"type", "printer", "by", "by_name", "via", "from", "for", "why", "name", "state"}

// Header returns the first row of a table of lines, for a [spreadsheet.Writer].
func Header() []any {
	row := []any{"seq", "time", "job"}
	for _, name := range textColumns {
		row = append(row, name)
	}
	return append(row, "details")
}

// Row returns a line as a row, with its time in a zone. The last cell is a JSON object of the fields that have no column,
// except index, term and hash.
func Row(line []byte, zone *time.Location) []any {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(line, &fields) // a member wrote it
	row := []any{spreadsheet.Plain(fields["seq"]), spreadsheet.Plain(Time(line).In(zone).Format(time.RFC3339)), spreadsheet.Plain(fields["job"])}
	for _, name := range textColumns {
		var text string
		if json.Unmarshal(fields[name], &text) == nil {
			delete(fields, name)
		}
		row = append(row, text)
	}
	for _, name := range []string{"seq", "time", "job", "index", "term", "hash"} {
		delete(fields, name)
	}
	var details bytes.Buffer
	if len(fields) > 0 {
		e := json.NewEncoder(&details)
		e.SetEscapeHTML(false)
		_ = e.Encode(fields) // they were just decoded
	}
	return append(row, string(bytes.TrimSpace(details.Bytes())))
}
