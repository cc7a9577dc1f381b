package ipp

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/printer/render/encode"
)

// A language is a format of rendered pages, with what the printer supports in it.
type language struct {
	format, back string
	gray, color  bool // of 8 bits
	resolutions  []int
	margin       int // the least, in hundredths of a millimeter
}

// language returns the first format that printq can write for the printer: PWG raster (PWG 5102.4), Apple raster, or else a page
// description language. Some printers list a raster without the attributes that describe it. The result is empty if none is usable.
func (c *capabilities) language() language {
	for _, l := range append([]language{c.pwg(), c.apple()}, c.pageLanguages()...) {
		l.resolutions = slices.DeleteFunc(l.resolutions, func(dpi int) bool { return dpi < 1 })
		if c.has("document-format-supported", l.format) && (l.gray || l.color) && len(l.resolutions) > 0 {
			return l
		}
	}
	return language{}
}

// drawing returns how the printer gets the pages of documents that it does not know. It is empty without a language.
func (c *capabilities) drawing() device.Drawing {
	l := c.language()
	if l.format == "" {
		return device.Drawing{}
	}
	d := device.Drawing{Setup: encode.Setup{Format: l.format, Color: l.color}, ColorOnly: !l.gray}
	if len(c.values("sides-supported")) > 1 { // printers without a duplex unit name a transform, too
		d.Back = l.back
	}
	for _, dpi := range l.resolutions {
		d.DPI = better(d.DPI, dpi)
	}
	d.Media, d.Width, d.Height, d.Margin = c.defaultMedia()
	if !setting.IsRaster(l.format) {
		d.Margin, d.Ticket = max(d.Margin, l.margin), true
		if _, err := encode.New(d.Setup); err != nil { // PCL 5 knows few sizes
			d, _ = d.Loaded(a4)
		}
	}
	return d
}

// resolutions returns device.Choices.Resolutions.
func (c *capabilities) resolutions() []int {
	return slices.DeleteFunc(c.language().resolutions, func(dpi int) bool { return dpi > device.MaxColorDPI })
}

const sheetBack = "pwg-raster-document-sheet-back"

func (c *capabilities) pwg() language {
	const types = "pwg-raster-document-type-supported"
	l := language{format: document.PWG, gray: c.has(types, "sgray_8"), color: c.has(types, "srgb_8")}
	// Brother adds a suffix to the attribute's name. The duplex unit is the same in both languages.
	l.back = strings.ToLower(cmp.Or(c.text(sheetBack), c.text(sheetBack+"-supported"), c.apple().back))
	for _, r := range only[goipp.Resolution](c.values("pwg-raster-document-resolution-supported")) {
		if r.Units == goipp.UnitsDpi && r.Xres == r.Yres {
			l.resolutions = append(l.resolutions, r.Xres)
		}
	}
	return l
}

// apple reads urf-supported, whose keywords Apple has not documented. These are as in CUPS. Each may list several numbers,
// as in W8-16.
func (c *capabilities) apple() language {
	l := language{format: document.URF}
	for _, keyword := range c.texts("urf-supported") {
		kind := strings.TrimRight(keyword, "0123456789-")
		for number := range strings.SplitSeq(keyword[len(kind):], "-") {
			n, err := strconv.Atoi(number)
			switch kind := strings.ToUpper(kind); {
			case err != nil:
			case kind == "SRGB" && n == 24:
				l.color = true
			case kind == "W" && n == 8:
				l.gray = true
			case kind == "DM" && 1 <= n && n <= 4:
				l.back = []string{"normal", "flipped", "rotated", "manual-tumble"}[n-1]
			case kind == "RS":
				l.resolutions = append(l.resolutions, n)
			}
		}
	}
	return l
}

// better returns the better one of two resolutions: 300 dpi or a little more. Others take more time or look coarse.
func better(a, b int) int {
	rank := func(dpi int) int {
		if dpi < 300 {
			return 10_000 - dpi
		}
		return dpi
	}
	if a == 0 || b > 0 && rank(b) < rank(a) {
		return b
	}
	return a
}

const a4 = "iso_a4_210x297mm"

// defaultMedia returns the paper that the printer uses for a job that names none, and its margin.
func (c *capabilities) defaultMedia() (name string, width, height, margin int) {
	name = c.text("media-default")
	for _, col := range only[goipp.Collection](c.values("media-col-default")) {
		for _, side := range []string{"media-top-margin", "media-bottom-margin", "media-left-margin", "media-right-margin"} {
			if n, ok := group(col).integer(side); ok {
				margin = max(margin, n)
			}
		}
	}
	if width, height, ok := device.MediaSize(name); ok {
		return name, width, height, margin
	}
	return a4, 21000, 29700, margin
}
