package fleet

import (
	"io"

	"printq/http/api"
	"printq/internal/texts/spreadsheet"
	"printq/printer/printersetting"
)

// Export writes printers as CSV that [List.Read] reads back.
func Export(w io.Writer, printers []api.Printer) error {
	var rows [][]any
	add := func(name string, cell func(*printersetting.Setting) any) {
		row := []any{name}
		for _, c := range printersetting.Table {
			if !c.Transient {
				row = append(row, cell(c))
			}
		}
		rows = append(rows, row)
	}
	add(nameColumn, func(c *printersetting.Setting) any { return c.Column })
	for _, p := range printers {
		add(p.Name, func(c *printersetting.Setting) any {
			if c.Kind == printersetting.Number {
				return spreadsheet.Plain(c.Cell(&p))
			}
			return c.Cell(&p)
		})
	}
	return spreadsheet.WriteAll(w, rows)
}
