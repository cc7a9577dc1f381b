package document

import (
	"cmp"
	"strings"

	"printq/printer/language"
)

// The formats that this package knows.
const (
	PDF         = language.PDF        // application/pdf
	PostScript  = language.PostScript // application/postscript
	PWG         = "image/pwg-raster"  // PWG 5102.4
	URF         = "image/urf"         // Apple raster
	ZPL         = language.ZPL        // application/vnd.zebra-zpl
	PCL         = language.PCL        // application/vnd.hp-pcl
	PCLXL       = language.PCLXL      // application/vnd.hp-pclxl
	EPL         = language.EPL        // application/vnd.eltron-epl
	TSPL        = language.TSPL       // application/vnd.tsc-tspl
	ESCPOS      = language.ESCPOS     // application/vnd.escpos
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

// Listed returns a format as a device spells it in its list, or "" if it is not there. The format's own name goes before an alias.
// An entry with parameters, such as a character set, only matches itself.
func Listed(formats []string, format string) (spelled string) {
	for _, f := range formats {
		if strings.EqualFold(f, format) {
			return f
		} else if spelled == "" && !strings.Contains(f+format, ";") && Canonical(f) == Canonical(format) {
			spelled = f
		}
	}
	return spelled
}

var extensions = map[string]string{PWG: "pwg", URF: "urf", JPEG: "jpg", PNG: "png", GIF: "gif", TIFF: "tif", Text: "txt"}

// Ext returns the file name extension of a format, without a dot, or "bin" if the format is not known.
func Ext(format string) string {
	format = Canonical(format)
	return cmp.Or(extensions[format], language.Of(format).Extension, "bin")
}
