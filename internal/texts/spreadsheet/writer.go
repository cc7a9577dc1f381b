// Package spreadsheet writes CSV in which people's text stays text: a spreadsheet program does not turn it into a formula, a
// number or a date. No text becomes a formula even if the program splits the lines at semicolons or tabs instead of commas,
// as Excel does in many countries.
//
// Such text gets an apostrophe, which [Unguard] removes again.
package spreadsheet

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"unicode/utf8"
)

// byteOrderMark keeps Excel from reading UTF-8 as Windows-1252.
const byteOrderMark = "\ufeff"

// Plain is a cell that the program made itself, and that spreadsheets may interpret, such as a date. It is written as it is.
type Plain string

// A Writer writes rows as they come. Its output always begins with a byte order mark, since any later row may need one.
type Writer struct {
	csv  *csv.Writer
	mark io.Writer // where the mark is still to be written
}

// NewWriter returns a Writer that buffers its output until [Writer.Flush].
func NewWriter(w io.Writer) *Writer { return &Writer{csv: csv.NewWriter(w), mark: w} }

// Write writes a row. Integers and [Plain] cells are written as they are, and nil as an empty cell. Any other value is
// formatted as by fmt.Sprint, and guarded.
func (w *Writer) Write(cells ...any) error {
	if w.mark != nil {
		if _, err := io.WriteString(w.mark, byteOrderMark); err != nil {
			return err
		}
		w.mark = nil
	}
	return w.csv.Write(record(cells))
}

// Flush writes what is buffered.
func (w *Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

// WriteAll writes a whole table, with cells as in [Writer.Write]. It writes a byte order mark only if the table is not ASCII.
func WriteAll(w io.Writer, rows [][]any) error {
	var text bytes.Buffer
	out := NewWriter(&text)
	for _, row := range rows {
		_ = out.Write(row...) // to memory
	}
	_ = out.Flush()
	if rest := bytes.TrimPrefix(text.Bytes(), []byte(byteOrderMark)); utf8.RuneCount(rest) == len(rest) {
		text.Next(len(byteOrderMark))
	}
	_, err := text.WriteTo(w)
	return err
}

func record(cells []any) []string {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		switch cell := cell.(type) {
		case nil:
		case string:
			texts[i] = guard(cell)
		case Plain:
			texts[i] = string(cell)
		case int, int32, int64, uint, uint32, uint64:
			texts[i] = fmt.Sprint(cell)
		default:
			texts[i] = guard(fmt.Sprint(cell))
		}
	}
	return texts
}
