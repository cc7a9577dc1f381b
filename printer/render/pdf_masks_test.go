package render_test

import (
	"fmt"
	"image"
	"strings"
	"testing"

	"printq/printer/render/rendertest"
)

// Chromium clips each gap in an underline with a page-sized path. Such a page must be rendered in bands, which keeps the masks small.
func TestManyClippingMasks(t *testing.T) {
	gap := func(x, y int) string { return fmt.Sprintf("0 0 200 100 re %d %d 4 4 re W* n ", x, y-1) }
	var underlines, pieces, shared string
	for y := 10; y < 100; y += 10 {
		underlines += fmt.Sprintf("q %s%s6 %d 180 1.2 re f Q ", gap(30, y), gap(90, y), y)
		pieces += fmt.Sprintf("6 %d 24 1.2 re 34 %[1]d 56 1.2 re 94 %[1]d 92 1.2 re f ", y)
	}
	shared = gap(30, 10) + strings.Repeat("6 10 180 1.2 re f ", 50)
	s := newStamper(t)
	if _, err := s.Open(rendertest.PDF(underlines, pieces, shared)); err != nil {
		t.Fatal(err)
	}
	for i, many := range []bool{true, false, false} {
		if n, err := s.Bands(i + 1); err != nil || n > 10 != many {
			t.Errorf("page %d has %d bands (%v)", i+1, n, err)
		}
	}
	var pictures [2]*image.Gray
	for i := range pictures {
		p, err := s.Draw(i+1, true, false)
		if err != nil {
			t.Fatal(err)
		}
		pictures[i] = p.(*image.Gray)
	}
	for _, x := range []int{20, 32, 60, 92, 150, 190} { // in points
		for y := range pictures[0].Rect.Dy() {
			dark := func(p *image.Gray, y int) bool { return p.GrayAt(x*600/72, min(max(y, 0), p.Rect.Dy()-1)).Y < 0x80 }
			if got := dark(pictures[0], y); got != dark(pictures[1], y-1) && got != dark(pictures[1], y+1) {
				t.Fatalf("at %d points from the left, line %d is dark: %t", x, y, got)
			}
		}
	}
}
