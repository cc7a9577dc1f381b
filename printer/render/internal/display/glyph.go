package display

import "image"

// NewGlyph returns the dots that a shape covers at least by half, and the middle of strokes that are too thin for that. The bounds
// of cover are from the glyph's origin. The result is nil if no dot is left.
func NewGlyph(cover *image.Alpha) *Glyph {
	var g Glyph
	for y := cover.Rect.Min.Y; y < cover.Rect.Max.Y; y++ {
		left, right := cover.Rect.Min.X, cover.Rect.Max.X
		for left < right && !inked(cover, left, y) {
			left++
		}
		for left < right && !inked(cover, right-1, y) {
			right--
		}
		g.Box = g.Box.Union(image.Rect(left, y, right, y+1))
	}
	if g.Box.Empty() {
		return nil
	}
	length := (g.Box.Dx() + 7) / 8
	g.Bits = make([]byte, length*g.Box.Dy())
	for y := range g.Box.Dy() {
		for x, c := range cover.Pix[cover.PixOffset(g.Box.Min.X, g.Box.Min.Y+y):][:g.Box.Dx()] {
			if c == 0xff || c != 0 && inked(cover, g.Box.Min.X+x, g.Box.Min.Y+y) { // few dots are on an edge
				g.Bits[y*length+x/8] |= 0x80 >> (x % 8)
			}
		}
	}
	return &g
}

func inked(cover *image.Alpha, x, y int) bool {
	const faint, half = 0x10, 0x80
	c := cover.Pix[cover.PixOffset(x, y)]
	if c < faint || c >= half {
		return c >= half
	}
	left := cover.AlphaAt(x-1, y).A
	right := cover.AlphaAt(x+1, y).A
	up := cover.AlphaAt(x, y-1).A
	down := cover.AlphaAt(x, y+1).A
	edge := func(a, b byte) bool { return min(a, b) < faint && max(a, b) >= half } // of a thick stroke
	return c >= left && c > right && !edge(up, down) || c >= up && c > down && !edge(left, right)
}
