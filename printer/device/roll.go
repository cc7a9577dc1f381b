package device

import (
	"image"

	"printq/printer/codec/ql"
	"printq/printer/language"
	"printq/printer/ticket"
)

// Widths, in hundredths of a millimeter.
const (
	usualHead  = 10400 // the usual print head of a label printer: 4.09 in
	widestHead = 22000
	overhang   = 600 // by which a label may be wider than the head that prints it
)

// HeadWidth returns the printable width of a label or receipt printer, in hundredths of a millimeter, or 0 for other printers. The
// width of the loaded labels is usually only a lower bound, because the print head may be wider.
func (d Drawing) HeadWidth() int {
	switch {
	case !d.Roll():
		return 0
	case d.Height == 0, d.QL != "":
		return d.Width
	}
	return max(d.Width, usualHead)
}

// Loaded returns the Drawing of a printer that is loaded with the named media: a size or, for a roll, a width such as 58mm.
// It returns d and false if the name is neither.
func (d Drawing) Loaded(media string) (Drawing, bool) {
	if d.QL != "" {
		return d.onQL(media)
	}
	width, height, ok := d.measure(media)
	if !ok {
		return d, false
	}
	// Wristbands are often named with their length first, so swap the sides. 6x4in is not swapped, because some heads are that wide.
	if d.Roll() && height > 0 && width > height && (width > widestHead || width > usualHead+overhang && width >= 4*height) {
		width, height = height, width
	}
	d.Media = media
	d.Width = width
	d.Height = height
	return d, true
}

// On returns the Drawing for a job that names its media. It returns d and false if the printer cannot take that media.
func (d Drawing) On(media string) (Drawing, bool) {
	if d.QL != "" {
		return d.onQL(media)
	}
	width, height, ok := d.measure(media)
	if head := d.HeadWidth(); head > 0 {
		if width > head+overhang && height > 0 {
			width, height = height, width
		}
		ok, width = ok && width <= head+overhang, min(width, head)
	}
	if ok {
		d.Media = media
		d.Width = width
		d.Height = height
	}
	return d, ok
}

// onQL is On for a Brother QL, which takes only Brother's rolls. The result may be for another roll than the loaded one.
func (d Drawing) onQL(media string) (Drawing, bool) {
	width, height, _ := d.measure(media)
	p, label := ql.Parse(d.QL).For(width, height)
	if label.X == 0 {
		return d, false
	}
	blank := p.Roll.Area(image.Pt(language.Dots(label.X, ql.DPI), language.Dots(label.Y, ql.DPI))).Min
	d.QL = p.String()
	d.Media = media
	d.Width = label.X
	d.Height = label.Y
	d.Margin = (max(blank.X, blank.Y) + 1) * 2540 / ql.DPI
	return d, true
}

// Nominal returns the size of a job's media as it was named, whether or not it fits the printer that way.
func (d Drawing) Nominal(options map[string]string) (width, height int) {
	for _, media := range []string{options[ticket.Media], d.Media} {
		if width, height, ok := MediaSize(media); ok {
			return width, height
		}
	}
	return d.Width, d.Height
}

// measure returns the size of the sheets of some media. The height is 0 if they can have any length.
func (d Drawing) measure(media string) (width, height int, ok bool) {
	if width, height, ok = MediaSize(media); !ok && d.Roll() {
		width, ok = ticket.RollWidth(media)
	}
	if language.Of(d.Format).Paper == language.Receipts {
		return receiptLine(width), 0, ok
	}
	return width, height, ok
}

// receiptLine returns the printable width on a standard receipt roll. Any other paper width is assumed to be the printable width
// itself.
func receiptLine(paper int) int {
	for _, roll := range []struct{ from, to, line int }{{5700, 5850, 4800}, {7600, 8300, 7200}, {11000, 11400, 10400}} {
		if roll.from <= paper && paper <= roll.to {
			return roll.line
		}
	}
	return paper
}
