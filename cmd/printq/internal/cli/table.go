package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
)

// A Column of a table of Ts. An empty value is shown as "-".
type Column[T any] struct {
	Name  string
	Value func(*T) any
}

// PrintList writes a list in the format of --output: a table, one JSON array, or one JSON object per line.
func PrintList[T any](a *App, list []T, columns []Column[T]) error {
	switch a.Flags.Output {
	case "json":
		if list == nil {
			list = []T{}
		}
		return a.writeJSON(list)
	case "ndjson":
		e := a.newEncoder()
		for i := range list {
			if err := e.Encode(list[i]); err != nil {
				return err
			}
		}
		return nil
	}
	w := NewTabWriter(a.Stdout)
	writeRow := func(cell func(Column[T]) any) {
		for i, c := range columns {
			if i > 0 {
				fmt.Fprint(w, "\t")
			}
			fmt.Fprint(w, Printable(fmt.Sprint(cell(c))))
		}
		fmt.Fprintln(w)
	}
	writeRow(func(c Column[T]) any { return c.Name })
	for i := range list {
		writeRow(func(c Column[T]) any { return OrDash(c.Value(&list[i])) })
	}
	return w.Flush()
}

// PrintOne writes one value in the format of --output. For a table, write calls Fact for each line.
func PrintOne(a *App, v any, write func(w io.Writer)) error {
	switch a.Flags.Output {
	case "json":
		return a.writeJSON(v)
	case "ndjson":
		return a.newEncoder().Encode(v)
	}
	w := NewTabWriter(a.Stdout)
	write(w)
	return w.Flush()
}

// Fact writes a name and its value, or nothing if the value is empty.
func Fact(w io.Writer, name string, value any) {
	if text := fmt.Sprint(value); text != "" {
		fmt.Fprintf(w, "%s\t%s\n", name, Printable(text))
	}
}

func OrDash(value any) any {
	if value == "" {
		return "-"
	}
	return value
}

func NewTabWriter(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 8, 2, ' ', 0) }

// newEncoder returns an encoder for standard output, which leaves <, > and & as they are.
func (a *App) newEncoder() *json.Encoder {
	e := json.NewEncoder(a.JSONOut())
	e.SetEscapeHTML(false)
	return e
}

func (a *App) writeJSON(v any) error {
	e := a.newEncoder()
	e.SetIndent("", "  ")
	return e.Encode(v)
}
