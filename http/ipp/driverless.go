package ipp

import (
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/internal/texts"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
)

// This file describes a printer's capabilities in the terms of the clients that print without a driver, or look for one: CUPS,
// IEEE 1284, AirPrint and IPP Everywhere.

func (c *capabilities) duplex() bool {
	return contains(c.find(ticket.Sides).supported.Values, goipp.String("two-sided-long-edge"))
}

// commandSets are the names of formats in IEEE 1284 device ids, by which clients look for a driver.
var commandSets = map[string]string{
	document.PDF: "PDF", document.PWG: "PWGRaster", document.URF: "AppleRaster", document.JPEG: "JPEG", document.PNG: "PNG", document.PostScript: "PS",
	document.PCL: "PCL", document.PCLXL: "PCLXL", document.ZPL: "ZPL", document.Text: "TXT",
}

func (c *capabilities) deviceID() string {
	var names []string
	for _, f := range c.formats {
		if name := commandSets[f]; name != "" {
			names = append(names, name)
		}
	}
	return "MFG:printq;MDL:printq;CMD:" + strings.Join(names, ",") + ";CLS:PRINTER;"
}

// kind returns printer-kind, by which phones choose their dialog.
func (c *capabilities) kind() goipp.Attribute {
	kind := "document"
	if c.devices.every(func(d intake.Device) bool { return language.Of(d.Drawing.Format).Paper == language.Receipts }) {
		kind = "receipt"
	} else if c.devices.every(func(d intake.Device) bool { return d.Drawing.Roll() }) {
		kind = "labels"
	}
	return c.devices.reported(keywords("printer-kind", kind))
}

// speeds returns the pages per minute. The standard has no value for a speed that is not known.
func (c *capabilities) speeds() []goipp.Attribute {
	attrs := []goipp.Attribute{c.devices.reported(integers("pages-per-minute", 1))}
	if c.color {
		attrs = append(attrs, c.devices.reported(integers("pages-per-minute-color", 1)))
	}
	return attrs
}

// mopriaVersion is what CUPS gives as mopria-certified.
const mopriaVersion = "1.3"

// classDriverAttributes returns what the class drivers of Windows and Mopria ask for.
func (h *Handler) classDriverAttributes() []goipp.Attribute {
	attrs := []goipp.Attribute{
		names("printer-firmware-name", "printq"), textValues("printer-firmware-patches", ""),
		textValues("printer-firmware-string-version", h.options.Version), octetStrings("printer-firmware-version", texts.Clip(h.options.Version, 64)),
	}
	if h.options.ClaimMopria {
		attrs = append(attrs, textValues("mopria-certified", mopriaVersion))
	}
	return attrs
}
