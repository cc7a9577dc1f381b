package printers

import (
	"fmt"
	"slices"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/internal/device/supply"
	"printq/queue"
)

var supplyColumns = []cli.Column[api.Printer]{
	{Name: "NAME", Value: func(p *api.Printer) any { return p.Name }},
	{Name: "LOCATION", Value: func(p *api.Printer) any { return p.Location }},
	{Name: "DESCRIPTION", Value: func(p *api.Printer) any { return p.Info }},
	{Name: "LOW", Value: func(p *api.Printer) any { return lowInWords(p) }},
}

// printLowSupplies prints those of the printers that have a low supply.
func printLowSupplies(a *cli.App, printers []api.Printer) error {
	for i := range printers {
		if p := &printers[i]; p.LowSupplies == nil {
			p.LowSupplies = lowByConditions(p)
		}
	}
	return cli.PrintList(a, slices.DeleteFunc(printers, func(p api.Printer) bool { return len(p.LowSupplies) == 0 }), supplyColumns)
}

// lowByConditions applies the servers' rule, for a member that is too old to do so.
func lowByConditions(p *api.Printer) (low []api.LowSupply) {
	for _, d := range p.Status {
		if d.Condition == nil {
			continue
		}
		c := &queue.Condition{Reasons: d.Condition.Reasons}
		for _, s := range d.Condition.Supplies {
			level := int32(-1)
			if s.Level != nil {
				level = *s.Level
			}
			c.Supplies = append(c.Supplies, &queue.Supply{Name: s.Name, Type: s.Type, Color: s.Color, Level: level})
		}
		for _, s := range supply.Low(c) {
			shown := api.Supply{Name: s.Name, Type: s.Type, Color: s.Color}
			if s.Level >= 0 {
				shown.Level = &s.Level
			}
			low = append(low, api.LowSupply{Supply: shown, Device: d.ID})
		}
	}
	return low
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
