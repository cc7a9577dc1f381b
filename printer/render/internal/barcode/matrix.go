package barcode

import (
	"image"
	"math"
	"slices"
	"strings"
)

// A matrix is a measured two-dimensional code.
type matrix struct {
	rows []string // with a 1 for each dark module, and a 0 for each light one
	// width and height are those of a module, in the pixels of the picture in which it was measured.
	width, height float64
}

const (
	minModules = 8   // on a side
	maxModules = 600 // the widest PDF417 has fewer
)

// readMatrix returns the code that fills an area of a picture, if there is one.
func readMatrix(picture *image.Gray, area image.Rectangle) (m matrix, ok bool) {
	pixels := func(y int) []byte { return picture.Pix[(area.Min.Y+y)*picture.Stride+area.Min.X:][:area.Dx()] }
	across, down := make([]int, area.Dx()), make([]int, area.Dy()) // the edges before each column and row
	for y := range area.Dy() {
		line, above := pixels(y), pixels(max(0, y-1))
		for x, shade := range line { // a pixel is dark if its highest bit is 0
			across[x] += int(shade^line[max(0, x-1)]) >> 7
			down[y] += int(shade^above[x]) >> 7
		}
	}
	columns, rows := countModules(across), countModules(down)
	if max(columns, rows) < minModules || min(columns, rows) == 0 {
		return m, false
	}
	m.width, m.height = float64(area.Dx())/float64(columns), float64(area.Dy())/float64(rows)
	for y := range rows {
		line, middle := make([]byte, columns), pixels(int((float64(y)+0.5)*m.height))
		for x := range line {
			line[x] = '1' - middle[int((float64(x)+0.5)*m.width)]>>7
		}
		m.rows = append(m.rows, string(line))
	}
	return m, m.quietZone() > 0
}

// countModules returns the least number of modules on whose borders nearly all edges lie, or 0.
func countModules(edges []int) int {
	const tolerance = 0.25 // of a module
	const nearlyAll = 0.85 // the round corners in an image are off the grid; a wrong number of modules explains up to three quarters
	all := 0
	for _, count := range edges {
		all += count
	}
	needed, reach := int(math.Ceil(nearlyAll*float64(all))), int(tolerance*float64(len(edges)))
	for n := 3; n <= min(maxModules, len(edges)) && all > 0; n++ {
		near := all
		for at := 0; at < len(edges) && near >= needed; at++ {
			if place := at * n % len(edges); min(place, len(edges)-place) > reach { // a module has len(edges) places
				near -= edges[at]
			}
		}
		if near >= needed {
			return n
		}
	}
	return 0
}

// turned returns the matrix after a quarter turn.
func (m matrix) turned() matrix {
	t := matrix{width: m.height, height: m.width}
	for x := range len(m.rows[0]) {
		line := make([]byte, len(m.rows))
		for y, row := range m.rows {
			line[len(line)-1-y] = row[x]
		}
		t.rows = append(t.rows, string(line))
	}
	return t
}

// quietZone returns the modules of white that the code needs around it, or 0 if it has no known finder pattern.
func (m matrix) quietZone() int {
	for range 4 {
		top, bottom, middle := m.rows[0], m.rows[len(m.rows)-1], m.rows[len(m.rows)/2]
		begin := func(prefix string) bool {
			return !slices.ContainsFunc(m.rows, func(row string) bool { return !strings.HasPrefix(row, prefix) })
		}
		switch {
		case len(m.rows) > 7 && strings.HasPrefix(top, "11111110") && strings.HasPrefix(m.rows[3], "10111010"): // QR Code
			return 4
		case begin("11111111010101000"): // PDF417
			return 2
		case begin("1") && !strings.Contains(bottom, "0") && top == strings.Repeat("10", len(top)/2): // Data Matrix
			return 1
		case len(middle) == len(m.rows) && len(middle) >= 15 && middle[len(middle)/2-4:][:9] == "101010101": // Aztec
			return 1
		}
		m = m.turned()
	}
	return 0
}

// Quiet returns the area that a picture needs if its ink is one barcode, with the quiet zones. Otherwise the result is empty.
func Quiet(picture *image.Gray, ink image.Rectangle) image.Rectangle {
	if ink.Empty() {
		return image.Rectangle{}
	}
	if m, ok := readMatrix(picture, ink); ok {
		return ink.Inset(-int(math.Ceil(float64(m.quietZone()) * min(m.width, m.height))))
	}
	upright := view{pix: picture.Pix, dx: 1, dy: picture.Stride}
	sideways := view{pix: picture.Pix, dx: picture.Stride, dy: 1}
	return upright.quietAround(ink).Union(transpose(sideways.quietAround(transpose(ink))))
}

// quietAround is Quiet for upright bars. They may have a line of text above or below them.
func (v view) quietAround(ink image.Rectangle) image.Rectangle {
	var edges []float64
	for x, y := ink.Min.X, ink.Min.Y+ink.Dy()*2/5; x <= ink.Max.X; x++ {
		if inBar := len(edges)%2 == 1; inBar != (x < ink.Max.X && black(x, *v.at(x, y))) {
			edges = append(edges, float64(x))
		}
	}
	if len(edges) < 2*minBars {
		return image.Rectangle{}
	}
	module := narrow(edges)
	for i := range edges {
		edges[i] /= module
	}
	c, ok := measure(edges, maxAddOn)
	if !ok {
		return image.Rectangle{}
	}
	quiet := maxQuiet * c.module()
	return image.Rect(int((c.left-quiet)*module), ink.Min.Y, int((c.right+quiet)*module)+1, ink.Max.Y)
}
