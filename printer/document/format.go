package document

import (
	"cmp"
	"strings"
)

// The formats that this package knows.
const (
	PDF         = "application/pdf"
	PostScript  = "application/postscript"
	PWG         = "image/pwg-raster"          // PWG 5102.4
	URF         = "image/urf"                 // Apple raster
	ZPL         = "application/vnd.zebra-zpl" // the name that LPrint and PAPPL use
	PCL         = "application/vnd.hp-pcl"
	PCLXL       = "application/vnd.hp-pclxl"   // also known as PCL 6
	EPL         = "application/vnd.eltron-epl" // LPrint's name
	TSPL        = "application/vnd.tsc-tspl"   // LPrint's name
	ESCPOS      = "application/vnd.escpos"     // no standard name
	JPEG        = "image/jpeg"
	PNG         = "image/png"
	GIF         = "image/gif"
	TIFF        = "image/tiff"
	Text        = "text/plain"
	OctetStream = "application/octet-stream"
)

// aliases maps other names that clients send to the constants above.
var aliases = map[string]string{
	"application/x-pdf":          PDF,
	"application/ps":             PostScript,
	"application/vnd.zpl":        ZPL,
	"application/zpl":            ZPL,
	"application/x-zpl":          ZPL,
	"x-application/zpl":          ZPL,
	"application/x-pcl":          PCL,
	"image/jpg":                  JPEG,
	"image/tif":                  TIFF,
	"application/x-urf":          URF,
	"application/vnd.cups-raw":   OctetStream,
	"application/vnd.cups-pdf":   PDF,
	"application/vnd.zebra.zpl":  ZPL,
	"application/x-octet-stream": OctetStream,
}

// Canonical returns a media type in lower case and without parameters. Known aliases become the constants of this
// package.
func Canonical(format string) string {
	name, _, _ := strings.Cut(format, ";")
	name = strings.ToLower(strings.TrimSpace(name))
	if known, ok := aliases[name]; ok {
		return known
	}
	return name
}

var extensions = map[string]string{
	PDF: "pdf", PostScript: "ps", PWG: "pwg", URF: "urf", ZPL: "zpl", PCL: "pcl", PCLXL: "pxl", EPL: "epl", TSPL: "tspl", ESCPOS: "escpos",
	JPEG: "jpg", PNG: "png", GIF: "gif", TIFF: "tif", Text: "txt",
}

// Ext returns the file name extension of a format, without a dot, or "bin" if the format is not known.
func Ext(format string) string { return cmp.Or(extensions[Canonical(format)], "bin") }
