package ipp

import (
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// Limits of the printer attributes that printq passes on to its own clients, in encoded bytes: all together, and each.
const (
	maxPublic    = 64 << 10
	maxAttribute = 8 << 10
)

// encodePublic encodes the printer attributes that clients may see as a response message. Attributes that exceed the
// limits are left out. It returns nil if the message cannot be encoded.
func encodePublic(printer goipp.Attributes) []byte {
	m, left := goipp.NewResponse(goipp.DefaultVersion, goipp.StatusOk, 1), maxPublic-64
	m.Operation = charsetAndLanguage()
	if back := (&capabilities{group: group(printer)}).pwg().back; back != "" { // under its standard name
		m.Printer.Add(keywords(sheetBack, texts.Clip(back, 32)))
		left -= 128
	}
	for _, a := range printer {
		if !isPublic(a.Name) {
			continue
		}
		alone := goipp.NewResponse(goipp.DefaultVersion, goipp.StatusOk, 1)
		alone.Printer = goipp.Attributes{a}
		encoded, err := alone.EncodeBytes()
		if err != nil || len(encoded) > min(left, maxAttribute) {
			continue
		}
		left -= len(encoded)
		m.Printer = append(m.Printer, a)
	}
	encoded, err := m.EncodeBytes()
	if err != nil || len(encoded) > maxPublic {
		return nil
	}
	return encoded
}

// descriptions are the public attributes that are neither supported, ready nor default values.
var descriptions = []string{
	"printer-make-and-model", "printer-info", "printer-location", "printer-uuid", "printer-device-id", "color-supported",
	"pages-per-minute", "pages-per-minute-color", "printer-kind", "printer-impressions-completed", "printer-pages-completed",
	"pclm-compression-method-preferred", "pclm-raster-back-side", "pclm-source-resolution", "pclm-strip-height-preferred",
}

func isPublic(name string) bool {
	switch name {
	case "printer-uri-supported", "uri-security-supported", "uri-authentication-supported", "media-col-database":
		return false
	}
	for _, suffix := range []string{"-supported", "-default", "-ready"} {
		if strings.HasSuffix(name, suffix) {
			return true
		}
	}
	return slices.Contains(descriptions, name)
}
