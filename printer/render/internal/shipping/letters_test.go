package shipping

import (
	"image"
	"math/rand/v2"
	"slices"
	"testing"

	"printq/printer/render/internal/display"
)

// naiveMarks visits each pixel by itself.
func naiveMarks(page *image.Gray) (marks []image.Rectangle, ink image.Rectangle) {
	seen := map[image.Point]bool{}
	var fill func(p image.Point) image.Rectangle
	fill = func(p image.Point) (bounds image.Rectangle) {
		if !p.In(page.Rect) || seen[p] || page.GrayAt(p.X, p.Y).Y >= inkShade {
			return bounds
		}
		seen[p], bounds = true, image.Rect(p.X, p.Y, p.X+1, p.Y+1)
		for _, step := range []image.Point{{-1, 0}, {1, 0}, {0, -1}, {0, 1}} {
			bounds = bounds.Union(fill(p.Add(step)))
		}
		return bounds
	}
	for i := range page.Pix {
		mark := fill(image.Pt(i%page.Stride, i/page.Stride))
		if ink = ink.Union(mark); min(mark.Dx(), mark.Dy()) > 4 {
			marks = append(marks, mark)
		}
	}
	return marks, ink
}

func TestMarksAndInk(t *testing.T) {
	found := 0
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		page := image.NewGray(image.Rect(0, 0, 1+r.IntN(60), 1+r.IntN(40)))
		percent := []int{1, 10, 60, 80}[seed%4]
		for i := range page.Pix {
			page.Pix[i] = 0xff
			if r.IntN(100) < percent {
				page.Pix[i] = []byte{0, 0, 0, inkShade - 1, inkShade}[r.IntN(5)]
			}
		}
		marks, ink := naiveMarks(page)
		if got := Marks(page); !slices.Equal(got, marks) {
			t.Errorf("seed %d: the marks are %v, want %v", seed, got, marks)
		}
		if got := display.Darker(page, page.Rect, inkShade); got != ink {
			t.Errorf("seed %d: the ink is in %v, want %v", seed, got, ink)
		}
		found += len(marks)
	}
	if found < 300 {
		t.Errorf("the pages have only %d marks", found)
	}
}
