package shipping

import (
	"image"
	"iter"
	"slices"
)

// sheetAround returns the labels of a sheet that contains a block with a barcode, if there are several. It skips the areas that have
// been tried.
func (l layout) sheetAround(page *image.Gray, code block, tried map[image.Rectangle]bool) (image.Rectangle, []Label) {
	inked := slices.Concat(l.contents, l.rules)
	frames := enclose(code.Rectangle, inked) // those that nearly touch are one block
	for _, area := range []image.Rectangle{inkWithin(l.between(frames, l.cuts), inked), frames} {
		if tried[area] || isUsual(area) {
			continue
		}
		tried[area] = true
		if labels := l.smallTiles(page, l.pixels(area)); len(labels) > 1 && areAlike(page, labels) {
			return area, labels
		}
		if labels := l.tiles(page, l.pixels(area)); len(labels) > 1 {
			return area, labels
		}
	}
	return image.Rectangle{}, nil
}

// tiles halves an area of pixels along blank lines, until each part is a label of the usual size. It returns nil if that is not possible.
func (l layout) tiles(page *image.Gray, area image.Rectangle) []Label {
	ink := inkIn(page, area)
	switch cells := l.cellsOf(ink); {
	case !l.hasCode(cells), isUsual(cells) && !l.isLabel(cells):
		return nil
	case isUsual(cells):
		return []Label{l.tile(page, ink)}
	}
	upper, lower, left, right := l.divide(ink, gutter)
	for _, halves := range [][2]image.Rectangle{{upper, lower}, {left, right}} {
		if first := l.tiles(page, halves[0]); first != nil {
			if second := l.tiles(page, halves[1]); second != nil {
				return append(first, second...)
			}
		}
	}
	return nil
}

// smallTiles is like tiles for labels that are at most as long as a usual one is wide. It divides the longer side at its widest gap.
func (l layout) smallTiles(page *image.Gray, area image.Rectangle) []Label {
	ink := inkIn(page, area)
	cells := l.cellsOf(ink)
	switch width, length := min(cells.Dx(), cells.Dy()), max(cells.Dx(), cells.Dy()); {
	case width < leastWidth/2, length < leastWidth, !l.hasCode(cells):
		return nil
	case length <= usualWidth:
		const quiet = 6 / cellSize // ten modules of a freight barcode; a small label is enlarged to the edges of the paper
		label := l.tile(page, ink)
		label.Quiet = ink.Inset(-quiet * l.side)
		return []Label{label}
	}
	a, b, left, right := l.divide(ink, widestGap)
	if ink.Dx() > ink.Dy() {
		a, b = left, right
	}
	if first := l.smallTiles(page, a); first != nil {
		if second := l.smallTiles(page, b); second != nil {
			return append(first, second...)
		}
	}
	return nil
}

// tile describes one label of a sheet.
func (l layout) tile(page *image.Gray, ink image.Rectangle) Label {
	label := l.label(page, l.cellsOf(ink), l.all)
	label.Ink, label.Clear = ink, ink.Inset(-1)
	return label
}

// areAlike reports whether labels have their lines in the same places. That tells small labels from the parts of a form.
func areAlike(page *image.Gray, labels []Label) bool {
	first := labels[0].Ink
	isBlank := func(ink image.Rectangle, y int) bool {
		return inkIn(page, image.Rect(ink.Min.X, ink.Min.Y+y, ink.Max.X, ink.Min.Y+y+1)).Empty()
	}
	return !slices.ContainsFunc(labels, func(l Label) bool {
		different := max(l.Ink.Dy()-first.Dy(), first.Dy()-l.Ink.Dy())
		for y := range min(first.Dy(), l.Ink.Dy()) {
			if isBlank(first, y) != isBlank(l.Ink, y) {
				different++
			}
		}
		return different > first.Dy()/10
	})
}

// divide cuts some ink in both directions. choose gets the number of dark pixels in each line, and returns where to cut.
func (l layout) divide(ink image.Rectangle, choose func(dark []int) int) (upper, lower, left, right image.Rectangle) {
	cells := l.cellsOf(ink)
	rows, columns := l.profiles(cells)
	offset := ink.Min.Sub(l.pixels(cells).Min)
	upper, lower, left, right = ink, ink, ink, ink
	upper.Max.Y = ink.Min.Y + choose(rows[offset.Y:][:ink.Dy()])
	left.Max.X = ink.Min.X + choose(columns[offset.X:][:ink.Dx()])
	lower.Min.Y, right.Min.X = upper.Max.Y, left.Max.X
	return upper, lower, left, right
}

// gutter returns the middle of the gap that divides some lines most evenly, or 0 if the parts would differ by more than a fifth.
func gutter(dark []int) (at int) {
	best := len(dark) / 10
	for from, to := range gaps(dark) {
		if before, after := from, len(dark)-to; max(before-after, after-before) < best {
			at, best = (from+to)/2, max(before-after, after-before)
		}
	}
	return at
}

// widestGap returns the middle of the widest gap, or 0.
func widestGap(dark []int) (at int) {
	widest := 0
	for from, to := range gaps(dark) {
		if to-from > widest {
			at, widest = (from+to)/2, to-from
		}
	}
	return at
}

// gaps yields where each run of blank lines between ink begins and ends.
func gaps(dark []int) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		from := 0
		for i, n := range dark {
			if n == 0 {
				continue
			}
			if 0 < from && from < i && !yield(from, i) {
				return
			}
			from = i + 1
		}
	}
}
