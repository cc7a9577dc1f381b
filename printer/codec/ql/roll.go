package ql

import (
	"fmt"
	"image"
)

const (
	// FeedRows are left blank at both ends of a label on tape.
	FeedRows = 35
	// MaxLength is that of a label on tape, in hundredths of a millimeter.
	MaxLength = 100000
	// slack allows for sizes in rounded inches, and for rolls that report a millimeter more than their name says.
	slack = 150
)

// A Roll is described as the printer reports it.
type Roll struct {
	Width, Length int  // in millimeters; continuous tape has no length
	Red           bool // it prints in black and red, and takes only labels with two colors
}

type size struct {
	width, length int // in millimeters, as the roll is sold
	dots, rows    int // of the printable area
	offset        int // the unused dots at the start of a row, without the shift of a wide head
}

var sizes = []size{
	{12, 12, 94, 94, 113},
	{17, 54, 165, 566, 0},
	{17, 87, 165, 956, 0},
	{23, 23, 236, 202, 42},
	{24, 24, 236, 236, 42},
	{29, 42, 306, 425, 6},
	{29, 90, 306, 991, 6},
	{38, 90, 413, 991, 12},
	{39, 48, 425, 495, 6},
	{52, 29, 578, 271, 0},
	{54, 29, 602, 271, 59},
	{58, 58, 618, 618, 51},
	{60, 86, 672, 954, 24},
	{62, 29, 696, 271, 12},
	{62, 100, 696, 1109, 12},
	{102, 51, 1164, 526, 12},
	{102, 152, 1164, 1660, 12},
	{103, 164, 1200, 1822, -6},
	{12, 0, 106, 0, 29},
	{29, 0, 306, 0, 6},
	{38, 0, 413, 0, 12},
	{50, 0, 554, 0, 12},
	{54, 0, 590, 0, 0},
	{62, 0, 696, 0, 12},
	{102, 0, 1164, 0, 12},
	{103, 0, 1200, 0, -6},
}

// roll returns what a printer reports for a size.
func (s size) roll() Roll {
	r := Roll{Width: s.width, Length: s.length}
	if s.width == 103 {
		r.Width++
	} else if s.length == 86 || s.length == 152 {
		r.Length++
	}
	return r
}

// nearest returns the size that is closest to one in hundredths of a millimeter, or the zero size if none is close.
func nearest(width, length int) (best size) {
	least := slack
	for _, s := range sizes {
		if x, y := 100*s.width-width, 100*s.length-length; max(x, -x, y, -y) < least {
			best, least = s, max(x, -x, y, -y)
		}
	}
	return best
}

// suits reports whether the size is at most 3% wider and 10% longer than one in hundredths of a millimeter, and no smaller.
// That covers 4x6in and 100x150mm on the largest labels, but no two rolls that are for different uses.
func (s size) suits(width, length int) bool {
	w, l := 100*s.width, 100*s.length
	return width <= w && 100*w <= 103*width && length <= l && 100*l <= 110*length
}

func (r Roll) size() size { return nearest(100*r.Width, 100*r.Length) }

// Known reports whether labels can be rendered for the roll.
func (r Roll) Known() bool { return r.size().width > 0 }

// Media returns the roll's size as the option media takes it.
func (r Roll) Media() string {
	if s := r.size(); r.Known() {
		r.Width, r.Length = s.width, s.length
	}
	if r.Length == 0 {
		return fmt.Sprintf("%dmm", r.Width)
	}
	return fmt.Sprintf("%dx%dmm", r.Width, r.Length)
}

func (r Roll) String() string {
	switch {
	case r.Red:
		return r.Media() + " black-and-red tape"
	case r.Length == 0:
		return r.Media() + " continuous tape"
	}
	return r.Media() + " labels"
}

// For returns the printer with the roll that a label needs, and the label's size as it lies on that roll. Sizes are in hundredths of a
// millimeter, and a length of 0 asks for tape. The loaded roll is preferred. The size is zero if the model has no suitable roll.
func (p Printer) For(width, length int) (needed Printer, label image.Point) {
	for _, way := range [][3]int{{width, length, 0}, {length, width, 0}, {width, 0, length}, {length, 0, width}} {
		s, cutAt := nearest(way[0], way[1]), way[2]
		if p.Roll.size().suits(way[0], way[1]) {
			s = p.Roll.size()
		}
		switch on := image.Pt(100*s.width, 100*s.length+cutAt); {
		case !p.takes(s), cutAt > MaxLength, cutAt > 0 && cutAt*DPI/2540 <= 2*FeedRows:
		case s == p.Roll.size():
			return p, on
		case label.X == 0:
			needed, label = Printer{p.Model, s.roll()}, on
		}
	}
	return needed, label
}

// Area returns the printable part of a label, in dots.
func (r Roll) Area(label image.Point) image.Rectangle {
	s := r.size()
	area := image.Pt(s.dots, s.rows)
	if s.length == 0 {
		area.Y = max(1, label.Y-2*FeedRows)
	}
	return image.Rectangle{Max: area}.Add(label.Sub(area).Div(2))
}
