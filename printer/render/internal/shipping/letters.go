package shipping

import (
	"image"
	"slices"
)

// minLetters is how many marks an area must have for their size to say something about its text.
const minLetters = 10

// Marks returns the bounds of the connected areas of ink on a page. Most of them are letters.
func Marks(page *image.Gray) (marks []image.Rectangle) {
	const speckSize = 4 // pixels
	seen := make([]bool, len(page.Pix))
	isNew := func(p image.Point) bool {
		return p.In(page.Rect) && page.Pix[p.Y*page.Stride+p.X] < inkShade && !seen[p.Y*page.Stride+p.X]
	}
	var todo []image.Point
	for i, shade := range page.Pix {
		if shade >= inkShade || seen[i] {
			continue
		}
		var mark image.Rectangle
		seen[i] = true
		for todo = append(todo, image.Pt(i%page.Stride, i/page.Stride)); len(todo) > 0; {
			p := todo[len(todo)-1]
			todo = todo[:len(todo)-1]
			mark = mark.Union(image.Rect(p.X, p.Y, p.X+1, p.Y+1))
			for _, step := range [...]image.Point{{-1, 0}, {1, 0}, {0, -1}, {0, 1}} {
				if next := p.Add(step); isNew(next) {
					seen[next.Y*page.Stride+next.X] = true
					todo = append(todo, next)
				}
			}
		}
		if min(mark.Dx(), mark.Dy()) > speckSize { // dots and dashes say nothing about the letters
			marks = append(marks, mark)
		}
	}
	return marks
}

// LetterSize returns the longer side of the typical one of those marks that meet a condition, in pixels. It is 0 if there are too few.
func LetterSize(marks []image.Rectangle, meets func(image.Rectangle) bool) int {
	var sizes []int
	for _, m := range marks {
		if meets(m) {
			sizes = append(sizes, max(m.Dx(), m.Dy()))
		}
	}
	if len(sizes) < minLetters {
		return 0
	}
	slices.Sort(sizes)
	return sizes[len(sizes)/2]
}
