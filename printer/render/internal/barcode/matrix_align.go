package barcode

import (
	"encoding/binary"
	"image"
	"image/draw"
	"math"
	"math/bits"
	"slices"

	"printq/printer/render/internal/display"
)

const (
	matrixZoom = 6
	// maxMatrixModule is in dots. Wider modules scan although they are uneven.
	maxMatrixModule = 2.3
	// patchCell is the side of the cells, in dots, whose ink counts as connected. It bridges a light module of a fine code.
	patchCell = 3
	// maxMatrixProbes limits the time that is spent on bold text and pictures.
	maxMatrixProbes = 24
)

// AlignMatrices gives the fine two-dimensional codes on a label two dots for each module, and returns where they are.
func AlignMatrices(page *image.Gray, probe Probe, label *Label) (found []image.Rectangle) {
	v := view{page.Pix, page.Rect.Dx(), page.Rect.Dy(), 1, page.Stride, page.Rect.Intersect(label.Visible), label}
	probes, patches := 0, v.patches()
	slices.SortStableFunc(patches, func(a, b image.Rectangle) int { return min(b.Dx(), b.Dy()) - min(a.Dx(), a.Dy()) }) // codes before letters
	for _, patch := range slices.Concat(patches, rowsOf(patches), transposeAll(rowsOf(transposeAll(patches)))) {
		if slices.ContainsFunc(found, patch.Overlaps) || label.isWriting(patch) || !v.mayBeMatrix(patch) {
			continue
		}
		if probes++; probes > maxMatrixProbes {
			break
		}
		area := patch.Inset(-1).Intersect(page.Rect)
		picture := probe(area, image.Pt(matrixZoom, matrixZoom))
		if picture == nil {
			break
		}
		m, ok := readMatrix(picture, display.Darker(picture, picture.Rect, 0x80))
		if m.width, m.height = m.width/matrixZoom, m.height/matrixZoom; ok && min(m.width, m.height) < maxMatrixModule {
			found = append(found, v.redrawMatrix(page, m, patch))
		}
	}
	return found
}

// isWriting reports whether an area of the extended page is filled by letters. Skipping such areas in the search for codes saves
// about 40% of the CPU time for a PDF of 200 labels.
func (l *Label) isWriting(area image.Rectangle) bool {
	var filled image.Rectangle
	area = area.Sub(l.Origin)
	for _, letter := range l.Letters {
		if letter.In(area) {
			filled = filled.Union(letter)
		}
	}
	return filled == area
}

// A cell has a bit for each of its columns and rows that has ink.
type cell struct{ columns, rows uint8 }

func (c cell) ink() image.Rectangle {
	return image.Rect(bits.TrailingZeros8(c.columns), bits.TrailingZeros8(c.rows), bits.Len8(c.columns), bits.Len8(c.rows))
}

// patches returns the bounds of the areas of ink that the visible part of the page has.
func (v view) patches() (patches []image.Rectangle) {
	columns := v.width/patchCell + 3 // with a blank cell all around
	cells := make([]cell, columns*(v.height/patchCell+3))
	for y := v.visible.Min.Y; y < v.visible.Max.Y; y++ {
		for x, line := v.visible.Min.X, v.pix[y*v.dy:][:v.visible.Max.X]; x < len(line); x++ {
			if x+8 <= len(line) && binary.LittleEndian.Uint64(line[x:]) == math.MaxUint64 { // most of a label is white
				x += 7
			} else if line[x] < 0xc0 {
				c := &cells[(y/patchCell+1)*columns+x/patchCell+1]
				c.columns |= 1 << (x % patchCell)
				c.rows |= 1 << (y % patchCell)
			}
		}
	}
	var todo []int
	for first, c := range cells {
		if c.rows == 0 {
			continue
		}
		var patch image.Rectangle
		for todo = append(todo, first); len(todo) > 0; {
			i := todo[len(todo)-1]
			if todo = todo[:len(todo)-1]; cells[i].rows != 0 {
				corner := image.Pt(i%columns-1, i/columns-1).Mul(patchCell)
				patch, cells[i] = patch.Union(cells[i].ink().Add(corner)), cell{}
				todo = append(todo, i-columns-1, i-columns, i-columns+1, i-1, i+1, i+columns-1, i+columns, i+columns+1)
			}
		}
		patches = append(patches, patch)
	}
	return patches
}

