package fleet

import (
	"cmp"

	"printq/http/api"
	"printq/printer/printersetting"
)

// aliasRow returns the row of a further name for a printer, with all its settings.
func aliasRow(p *api.Printer) *Row {
	r := &Row{Cells: map[string]string{}}
	for _, s := range printersetting.Table {
		if s.Kind != printersetting.State {
			r.Cells[s.Column] = s.Cell(p)
		}
	}
	r.Cells[deviceColumn], r.Cells[aliasColumn] = "", cmp.Or(p.AliasOf, p.Name)
	return r
}

// Twin returns the patch that creates a further name for a printer, with all its settings.
func Twin(p *api.Printer) (api.PrinterPatch, error) {
	change, err := aliasRow(p).change(nil)
	return change.Patch, err
}

// IsTwin reports whether the other printer is what [Twin] makes of p.
func IsTwin(p, other *api.Printer) bool { return aliasRow(p).matches(other) }
