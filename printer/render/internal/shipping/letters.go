package shipping

import (
	"image"
	"slices"

	"printq/printer/render/internal/display"
)

// minLetters is how many marks an area must have for their size to say something about its text.
const minLetters = 10

// Marks returns the bounds of the connected areas of ink on a page. Most of them are letters.
func Marks(page *image.Gray) (marks []image.Rectangle) {
	const speckSize = 4 // pixels
	rest := &image.Gray{Pix: slices.Clone(page.Pix), Stride: page.Stride, Rect: page.Rect}
	for i := display.NextDarker(rest.Pix, 0, inkShade); i < len(rest.Pix); i = display.NextDarker(rest.Pix, i, inkShade) {
		mark := erase(rest, image.Pt(i%rest.Stride, i/rest.Stride))
		if min(mark.Dx(), mark.Dy()) > speckSize { // dots and dashes say nothing about the letters
			marks = append(marks, mark)
		}
	}
	return marks
}

// erase whitens the connected area of ink around a pixel, a run of pixels at a time, and returns its bounds.
func erase(page *image.Gray, first image.Point) (bounds image.Rectangle) {
	lineAt := func(y int) []byte { return page.Pix[y*page.Stride:][:page.Stride] }
	for todo := []image.Point{first}; len(todo) > 0; {
		p := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		line, left, right := lineAt(p.Y), p.X, p.X
		for ; right < len(line) && line[right] < inkShade; right++ {
			line[right] = 0xff
		}
		for ; right > p.X && left > 0 && line[left-1] < inkShade; left-- {
			line[left-1] = 0xff
		}
		bounds = bounds.Union(image.Rect(left, p.Y, right, p.Y+1))
		for _, y := range [...]int{p.Y - 1, p.Y + 1} {
			if y < 0 || y == page.Rect.Dy() {
				continue
			}
			for x, next := left, lineAt(y); x < right; x++ {
				if next[x] < inkShade && (x == left || next[x-1] >= inkShade) {
					todo = append(todo, image.Pt(x, y))
				}
			}
		}
	}
	return bounds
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
