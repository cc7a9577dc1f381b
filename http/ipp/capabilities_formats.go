package ipp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/internal/intake"
	"printq/internal/ticket"
	"printq/printer/document"
)

// usualFormats are those of a printer whose language is not known. The ones that clients look for come first, because a
// DNS-SD record has no room for all.
var usualFormats = []string{
	document.OctetStream, document.PDF, document.PWG, document.URF, document.JPEG, document.PNG, document.PostScript, document.PCL, document.PCLXL, document.ZPL,
	document.Text, cupsRaw, document.TIFF, document.GIF, document.EPL, document.TSPL, document.ESCPOS,
}

const (
	cupsRaw = "application/vnd.cups-raw"
	pclm    = "application/pclm"
)

// formats returns those that every device prints, as they are or rendered. Documents of unknown format are detected.
func (ds devices) formats() []string {
	formats := slices.Clone(usualFormats)
	for _, d := range ds.all {
		for _, f := range d.Reads {
			if !slices.Contains(formats, f) && strings.Contains(f, "/") {
				formats = append(formats, f)
			}
		}
	}
	return slices.DeleteFunc(formats, func(f string) bool {
		return slices.ContainsFunc(ds.all, func(d intake.Device) bool { return !prints(d, f) }) || !ds.describe(f)
	})
}

// prints is false if a device is known not to print a format.
func prints(d intake.Device, format string) bool {
	if format == cupsRaw {
		return !d.Spools || len(d.Reads) == 0
	}
	return len(d.Reads) == 0 || format == document.OctetStream || slices.Contains(d.Reads, format) ||
		d.Renders && slices.Contains(ticket.Renderable, format)
}

// read reports whether a device gets documents of a format as they are.
func (ds devices) read(format string) bool {
	return slices.ContainsFunc(ds.all, func(d intake.Device) bool { return slices.Contains(d.Reads, format) })
}

// describe is false for a raster that devices read themselves, if they do not tell clients how to make one that suits all.
func (ds devices) describe(format string) bool {
	alone := len(ds.all) == 1
	if !ds.read(format) || alone && (format == pclm || !ds.all[0].Renders) {
		return true
	}
	sameBack := alone || len(textsIn(ds.common, "sides-supported")) < 2
	has := func(name, prefix string) bool {
		return slices.ContainsFunc(textsIn(ds.common, name), func(value string) bool { return strings.HasPrefix(value, prefix) })
	}
	switch format {
	case document.URF:
		return has(urfSupported, "RS") && (has(urfSupported, "W8") || has(urfSupported, "SRGB24")) && (sameBack || has(urfSupported, "DM"))
	case document.PWG:
		return has(pwgResolutions, "") && has(pwgTypes, "") && (sameBack || has(pwgBack, ""))
	case pclm:
		return has("pclm-source-resolution-supported", "") && (sameBack || has("pclm-raster-back-side", ""))
	}
	return true
}

// takes reports whether a document that is declared to have a canonical format is worth receiving. Label printers often
// read each other's languages, so such a document prints with a warning.
func (c *capabilities) takes(format string) bool {
	return slices.Contains(c.formats, format) || c.printer.MayPrint(format) ||
		format == document.ZPL && (c.devices.read(document.EPL) || c.devices.read(document.TSPL))
}

// formatAttributes returns the Printer attributes that list the formats, and say what a client must know to make each.
func (c *capabilities) formatAttributes() []goipp.Attribute {
	// Android knows application/PCLm only in this spelling.
	spelled := slices.Clone(c.formats)
	for _, own := range textsIn(c.devices.common, "document-format-supported") {
		if i := slices.Index(c.formats, strings.ToLower(own)); i >= 0 {
			spelled[i] = own
		}
	}
	attrs := []goipp.Attribute{
		mimeTypes("document-format-default", document.OctetStream), mimeTypes("document-format-supported", spelled...),
		mimeTypes("document-format-preferred", spelled[min(1, len(spelled)-1)]), // PDF, if it prints
	}
	for _, format := range c.formats {
		attrs = append(attrs, c.formatDetails(format)...)
	}
	return attrs
}

const (
	urfSupported   = "urf-supported"
	pwgResolutions = "pwg-raster-document-resolution-supported"
	pwgTypes       = "pwg-raster-document-type-supported"
	pwgBack        = "pwg-raster-document-sheet-back"
)

// detailNames are the attributes with which devices describe a format.
var detailNames = map[string][]string{
	document.PDF:  {"pdf-versions-supported"},
	document.JPEG: {"jpeg-features-supported", "jpeg-x-dimension-supported", "jpeg-y-dimension-supported"},
	document.URF:  {urfSupported},
	document.PWG:  {pwgResolutions, pwgTypes, pwgBack},
	pclm: {
		"pclm-compression-method-preferred", "pclm-raster-back-side", "pclm-source-resolution", "pclm-source-resolution-default",
		"pclm-source-resolution-supported", "pclm-strip-height-preferred", "pclm-strip-height-supported",
	},
}

// formatDetails describes a format as whoever reads it takes it: the devices, or printq.
func (c *capabilities) formatDetails(format string) (attrs []goipp.Attribute) {
	if c.devices.read(format) {
		for _, name := range detailNames[format] {
			if a := find(c.devices.common, name); a != nil {
				attrs = append(attrs, *a)
			}
		}
	}
	if attrs == nil && (format == document.PDF || !c.devices.read(format)) {
		attrs = c.ownDetails(format)
	}
	for i, a := range attrs {
		if a.Name == pwgTypes || a.Name == urfSupported {
			attrs[i] = c.colorSpaces(a)
		}
	}
	return attrs
}

// ownDetails describes a format as printq reads it.
func (c *capabilities) ownDetails(format string) []goipp.Attribute {
	// Any other resolution than the device's would be resampled, which blurs barcodes.
	pwg, apple := c.devices.resolutions(), c.devices.resolutions()
	if pwg == nil {
		pwg, apple = resolutions, []int{300, 600}
	}
	switch format {
	case document.PDF:
		return []goipp.Attribute{keywords("pdf-versions-supported", "iso-32000-1_2008", "adobe-1.7", "adobe-1.6", "adobe-1.5", "adobe-1.4", "adobe-1.3")}
	case document.PWG:
		return []goipp.Attribute{
			dpi(pwgResolutions, pwg...), keywords(pwgTypes, "black_1", "sgray_8", "srgb_8", "srgb_16", "cmyk_8"), keywords(pwgBack, "normal"),
		}
	case document.URF:
		list := fmt.Sprint("RS", apple[0])
		for _, dpi := range apple[1:] {
			list += fmt.Sprint("-", dpi)
		}
		urf := []string{"V1.4", "CP255", "W8", "SRGB24", list, "IS1", "MT1", "OB10", "PQ4"}
		if c.duplex() {
			urf = append(urf, "DM1") // two-sided, with the back side not rotated
		}
		return []goipp.Attribute{keywords(urfSupported, urf...)}
	}
	return nil
}

// colorSpaces leaves out those for color if the printer prints only black, unless its rasters cannot be gray. Dialogs offer
// color if they find one.
func (c *capabilities) colorSpaces(a goipp.Attribute) goipp.Attribute {
	values := textsIn(goipp.Attributes{a}, a.Name)
	hasGray := slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, "sgray_8") || strings.HasPrefix(v, "W8") })
	return keywords(a.Name, slices.DeleteFunc(values, func(v string) bool {
		v = strings.ToLower(v)
		return !c.color && hasGray && (strings.Contains(v, "rgb") || strings.Contains(v, "cmyk"))
	})...)
}
