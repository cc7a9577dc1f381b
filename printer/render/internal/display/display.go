// Package display describes one side of a sheet as things to paint. Positions are in dots from the top left corner of the sheet as
// it runs through the printer.
package display

import (
	"image"
	"slices"
)

// Limits of a list. Whoever makes one keeps to them, so that an encoder need not check.
const (
	// MaxSide is the largest width and height of a sheet. No point is further than MaxOutside beyond its edges, and no pen is wider
	// and no dash longer than that. So positions, and the distances between them, fit 16 bits with a sign.
	MaxSide, MaxOutside = 24_000, 4000
	// MaxGlyph is the largest width and height of a glyph, and how far it may reach from its origin. No glyph is empty.
	MaxGlyph = 512
	// MaxSteps is the length of the longest path. Early PostScript printers have room for 1,500 points.
	MaxSteps = 1400
	// MaxDashes is the length of the longest dash pattern. Each of its numbers, and the width of a pen, is at least 1.
	MaxDashes = 10
	// MaxPixels is how many bytes the images of a side may have together.
	MaxPixels = 64 << 20
)

// An Item is a path, some letters or an image. Later items cover earlier ones.
type Item struct {
	Clip    Clip
	Color   [3]byte // RGB, of the path or the letters
	Path    Path
	EvenOdd bool
	Pen     *Pen // nil: the path is filled
	Letters []Letter
	Image   *Image
}

// A Clip is a rectangle and, within it, a figure that does not cross itself. The zero Clip clips nothing.
type Clip struct {
	Box  image.Rectangle
	Path *Path // may be nil
}

// A Path is a series of figures, each of which begins with a Move.
type Path []Step

// A Step is a point of a path.
type Step struct {
	Op Op
	image.Point
}

// An Op says how a path gets to a point.
type Op byte

// The values of Op. A Bézier curve takes three steps, and Close has no point.
const (
	Move Op = iota
	Line
	Curve
	Close
)

// A Pen strokes a path. Cap and Join are as in PDF, and the miter limit is 10.
type Pen struct {
	Width, Cap, Join, Phase int
	Dashes                  []int
}

// A Glyph is the shape of a letter. Equal shapes share one Glyph.
type Glyph struct {
	Box  image.Rectangle // from its origin
	Bits []byte          // lines that are padded to bytes; 1 is ink, and the highest bit is on the left
}

// A Letter is a glyph with its origin on the sheet.
type Letter struct {
	*Glyph
	At image.Point
}

// An Image is opaque. It is turned clockwise by Turns quarters, and then stretched to fill Box.
type Image struct {
	Box   image.Rectangle
	Turns int         // 0 unless it is a JPEG
	Size  image.Point // in pixels, before it is turned
	Depth int         // bytes in a pixel: 1 for gray, 3 for RGB
	JPEG  bool
	Data  []byte // a baseline JPEG that was validated, or lines without padding
}

// Box returns the path around a rectangle. Filled, it covers exactly the rectangle's dots.
func Box(r image.Rectangle) Path {
	return Path{{Move, r.Min}, {Line, image.Pt(r.Max.X, r.Min.Y)}, {Line, r.Max}, {Line, image.Pt(r.Min.X, r.Max.Y)}, {Op: Close}}
}

// Box is the inverse of the function [Box].
func (p Path) Box() (r image.Rectangle, is bool) {
	if len(p) != 5 {
		return r, false
	}
	r = image.Rectangle{p[0].Point, p[2].Point}
	return r, !r.Empty() && slices.Equal(p, Box(r))
}
