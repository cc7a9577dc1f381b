package printers

import (
	"fmt"
	"slices"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
)

var supplyColumns = []cli.Column[api.Printer]{
	{Name: "NAME", Value: func(p *api.Printer) any { return p.Name }},
	{Name: "LOCATION", Value: func(p *api.Printer) any { return p.Location }},
	{Name: "DESCRIPTION", Value: func(p *api.Printer) any { return p.Info }},
	{Name: "LOW", Value: func(p *api.Printer) any { return lowInWords(p) }},
}

// printLowSupplies prints those of the printers that have a low supply.
func printLowSupplies(a *cli.App, printers []api.Printer) error {
	return cli.PrintList(a, slices.DeleteFunc(printers, func(p api.Printer) bool { return len(p.LowSupplies) == 0 }), supplyColumns)
}

// lowInWords names the low supplies, and in a pool their devices.
func lowInWords(p *api.Printer) string {
	var words []string
	for _, s := range p.LowSupplies {
		text := s.Name
		if s.Level != nil {
			text += fmt.Sprintf(" %d %%", *s.Level)
		}
		if i := slices.IndexFunc(p.Status, func(d api.Device) bool { return d.ID == s.Device }); i >= 0 && len(p.Status) > 1 {
			text += " at " + p.Status[i].URI
		}
		words = append(words, text)
	}
	return strings.Join(words, "; ")
}
