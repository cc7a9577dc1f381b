// Package shipping finds the shipping labels on a picture of an office page, among instructions, cut lines and receipts.
//
// A label is the frame around a barcode, or else all ink on that barcode's side of the lines that cross the page. Blank space ends
// a label only on a sheet of labels, because it also divides the parts of a packing slip.
// The package works on pixels and decodes nothing, so it treats scans like any other page.
package shipping

import (
	"image"
	"slices"

	"printq/printer/render/internal/display"
)

// A Label is a part of a page. Its rectangles are in pixels.
type Label struct {
	// Ink is the smallest rectangle with the label's ink. Quiet also includes blank space around its barcodes.
	Ink, Quiet image.Rectangle
	// Clear is a rectangle around Ink that contains nothing else of the page.
	Clear image.Rectangle
	// CodeLength is the longer side of the block with the largest barcode, unless that block is a frame.
	CodeLength int
}

// Sizes of upright labels and of lines, in cells.
const (
	leastWidth, leastLength = 76 / cellSize, 110 / cellSize  // the ink of a parcel label is seldom smaller
	usualWidth, usualLength = 110 / cellSize, 160 / cellSize // 4 x 6 in and A6 fit
	widest, longest         = 140 / cellSize, 212 / cellSize // half of a Letter page and 100 x 210 mm fit
	thickestLine            = 8 / cellSize                   // with its scissors
	maxClear                = 30 / cellSize
	maxBlocks               = 2000
)

// leastCodePercent is how much of an unusually large label its barcodes must cover. They cover less of a form's heading.
const leastCodePercent = 10

// label describes the label in an area of the page.
func (g grid) label(page *image.Gray, area image.Rectangle, blocks []block) Label {
	l := Label{Ink: inkIn(page, g.pixels(area)), Clear: g.pixels(clearAround(area, blocks))}
	l.Quiet = l.Ink
	if first := blocks[0]; 2*first.codes > first.Dx()*first.Dy() {
		l.CodeLength = g.side * max(first.Dx(), first.Dy())
	}
	for p := range g.points(area) {
		if c := g.at(p); c.code && c.ink > speck {
			l.Quiet = l.Quiet.Union(g.pixels(image.Rect(p.X-1, p.Y-1, p.X+2, p.Y+2)))
		}
	}
	return l
}

// hasCode reports whether an area has a barcode that does not also look like text.
func (g grid) hasCode(area image.Rectangle) bool {
	for p := range g.points(area) {
		if c := g.at(p); c.sure && c.ink > speck {
			return true
		}
	}
	return false
}

// isLabel reports whether an area has the size of a parcel label. If it is larger than usual, it must also have large barcodes.
func (g grid) isLabel(area image.Rectangle) bool {
	width, length := min(area.Dx(), area.Dy()), max(area.Dx(), area.Dy())
	if width < leastWidth || length < leastLength || width > widest || length > longest {
		return false
	}
	codes := 0
	for p := range g.points(area) {
		if g.at(p).code {
			codes++
		}
	}
	return isUsual(area) || 100*codes >= leastCodePercent*width*length
}

// isUsual reports whether an area is no larger than a usual label.
func isUsual(area image.Rectangle) bool {
	return min(area.Dx(), area.Dy()) <= usualWidth && max(area.Dx(), area.Dy()) <= usualLength
}

// isLine reports whether a block is a line across the page, which may have a pair of scissors or a few words. A long line of text
// is not. A dashed line is a cut line.
func (g grid) isLine(b block) (is, dashed bool) {
	if min(b.Dx(), b.Dy()) > thickestLine || max(b.Dx(), b.Dy()) <= usualLength {
		return false, false
	}
	lines, columns := g.profiles(b.Rectangle)
	if len(lines) > len(columns) {
		lines, columns = columns, lines
	}
	length := len(columns)
	lines = slices.DeleteFunc(lines, func(dark int) bool { return dark < length/8 })
	isThin := len(lines) > 0 && len(lines) <= g.side/3
	return isThin, isThin && slices.Max(lines) < length*9/10
}

// enclose enlarges an area until it cuts through no block.
func enclose(area image.Rectangle, blocks []block) image.Rectangle {
	for before := (image.Rectangle{}); area != before; {
		before = area
		for _, b := range blocks {
			if b.Overlaps(area) {
				area = area.Union(b.Rectangle)
			}
		}
	}
	return area
}

// clearAround moves each side of an area outward until it meets another block.
func clearAround(area image.Rectangle, blocks []block) image.Rectangle {
	around := area
	for range maxClear {
		for _, step := range []image.Point{{-1, 0}, {1, 0}, {0, -1}, {0, 1}} {
			larger := around.Union(around.Add(step))
			if !slices.ContainsFunc(blocks, func(b block) bool { return !b.In(area) && b.Overlaps(larger) }) {
				around = larger
			}
		}
	}
	return around
}

func (g grid) pixels(r image.Rectangle) image.Rectangle {
	return image.Rectangle{r.Min.Mul(g.side), r.Max.Mul(g.side)}
}

// cellsOf returns the cells that a rectangle of pixels touches.
func (g grid) cellsOf(r image.Rectangle) image.Rectangle {
	return image.Rectangle{r.Min.Div(g.side), r.Max.Add(image.Pt(g.side-1, g.side-1)).Div(g.side)}
}

// inkIn returns the smallest rectangle with the ink of an area.
func inkIn(page *image.Gray, area image.Rectangle) image.Rectangle {
	return display.Darker(page, area, inkShade)
}
