package ipp

import (
	"slices"

	"printq/internal/ticket"
	"printq/node"
)

// Choices returns the values of sides and media that print dialogs offer for a printer, the default first. It leaves out media
// unless the devices or the administrator have named them: the default sizes would be wrong for labels.
func Choices(p *node.PrinterStatus) map[string][]string {
	c := capabilitiesOf(p)
	template := c.templateGroup()
	choices := map[string][]string{}
	for _, v := range c.find(ticket.Sides).supported.Values {
		choices[ticket.Sides] = append(choices[ticket.Sides], v.V.String())
	}
	if !slices.Equal(c.sizes, defaultSizes) {
		choices[ticket.Media] = c.mediaNames()
	}
	for name, values := range choices {
		if usual := find(template, name+"-default"); usual != nil {
			i := max(0, slices.Index(values, usual.Values[0].V.String()))
			values[0], values[i] = values[i], values[0]
		}
	}
	return choices
}
