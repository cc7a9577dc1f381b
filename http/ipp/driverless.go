package ipp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/ticket"
	"printq/node"
	"printq/printer/document"
)

// This file describes a printer's capabilities in the terms of the clients that print without a driver, or look for one: CUPS,
// IEEE 1284, AirPrint and IPP Everywhere.

// printerType returns CUPS's printer-type (cups_ptype_t).
func printerType(p *node.PrinterStatus, c *capabilities) int {
	t := 0x0004 | 0x0040 | 0x0080 // prints black, copies, collates
	for bit, set := range map[int]bool{0x0008: c.color(), 0x0010: c.duplex(), 0x20000: p.Default, 0x80000: p.Rejecting} {
		if set {
			t |= bit
		}
	}
	return t
}

func (c *capabilities) duplex() bool {
	return contains(c.find(ticket.Sides).supported.Values, goipp.String("two-sided-long-edge"))
}

// color reports whether the printer prints in color. It is true if nothing is known.
func (c *capabilities) color() bool {
	if a := c.reported["color-supported"]; len(a.Values) > 0 {
		return a.Values[0].V == goipp.Boolean(true)
	}
	modes := c.find("print-color-mode").supported.Values
	return contains(modes, goipp.String("auto")) || contains(modes, goipp.String("color"))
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

// preferredFormat returns the format that AirPrint clients send if they have a choice. It has no values if PDF is not supported.
func (c *capabilities) preferredFormat() goipp.Attribute {
	if !slices.Contains(c.formats, document.PDF) {
		return goipp.Attribute{Name: "document-format-preferred"}
	}
	return mimeTypes("document-format-preferred", document.PDF)
}

// rasterCapabilities returns what clients need to know to render pages themselves, as PWG raster (IPP Everywhere) or URF (AirPrint).
func (c *capabilities) rasterCapabilities() []goipp.Attribute {
	urf := []string{"V1.4", "CP255", "W8"}
	if c.color() {
		urf = append(urf, "SRGB24")
	}
	supported, apple := resolutions, "RS300-600"
	if c.dpi != 0 { // any other would be resampled, which blurs barcodes
		supported, apple = []int{c.dpi}, fmt.Sprint("RS", c.dpi)
	}
	urf = append(urf, apple, "IS1", "MT1", "OB10", "PQ4")
	if c.duplex() {
		urf = append(urf, "DM1") // two-sided, with the back side not rotated
	}
	return []goipp.Attribute{
		dpi("pwg-raster-document-resolution-supported", supported...),
		keywords("pwg-raster-document-type-supported", "black_1", "sgray_8", "srgb_8", "srgb_16", "cmyk_8"),
		keywords("pwg-raster-document-sheet-back", "normal"),
		keywords("urf-supported", urf...),
		keywords("printer-kind", "document"),
	}
}