// rowsOf joins the patches that are equally high and close beside each other. The spaces of a low PDF417 can run through all its rows.
func rowsOf(patches []image.Rectangle) (rows []image.Rectangle) {
	const widestSpace = 6 * fineDots
	patches = slices.DeleteFunc(slices.Clone(patches), func(p image.Rectangle) bool { return p.Dy() < minModules })
	slices.SortFunc(patches, func(a, b image.Rectangle) int { return a.Min.X - b.Min.X })
	for i, first := range patches {
		row := first
		for j := i + 1; !first.Empty() && j < len(patches) && patches[j].Min.X <= row.Max.X+widestSpace; j++ {
			if next := patches[j]; !next.Empty() && next.Union(first).Dy() <= min(next.Dy(), first.Dy())+2 {
				row, patches[j].Max = row.Union(next), next.Min
			}
		}
		if row != first {
			rows = append(rows, row)
		}
	}
	return rows
}

func transposeAll(areas []image.Rectangle) (all []image.Rectangle) {
	for _, area := range areas {
		all = append(all, transpose(area))
	}
	return all
}

// mayBeMatrix reports whether about half of a patch is dark, and it has as many edges as a fine code in both directions.
func (v view) mayBeMatrix(patch image.Rectangle) bool {
	const maxSide = maxModules * maxMatrixModule
	if min(patch.Dx(), patch.Dy()) < minModules || max(patch.Dx(), patch.Dy()) > maxSide {
		return false
	}
	var ink, across, down int
	for y := patch.Min.Y + 1; y < patch.Max.Y; y++ {
		line, previous := v.pix[y*v.dy:][patch.Min.X:patch.Max.X], v.pix[(y-1)*v.dy:][patch.Min.X:patch.Max.X]
		for x := 1; x < len(line); x++ {
			shade, left, above := int(line[x]), int(line[x-1]), int(previous[x])
			ink += 0xff - shade
			across += max(shade-left, left-shade)
			down += max(shade-above, above-shade)
		}
	}
	percent := func(sum int) int { return 100 * sum / 0xff / ((patch.Dx() - 1) * (patch.Dy() - 1)) }
	return 40 <= percent(ink) && percent(ink) <= 80 && percent(max(across, down)) >= 15 && percent(min(across, down)) >= 3
}

// redrawMatrix replaces a code if there is room, and returns the area that it has or had. A module that is too fine is reported.
func (v view) redrawMatrix(page *image.Gray, m matrix, patch image.Rectangle) image.Rectangle {
	module := min(m.width, m.height)
	dots := image.Pt(int(math.Round(fineDots*m.width/module)), int(math.Round(fineDots*m.height/module)))
	size := image.Pt(dots.X*len(m.rows[0]), dots.Y*len(m.rows))
	old := patch.Inset(-1).Intersect(page.Rect)
	v.label.note(module)
	area, ok := v.roomFor(size, old, fineDots*m.quietZone())
	if !ok {
		v.label.TooFine = v.label.TooFine || module < minUneven
		return patch
	}
	draw.Draw(page, old, image.White, image.Point{}, draw.Src)
	for y := range size.Y {
		for x := range size.X {
			*v.at(area.Min.X+x, area.Min.Y+y) = (m.rows[y/dots.Y][x/dots.X] - '0') - 1 // 1 becomes black, and 0 white
		}
	}
	return area
}

// roomFor returns the area of the given size that is nearest to the old one. A code that grows needs a white quiet zone around it.
func (v view) roomFor(size image.Point, old image.Rectangle, quiet int) (image.Rectangle, bool) {
	centered := image.Rectangle{Max: size}.Add(old.Min.Add(old.Max).Sub(size).Div(2))
	if centered.In(old) {
		return centered, true
	}
	isFree := func(area image.Rectangle) bool {
		above := image.Rect(area.Min.X, area.Min.Y, area.Max.X, old.Min.Y)
		below := image.Rect(area.Min.X, old.Max.Y, area.Max.X, area.Max.Y)
		left := image.Rect(area.Min.X, area.Min.Y, old.Min.X, area.Max.Y)
		right := image.Rect(old.Max.X, area.Min.Y, area.Max.X, area.Max.Y)
		isWhite := func(side image.Rectangle) bool { return v.all(side.Intersect(area), white) }
		return area.In(v.visible) && isWhite(above) && isWhite(below) && isWhite(left) && isWhite(right)
	}
	away := size.Sub(old.Size()).Div(2).Add(image.Pt(quiet, quiet)) // from a neighbor that touches the old area
	for _, step := range []image.Point{{}, {1, 0}, {-1, 0}, {0, 1}, {0, -1}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}} {
		if area := centered.Add(image.Pt(step.X*away.X, step.Y*away.Y)); isFree(area.Inset(-quiet)) {
			return area, true
		}
	}
	return image.Rectangle{}, false
}
