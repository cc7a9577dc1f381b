package ipp

import (
	"strings"

	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/printer/ticket"
)

// pageLanguages returns the page description languages that printq would write for the printer, the best first. No attribute
// describes them, but every such printer scales images of these resolutions.
func (c *capabilities) pageLanguages() []language {
	const sixthInch, quarterInch = 423, 635 // PCL 5 cuts off what is beside its logical page
	color, _ := c.boolean("color-supported")
	xl := language{format: document.PCLXL, gray: true, color: color, resolutions: []int{300, 600}, margin: sixthInch}
	postScript, pcl := xl, xl
	postScript.format = document.PostScript
	pcl.format = document.PCL
	pcl.color = false
	pcl.margin = quarterInch
	// Inkjets list PCL for PCL 3, which is another language.
	if id := strings.ToUpper(c.text("printer-device-id")); strings.Contains(id, "PCL3") && !strings.Contains(id, "PCL5") {
		return []language{xl, postScript}
	}
	if color {
		return []language{xl, postScript, pcl}
	}
	return []language{xl, pcl, postScript}
}

// commandCarries is carries for options that are commands in a page description language. Old printers report few attributes, so the
// command counts unless the printer lists other values. known is false for other options and languages.
func (c *capabilities) commandCarries(name, value string) (carries, known bool) {
	d := c.drawing()
	if !d.Ticket {
		return false, false
	}
	d.Ticket = false // to learn whether there is a command
	command := setting.Printer{Drawing: d}.Carries(ticket.Rendered, name, value)
	switch name {
	case ticket.Sides, ticket.MediaSource, ticket.MediaType:
		carries = command && (len(c.values(name+"-supported")) == 0 || c.has(name+"-supported", value))
		return carries, carries
	case ticket.Media, ticket.ColorMode: // an attribute does not help without the size or the color in the pages
		return false, !command
	}
	return false, false
}
