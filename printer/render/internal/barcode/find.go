// Package barcode redraws the barcodes of a rendered page so that all modules have the same whole number of dots.
//
// It works on pixels, so it makes no difference whether a document has its bars as paths, as an image or as a font. It decodes
// nothing: a linear barcode is a row of equally long bars that, like their spaces, are whole modules wide, and a two-dimensional
// code is a grid with a finder pattern.
//
// A linear barcode is found if it has 15 bars and a height of 28 dots. On a label, a module of less than two dots grows to two unless
// it can be rounded within 20%. If there is no room for that, the code is redrawn within its old length: a code with two bar widths
// gets one and three dots, and each character of a Code 128 gets 17 to 19 dots. The modules of a two-dimensional code get exactly
// two dots if they have less than 2.3.
package barcode

import (
	"bytes"
	"encoding/binary"
	"image"
)

// zoom is how many times finer than the dots bars are measured.
const zoom = 16

// A Probe renders an area of the page again, stretched by a factor in each direction. It returns nil if it cannot.
type Probe func(area image.Rectangle, stretch image.Point) *image.Gray

// line returns the shades of one row or column.
func (p Probe) line(area image.Rectangle, stretch image.Point) (shades []byte) {
	picture := p(area, stretch)
	for y := 0; picture != nil && y < picture.Rect.Dy(); y++ {
		shades = append(shades, picture.Pix[y*picture.Stride:][:picture.Rect.Dx()]...)
	}
	return shades
}

const (
	minBars   = 15
	rowStep   = 16  // between the rows that are searched
	minHeight = 12  // of bars, in dots
	maxModule = 6   // in dots; wider ones are accurate enough as they are
	maxProbes = 256 // in each direction
)

// A view is a picture, or its transpose, in which bars are upright.
type view struct {
	pix           []byte
	width, height int
	dx, dy        int // offsets in pix
	visible       image.Rectangle
	label         *Label // nil on other paper
}

func (v view) at(x, y int) *byte { return &v.pix[x*v.dx+y*v.dy] }

// A row is the dots from left to before right in row y.
type row struct{ left, right, y int }

// Align redraws the horizontal and vertical barcodes of a page whose bounds begin at the origin. It returns where they are.
// label is nil for other paper than labels and receipts.
func Align(page *image.Gray, probe Probe, label *Label) []image.Rectangle {
	visible := page.Rect
	if label != nil {
		visible, label.Aligned = visible.Intersect(label.Visible), true
	}
	w, h := page.Rect.Dx(), page.Rect.Dy()
	upright := view{page.Pix, w, h, 1, page.Stride, visible, label}
	sideways := view{page.Pix, h, w, page.Stride, 1, transpose(visible), label}
	found := upright.align(func(r row) []byte { return probe.line(image.Rect(r.left, r.y, r.right, r.y+1), image.Pt(zoom, 1)) })
	turned := sideways.align(func(r row) []byte { return probe.line(image.Rect(r.y, r.left, r.y+1, r.right), image.Pt(1, zoom)) })
	return append(found, transposeAll(turned)...)
}

func transpose(r image.Rectangle) image.Rectangle {
	return image.Rect(r.Min.Y, r.Min.X, r.Max.Y, r.Max.X)
}

func (v view) align(probe func(row) []byte) (found []image.Rectangle) {
	done := make([]int, v.width) // for each column, the first row that is not part of stripes that were looked at
	probes, buffer := 0, make([]byte, v.width)
	for y := minHeight / 2; y+minHeight/2 < v.height; y += rowStep {
		for _, r := range v.stripes(v.line(y, buffer), y, done) {
			if probes++; probes > maxProbes {
				return found
			}
			seen := []image.Rectangle{v.extent(r)}
			if v.label != nil {
				r = v.withAddOn(seen[0])
			}
			for _, c := range codes(edges(probe(r), r.left), v.label != nil) {
				if (!c.inexact || v.label != nil) && done[int(c.left+c.right)/2] <= r.y {
					seen = append(seen, v.redraw(c, r.y))
				}
			}
			found = append(found, seen[1:]...)
			for _, s := range seen {
				for x := s.Min.X; x < s.Max.X; x++ {
					done[x] = max(done[x], s.Max.Y)
				}
			}
		}
	}
	return found
}

// line returns row y, in buffer if its dots are not adjacent. In a loop without decisions, the cache misses of a column overlap.
func (v view) line(y int, buffer []byte) []byte {
	pix, step := v.pix[y*v.dy:], v.dx
	if step == 1 {
		return pix[:v.width]
	}
	for x := range buffer {
		buffer[x] = pix[x*step]
	}
	return buffer
}

// stripes returns the parts of a row in which many bars reach as far up as down, with two dots on either side.
func (v view) stripes(line []byte, y int, done []int) (found []row) {
	var first, begun, last, bars int // where the first bar and the latest one begin, and where that one ends
	end := func() {
		if bars >= minBars {
			found = append(found, row{max(0, v.outermost(first, y, -1, maxSpace)-2), min(v.width, v.outermost(last, y, 1, maxSpace)+3), y})
		}
		bars = 0
	}
	var dark, light byte = 0x40, 0xc0
	if v.label != nil { // fine bars and spaces are gray
		dark, light = 0x80, 0x80
	}
	inBar := false
	for x := 0; x < len(line); x++ {
		switch shade := line[x]; {
		case shade >= light:
			inBar = false
			for x+9 <= len(line) && ^binary.LittleEndian.Uint64(line[x+1:]) == 0 {
				x += 8
			}
		case shade >= dark:
		case inBar:
			last = x
		case y < done[x] || !v.upright(x, y):
			end()
			inBar = true
		default:
			if x-begun > 8*maxModule || bars == 0 {
				end()
				first = x
			}
			inBar = true
			begun = x
			last = x
			bars++
		}
	}
	end()
	return found
}

func (v view) upright(x, y int) bool {
	pix, step := v.pix[x*v.dx+(y-minHeight/2)*v.dy:], v.dy
	for i := range minHeight {
		if !alike(pix[i*step], pix[minHeight/2*step]) {
			return false
		}
	}
	return true
}

// alike allows for the noise of a JPEG.
func alike(a, b byte) bool { return max(a, b)-min(a, b) < 0x30 }

// extent returns the rows around r that look like it.
func (v view) extent(r row) image.Rectangle {
	same := func(y int) bool {
		if v.dx == 1 && 0 <= y && y < v.height && bytes.Equal(v.pix[y*v.dy:][r.left:r.right], v.pix[r.y*v.dy:][r.left:r.right]) {
			return true // as in all barcodes that are not scanned
		}
		return v.all(image.Rect(r.left, y, r.right, y+1), func(x int, shade byte) bool { return alike(shade, *v.at(x, r.y)) })
	}
	e := image.Rect(r.left, r.y, r.right, r.y+1)
	for same(e.Min.Y - 1) {
		e.Min.Y--
	}
	for same(e.Max.Y) {
		e.Max.Y++
	}
	return e
}

// all reports whether an area is inside the picture, and all its dots meet a condition.
func (v view) all(area image.Rectangle, meets func(x int, shade byte) bool) bool {
	if area.Min.X < 0 || area.Min.Y < 0 || area.Max.X > v.width || area.Max.Y > v.height {
		return false
	}
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			if !meets(x, *v.at(x, y)) {
				return false
			}
		}
	}
	return true
}

func white(_ int, shade byte) bool { return shade >= 0xe0 }
func black(_ int, shade byte) bool { return shade < 0x80 }
