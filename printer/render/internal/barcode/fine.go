package barcode

import (
	"bytes"
	"cmp"
	"image"
	"image/draw"
	"math"
	"slices"
)

// A Label is a page that prints on a label or receipt, whose dots can be too coarse for a barcode.
type Label struct {
	// Visible is the area that prints, which may be larger than the page. No barcode grows beyond it.
	Visible image.Rectangle
	// Origin is set by Extend: it is where the page begins in the extended picture.
	Origin image.Point
	// Hidden are areas inside Visible that do not print. Millimeter is the number of dots in one.
	Hidden     []image.Rectangle
	Millimeter int
	// Letters are the bounds of glyphs that are known to be ordinary text, in the page before Extend. No code is searched there.
	Letters []image.Rectangle
	// Aligned is set by Align.
	Aligned bool
	// TooFine is set by Align if a barcode needs wider bars, but has no room to grow.
	TooFine bool
	// finest is the narrowest module of the barcodes that Align has found, in dots, or 0.
	finest float64
}

// Hide makes the hidden areas of a page white.
func (l *Label) Hide(page *image.Gray) {
	for _, area := range l.Hidden {
		draw.Draw(page, area, image.White, image.Point{}, draw.Src)
	}
}

// Extend returns a page with the blank paper that is visible around it. From then on, Visible refers to that picture.
func (l *Label) Extend(page *image.Gray) *image.Gray {
	area := page.Rect.Union(l.Visible)
	l.Origin, l.Visible = area.Min.Mul(-1), l.Visible.Sub(area.Min)
	return OnWhite(page, l.Origin, area.Size())
}

// OnWhite returns a white picture of a size, with a part at a point. That is the part itself if it has the whole size.
func OnWhite(part *image.Gray, at, size image.Point) *image.Gray {
	if part.Rect.Size() == size {
		return part
	}
	picture := &image.Gray{Pix: bytes.Repeat([]byte{0xff}, size.X*size.Y), Stride: size.X, Rect: image.Rectangle{Max: size}}
	for y := range part.Rect.Dy() {
		copy(picture.Pix[picture.PixOffset(at.X, at.Y+y):], part.Pix[y*part.Stride:][:part.Rect.Dx()])
	}
	return picture
}

// TooFineAt reports whether Align has found a barcode that would be too fine if the page were scaled by a factor.
func (l *Label) TooFineAt(factor float64) bool { return l.finest > 0 && l.finest*factor < minUneven }

const (
	fineDots  = 2   // the dots that each module of a fine barcode gets
	minUneven = 1.8 // in dots; finer modules often do not scan unless they are whole dots
	maxSpace  = 4   // the widest space inside most barcodes, in modules
	maxAddOn  = 12  // the widest space between an EAN or UPC and its add-on, in modules
)

// isOnLabel reports whether bars print on a label, and are no hatching.
func (v view) isOnLabel(c code, area image.Rectangle) bool {
	return v.label != nil && area.Overlaps(v.visible) && !c.evenlySpaced()
}

// note records the module of a barcode, if it is the narrowest so far.
func (l *Label) note(module float64) { l.finest = min(module, cmp.Or(l.finest, maxModule)) }

// isTooFine reports whether a barcode may not scan if it stays as it is.
func (v view) isTooFine(c code, area image.Rectangle) bool {
	return v.isOnLabel(c, area) && c.module() < minUneven && !c.survivesRounding()
}

// survivesRounding reports whether a code has only narrow and wide elements, which still differ by two dots when they are rounded.
func (c code) survivesRounding() bool {
	wide := float64(slices.Max(c.widths)) * (c.right - c.left) / float64(c.modules)
	return !c.inexact && c.hasTwoWidths() && c.module() >= 1 && math.Floor(wide) >= math.Ceil(c.module())+2
}

// widen is place for a fine barcode. It gets two dots for each module, and a whole quiet zone on either side.
func (v view) widen(c code, old image.Rectangle) (left, dots int, ok bool) {
	before, freeBefore := v.room(c, old, old.Min.X-1, -1)
	after, freeAfter := v.room(c, old, old.Max.X, 1)
	width, from, to := c.length(fineDots), old.Min.X-before, old.Max.X+after
	return c.centered(width, from, to), fineDots, freeBefore && freeAfter && width <= to-from
}

// room returns how far a fine barcode may grow on the side of column x. It is negative if the barcode has to move away.
// free is false if the ink on that side is so near that it may belong to the barcode.
func (v view) room(c code, old image.Rectangle, x, step int) (dots int, free bool) {
	blank := v.margin(old, x, step)
	x += step * blank
	modules := float64(blank) / c.module()
	if v.hasBars(old, x, step) { // they need their own quiet zone
		return blank - quietZone*maxModule, modules > maxAddOn
	}
	atEdge := x < v.visible.Min.X || x >= v.visible.Max.X
	return blank - max(quietZone*fineDots, c.quiet(float64(blank), fineDots)), atEdge || modules > maxSpace
}

// hasBars reports whether several bars follow from column x on, in the rows of an area.
func (v view) hasBars(area image.Rectangle, x, step int) bool {
	const several, reach = 4, 16 * maxModule
	for y := max(area.Min.Y, minHeight/2); y < min(area.Max.Y, v.height-minHeight/2); y += minHeight / 2 {
		bars, inBar := 0, false
		for at := x; 0 <= at && at < v.width && (at-x)*step < reach; at += step {
			dark := black(at, *v.at(at, y))
			if dark && !inBar && v.upright(at, y) {
				bars++
			}
			inBar = dark
		}
		if bars >= several {
			return true
		}
	}
	return false
}

// withAddOn returns the middle row of some bars, as far as an add-on may reach. The upper rows cross only the digits of an add-on.
func (v view) withAddOn(bars image.Rectangle) row {
	y := min(max((bars.Min.Y+bars.Max.Y)/2, minHeight/2), v.height-minHeight/2-1)
	left, right := v.outermost(bars.Min.X+2, y, -1, maxAddOn), v.outermost(bars.Max.X-3, y, 1, maxAddOn)
	return row{max(0, left-2), min(v.width, right+3), y}
}

// outermost returns the last column of the bars that continue beyond column x of row y, with spaces of up to so many fine modules.
// Fine bars can be too pale for stripes.
func (v view) outermost(x, y, step, space int) int {
	for next := x + step; v.label != nil && 0 <= next && next < v.width && (next-x)*step <= space*fineDots+1; next += step {
		if !white(next, *v.at(next, y)) && v.upright(next, y) {
			x = next
		}
	}
	return x
}
