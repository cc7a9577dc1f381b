package ipp

import (
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/printer/ticket"
)

// Choices returns the values of sides and media that print dialogs offer for a printer, the default first. It leaves out media
// unless the devices or the administrator have named them: the default sizes would be wrong for labels.
func Choices(p *node.PrinterStatus) map[string][]string {
	c := capabilitiesOf(p)
	sides := c.find(ticket.Sides)
	values := textsIn(goipp.Attributes{sides.supported}, sides.supported.Name)
	i := max(0, slices.Index(values, ticket.Typed(sides.defaults.Values)))
	values[0], values[i] = values[i], values[0]
	choices := map[string][]string{ticket.Sides: values}
	if !c.guessed || c.sizes[0] != defaultSizes[0] {
		choices[ticket.Media] = c.mediaNames()
	}
	return choices
}
