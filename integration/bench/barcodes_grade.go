//go:build unix

package main

import (
	"image"
	"image/color"
	"math"
	"slices"
)

// lineOf returns the gray values from a point to the edge of the picture.
func lineOf(p image.Image, from, step image.Point) (line []byte) {
	for at := from; at.In(p.Bounds()); at = at.Add(step) {
		line = append(line, color.GrayModel.Convert(p.At(at.X, at.Y)).(color.Gray).Y)
	}
	return line
}

// runs returns the widths of the spaces and bars in a line. The first one is a space, which may have no width.
func runs(line []byte) []int {
	widths := []int{0}
	for _, gray := range line {
		inBar := len(widths)%2 == 0
		if (gray < 0x80) != inBar {
			widths = append(widths, 0)
		}
		widths[len(widths)-1]++
	}
	return widths
}

// characterDecodability returns the share of its tolerance that a character of Code 128 has left (ISO/IEC 15417). The arguments
// are the widths of its three bars and three spaces, in dots and in modules. At 0 or less, the character is misread.
func characterDecodability(dots, modules []int) float64 {
	module := float64(dots[0]+dots[1]+dots[2]+dots[3]+dots[4]+dots[5]) / 11
	// The bars together may be wrong by 1.75 modules.
	bars := float64(dots[0]+dots[2]+dots[4]) / module
	v := 1 - math.Abs(bars-float64(modules[0]+modules[2]+modules[4]))/1.75
	// The distance from an edge to the next edge of the same kind may be wrong by half a module.
	for i := range 4 {
		distance := float64(dots[i]+dots[i+1]) / module
		v = min(v, 1-math.Abs(distance-float64(modules[i]+modules[i+1]))/0.5)
	}
	return v
}

// scanDecodability returns the decodability of a symbol's worst character, or 0 if a character is misread.
// The stop character has a fourth bar, so it is also measured from its end.
func scanDecodability(dots, modules []int) float64 {
	v := 1.0
	for i := 0; i+6 < len(modules); i += 6 {
		if v = min(v, characterDecodability(dots[i:], modules[i:])); v <= 0 {
			return 0
		}
	}
	return max(0, min(v, characterDecodability(reversed(dots), reversed(modules))))
}

func reversed(widths []int) []int {
	widths = slices.Clone(widths)
	slices.Reverse(widths)
	return widths
}

// scans returns the runs of each row of a picture, and those of each column.
func scans(p *image.Gray) (rows, columns [][]int) {
	for y := range p.Rect.Dy() {
		rows = append(rows, runs(p.Pix[y*p.Stride:][:p.Rect.Dx()]))
	}
	column := make([]byte, p.Rect.Dy())
	for x := range p.Rect.Dx() {
		for y := range column {
			column[y] = p.Pix[y*p.Stride+x]
		}
		columns = append(columns, runs(column))
	}
	return rows, columns
}

// decodability looks for a Code 128 in parallel lines, in both directions. It returns the mean of ten scans across the middle 80 %
// of the bars' height (ISO/IEC 15416), or 0 if no line has the symbol.
func decodability(lines [][]int, modules []int) float64 {
	var values []float64 // from the first line with the symbol
	height := 0
	for _, line := range lines {
		v := 0.0
		for i := 1; i+len(modules) <= len(line); i += 2 {
			dots := line[i:][:len(modules)]
			v = max(v, scanDecodability(dots, modules), scanDecodability(reversed(dots), modules))
		}
		if v > 0 || height > 0 {
			values = append(values, v)
		}
		if v > 0 {
			height = len(values)
		}
	}
	if height == 0 {
		return 0
	}
	sum := 0.0
	for scan := range 10 {
		sum += values[height*(9+8*scan)/90]
	}
	return sum / 10
}

// grade returns the letter for a decodability (ISO/IEC 15416).
func grade(decodability float64) string {
	for i, least := range []float64{0.62, 0.50, 0.37, 0.25} {
		if decodability >= least {
			return "ABCD"[i : i+1]
		}
	}
	return "F"
}

// hasQuietZones reports whether most lines with a Code 128 have ten modules of white on both of its sides (ISO/IEC 15417).
func hasQuietZones(lines [][]int, modules []int) bool {
	sum := func(widths []int) (n int) {
		for _, w := range widths {
			n += w
		}
		return n
	}
	var quiet share
	for _, line := range lines {
		for i := 1; i+len(modules) < len(line); i += 2 {
			dots := line[i:][:len(modules)]
			if max(scanDecodability(dots, modules), scanDecodability(reversed(dots), modules)) > 0 {
				quiet.add((min(line[i-1], line[i+len(modules)])+1)*sum(modules) >= 10*sum(dots)) // an edge is rounded to a dot
			}
		}
	}
	return 2*quiet.good > quiet.all
}
