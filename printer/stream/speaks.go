package stream

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/encode"
)

// A language is one that a printer may speak.
type language struct {
	// formats are the documents that such a printer gets as they are.
	formats []string
	// drawing says how it gets the pages of all others.
	drawing device.Drawing
	// noPJL says that such printers do not know PJL.
	noPJL bool
}

const (
	// Margins of office printers, in hundredths of a millimeter. PCL 5 cuts off what is left or right of its logical page.
	sixthInch, quarterInch = 423, 635

	labelRoll = 10400
	paperRoll = 7200 // what a receipt printer prints on a roll of 80 mm
)

// languages are the values of the option speaks.
var languages = map[string]language{
	"pclxl":  {[]string{document.PCLXL, document.PCL, document.Text}, office(document.PCLXL, 600, sixthInch), false},
	"pcl":    {[]string{document.PCL, document.Text}, office(document.PCL, 300, quarterInch), false},
	"ps":     {[]string{document.PostScript}, office(document.PostScript, 300, sixthInch), false},
	"pdf":    {[]string{document.PDF, document.PostScript, document.PCL, document.PCLXL, document.Text}, office(document.PostScript, 300, sixthInch), false},
	"zpl":    {[]string{document.ZPL}, roll(document.ZPL, labelRoll), true},
	"epl":    {[]string{document.EPL}, roll(document.EPL, labelRoll), true},
	"tspl":   {[]string{document.TSPL}, roll(document.TSPL, labelRoll), true},
	"escpos": {[]string{document.ESCPOS}, roll(document.ESCPOS, paperRoll), true},
}

func office(format string, dpi, margin int) device.Drawing {
	return device.Drawing{Margin: margin, Setup: encode.Setup{
		Format: format, DPI: dpi, Media: "iso_a4_210x297mm", Width: 21000, Height: 29700,
	}}
}

func roll(format string, width int) device.Drawing {
	return device.Drawing{Setup: encode.Setup{Format: format, DPI: 203, Width: width, Cut: format == document.ESCPOS}}
}

// listable are the languages that are used if a printer lists them, with their names in PJL.
var listable = []struct{ name, listed string }{{"pclxl", "PCLXL"}, {"pcl", "PCL"}, {"ps", "POSTSCRIPT"}}

// languagesOf returns the names of languages that a printer has listed, the best first. PDF is not among them: many
// printers read it slowly, or only simple ones, so it has to be asked for (speaks=pdf).
func languagesOf(listed []string) (names []string) {
	for _, l := range listable {
		if slices.Contains(listed, l.listed) {
			names = append(names, l.name)
		}
	}
	return names
}

// otherNames are what data sheets call the languages, in lower case and without punctuation.
var otherNames = map[string]string{
	"pcl5": "pcl", "pcl5c": "pcl", "pcl5e": "pcl", "pcl6": "pclxl", "pxl": "pclxl", "postscript": "ps", "postscript3": "ps", "ps3": "ps",
	"zpl2": "zpl", "zplii": "zpl", "epl2": "epl", "tspl2": "tspl",
}

func parseLanguages(value string) ([]string, error) {
	names := strings.Split(value, ",")
	for i, name := range names {
		name = strings.NewReplacer(" ", "", "-", "", "_", "", "/", "").Replace(strings.ToLower(name))
		names[i] = cmp.Or(otherNames[name], name)
		if _, known := languages[names[i]]; !known {
			return nil, fmt.Errorf("must be one or more of %s", strings.Join(slices.Sorted(maps.Keys(languages)), ","))
		}
	}
	return names, nil
}

// drawing returns how pages are drawn for a printer that speaks these languages: in the first one.
func (o *Options) drawing(speaks []string) device.Drawing {
	if len(speaks) == 0 {
		return device.Drawing{}
	}
	drawing := languages[speaks[0]].drawing
	drawing.Color, drawing.DPI = o.Color && encode.Color(drawing.Format), cmp.Or(o.DPI, drawing.DPI)
	drawing.Plain = o.Plain
	drawing, _ = drawing.Loaded(o.Media)
	return drawing
}

// checkDrawing returns an error if the first language does not have the resolution or the paper of the options.
func (o *Options) checkDrawing(speaks []string) error {
	drawing := o.drawing(speaks)
	if drawing.Format == "" {
		return nil
	}
	if _, ok := drawing.Loaded(o.Media); !ok && o.Media != "" {
		return fmt.Errorf("media=%s is the width of a roll, but %s prints on sheets: name a size such as A4", o.Media, speaks[0])
	}
	drawing.Height = cmp.Or(drawing.Height, drawing.Width) // a label is as long as its page
	_, err := encode.New(drawing.Setup)
	return err
}

// formats returns what the printer gets as it is; none if that is not known.
func (d *Device) formats() (formats []string) {
	for _, name := range d.speaks {
		formats = append(formats, languages[name].formats...)
	}
	if formats != nil {
		formats = append(formats, document.OctetStream)
	}
	slices.Sort(formats)
	return slices.Compact(formats)
}

// checkText returns an error if nobody knows whether the printer can write what a page of text says. Without a known language text
// is sent as it is, and hardly any printer takes it for UTF-8.
func (d *Device) checkText(format string, page []byte) error {
	isASCII := bytes.IndexFunc(page, func(r rune) bool { return r >= utf8.RuneSelf }) < 0
	inCodePage := !utf8.Valid(page) && !document.MarkedUTF16(page)
	if len(d.speaks) > 0 || d.o.RawLines || document.Canonical(format) != document.Text || isASCII || inCodePage {
		return nil
	}
	return fmt.Errorf("%w: %s", device.ErrLanguage, d.name)
}

// checkFormat returns an error if the printer does not read the format of a document, or if that is not known. It would print the
// bytes as text, on hundreds of pages.
func (d *Device) checkFormat(format string) error {
	format = document.Canonical(format)
	drawn := []string{document.PDF, document.PWG, document.URF, document.JPEG, document.PNG, document.GIF, document.TIFF}
	switch formats := d.formats(); {
	case len(formats) > 0 && !slices.Contains(formats, format), document.Foreign(format):
		return fmt.Errorf("%w: %s does not read %s", device.ErrFormat, d.name, format)
	case len(formats) == 0 && slices.Contains(drawn, format):
		return fmt.Errorf("%w: %s", device.ErrLanguage, d.name)
	}
	return nil
}
