package ipp

import (
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
)

// usualFormats are those of a printer whose language is not known. The ones that clients look for come first, because a
// DNS-SD record has no room for all.
var usualFormats = withFormats([]string{
	document.OctetStream, document.PDF, document.PWG, document.URF, document.JPEG, document.PNG, document.PostScript, document.PCL, document.PCLXL, document.ZPL,
	document.Text, cupsRaw, document.TIFF, document.GIF,
}, append(slices.DeleteFunc(language.Formats(language.Labels), func(f string) bool { return f == language.QL }), document.ESCPOS))

// withFormats appends the media types that a list lacks.
func withFormats(formats, more []string) []string {
	for _, f := range more {
		if !slices.Contains(formats, f) && strings.Contains(f, "/") {
			formats = append(formats, f)
		}
	}
	return formats
}

const (
	cupsRaw = "application/vnd.cups-raw"
	pclm    = "application/pclm"
)

// describeFormats lists those that every device prints, as they are or rendered. Documents of unknown format are detected.
func (c *capabilities) describeFormats() {
	formats := slices.Clone(usualFormats)
	for _, d := range c.devices.all {
		formats = withFormats(formats, d.Reads)
	}
	c.formats = slices.DeleteFunc(formats, func(f string) bool {
		return slices.ContainsFunc(c.devices.all, func(d intake.Device) bool { return !prints(d, f) }) || !c.canBeMade(f)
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

// takes reports whether a document that is declared to have a canonical format is worth receiving. Label printers often
// read each other's languages, so such a document prints with a warning.
func (c *capabilities) takes(format string) bool {
	return slices.Contains(c.formats, format) || c.printer.MayPrint(format) ||
		format == document.ZPL && slices.ContainsFunc(language.Formats(language.Labels), func(f string) bool { return f != format && f != language.QL && c.devices.read(f) })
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
