package audit

import (
	"bytes"
	"encoding/json/jsontext"
	"iter"
	"slices"
	"sync"
	"time"

	"printq/internal/texts/spreadsheet"
)

// textColumns are the fields that have a column of their own if they are strings.
var textColumns = []string{"type", "printer", "by", "by_name", "via", "from", "for", "why", "name", "state"}

// leftOut are the other fields that are no details.
var leftOut = []string{"time", "index", "term", "hash"}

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
	row := []any{spreadsheet.Plain(""), spreadsheet.Plain(Time(line).In(zone).Format(time.RFC3339)), spreadsheet.Plain("")}
	row = slices.Grow(row, len(textColumns)+1)
	for range textColumns {
		row = append(row, "")
	}
	texts := row[len(row)-len(textColumns):]
	details := make([][]byte, 0, 16)
	for name, value := range fields(line) {
		switch column := slices.Index(textColumns, string(name)); {
		case string(name) == "seq":
			row[0] = spreadsheet.Plain(value)
		case string(name) == "job":
			row[2] = spreadsheet.Plain(value)
		case column >= 0 && value.Kind() == '"':
			text, _ := jsontext.AppendUnquote(make([]byte, 0, 64), value) // the decoder has checked it
			texts[column] = string(text)
		case !slices.Contains(leftOut, string(name)):
			details = append(details, slices.Concat([]byte(`"`), name, []byte(`":`), value))
		}
	}
	if len(details) == 0 {
		return append(row, "")
	}
	slices.SortFunc(details, bytes.Compare)
	return append(row, "{"+string(bytes.Join(details, []byte(",")))+"}")
}

var decoders = sync.Pool{New: func() any { return new(jsontext.Decoder) }}

// fields yields the name and the value of each field of a line. No name has escapes.
func fields(line []byte) iter.Seq2[[]byte, jsontext.Value] {
	return func(yield func([]byte, jsontext.Value) bool) {
		d := decoders.Get().(*jsontext.Decoder)
		defer decoders.Put(d)
		d.Reset(bytes.NewBuffer(line), jsontext.AllowDuplicateNames(true)) // a member wrote it, and that check is slow
		_, err := d.ReadToken()
		next := func() (v []byte) { // the decoder's own result is valid only until its next call
			v, err = d.ReadValue()
			return line[int(d.InputOffset())-len(v) : d.InputOffset()]
		}
		for err == nil && d.PeekKind() == '"' {
			name := next()
			value := next()
			if err != nil || !yield(bytes.Trim(name, `"`), value) {
				return
			}
		}
	}
}
