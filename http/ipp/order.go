package ipp

import (
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/printer/ticket"
)

// offerOrder offers the options that select and order sheets. printq carries them out without rendering.
func (c *capabilities) offerOrder() {
	for _, name := range []string{ticket.PageSet, ticket.PageDelivery} {
		if values := ticket.Find(name).Values; c.printer.MayCarry(name, values[1]) {
			c.offer(name, values...)
		}
	}
}

// preferCollate leaves out multiple-document-handling if a job also has collate or sheet-collate. Then it is about the order of
// documents, as in RFC 8011, and says nothing about sheets.
func preferCollate(job goipp.Attributes) goipp.Attributes {
	isAlias := func(a goipp.Attribute) bool {
		return a.Name != ticket.Collate && ticket.Find(a.Name) == ticket.Find(ticket.Collate)
	}
	if !slices.ContainsFunc(job, isAlias) {
		return job
	}
	return slices.DeleteFunc(slices.Clone(job), func(a goipp.Attribute) bool { return a.Name == ticket.Collate })
}
