package shipping

import (
	"image"
	"iter"
	"slices"

	"printq/printer/render/internal/display"
)

const (
	// cellSize is the side of a cell in millimeters.
	cellSize = 2
	// maxSide is the side of a cell in pixels at 203 dpi. A finer picture gets smaller cells.
	maxSide = 16
	// Shades below inkShade are ink; the paper of a scan is lighter. Shades below barShade can be a part of a barcode.
	inkShade, barShade = 0xc8, 0x90
	// speck is the number of pixels of ink that an empty cell of a scan may have.
	speck = 3
)

// A cell counts the pixels of a small square: those with ink, the dark ones, and those that differ from their left or upper neighbor.
type cell struct {
	ink, dark, edgesX, edgesY int
	rows, columns             [maxSide]uint8 // the dark pixels in each
	code                      bool           // the cell looks like a part of a barcode
	sure                      bool           // it does not also look like text
}

// A grid divides a page into cells. Its rectangles are in cells.
type grid struct {
	image.Rectangle
	cells []cell
	side  int // of a cell, in pixels
}

func (g grid) at(p image.Point) *cell { return &g.cells[p.Y*g.Max.X+p.X] }

// points yields the cells of a rectangle that are on the page.
func (g grid) points(r image.Rectangle) iter.Seq[image.Point] {
	r = r.Intersect(g.Rectangle)
	return func(yield func(image.Point) bool) {
		for i := range r.Dx() * r.Dy() {
			if !yield(r.Min.Add(image.Pt(i%r.Dx(), i/r.Dx()))) {
				return
			}
		}
	}
}

func newGrid(page *image.Gray, side int) grid {
	size := page.Rect.Size().Add(image.Pt(side-1, side-1)).Div(side)
	g := grid{image.Rectangle{Max: size}, make([]cell, size.X*size.Y), side}
	for y := range page.Rect.Dy() {
		line, above := page.Pix[y*page.Stride:][:page.Rect.Dx()], page.Pix[max(0, y-1)*page.Stride:]
		for x := display.NextDarker(line, 0, inkShade); x < len(line); x = display.NextDarker(line, x+1, inkShade) {
			c := g.at(image.Pt(x/side, y/side))
			c.ink++
			if line[x] >= barShade {
				continue
			}
			c.dark++
			c.rows[y%side]++
			c.columns[x%side]++
			if line[max(0, x-1)] >= barShade {
				c.edgesX++
			}
			if above[x] >= barShade {
				c.edgesY++
			}
		}
	}
	for _, window := range []image.Point{{5, 2}, {2, 5}, {4, 4}, {6, 6}, {8, 8}, {14, 14}} {
		for p := range g.points(image.Rectangle{Max: size.Sub(window).Add(image.Pt(1, 1))}) {
			if r := (image.Rectangle{p, p.Add(window)}); g.at(p).dark > 0 && g.isCode(r) {
				sure := !g.isText(r)
				for p := range g.points(r) {
					g.at(p).code = true
					g.at(p).sure = g.at(p).sure || sure
				}
			}
		}
	}
	return g
}

// isCode reports whether a window looks like a part of a barcode. About half of every barcode is dark, which is more than in text.
// An oblong window must be crossed by parallel bars, and a square one must have many edges in both directions.
// Few of its dark pixels may be in solid cells, or a dark picture and its caption would pass for a code.
func (g grid) isCode(window image.Rectangle) bool {
	var dark, solid, edgesX, edgesY int
	for p := range g.points(window) {
		c := g.at(p)
		dark += c.dark
		if c.dark == g.side*g.side {
			solid += c.dark
		}
		edgesX += c.edgesX
		edgesY += c.edgesY
	}
	width, height := window.Dx()*g.side, window.Dy()*g.side
	inRow, inColumn := float64(edgesX)/float64(height), float64(edgesY)/float64(width) // dark runs
	switch percent := 100 * dark / (width * height); {
	case percent < 36 || percent > 70:
		return false
	case width > height:
		return inRow >= 4 && edgesX >= 8*edgesY
	case width < height:
		return inColumn >= 4 && edgesY >= 8*edgesX
	}
	return min(inRow, inColumn) >= 2 && inRow+inColumn >= 6 && 3*solid <= dark
}

// isText reports whether a blank row or column divides a window near its middle, as it divides two lines of bold text.
// A blank line along bars does not count, because linear barcodes and PDF417 have such lines.
func (g grid) isText(window image.Rectangle) bool {
	var edgesX, edgesY int
	for p := range g.points(window) {
		edgesX += g.at(p).edgesX
		edgesY += g.at(p).edgesY
	}
	rows, columns := g.profiles(window)
	return hasGap(rows) && 2*edgesY < 3*edgesX || hasGap(columns) && 2*edgesX < 3*edgesY
}

// profiles returns the number of dark pixels in each row and in each column of a window's pixels.
func (g grid) profiles(window image.Rectangle) (rows, columns []int) {
	rows, columns = make([]int, window.Dy()*g.side), make([]int, window.Dx()*g.side)
	for p := range g.points(window) {
		c, at := g.at(p), p.Sub(window.Min).Mul(g.side)
		for i := range g.side {
			rows[at.Y+i] += int(c.rows[i])
			columns[at.X+i] += int(c.columns[i])
		}
	}
	return rows, columns
}

// hasGap reports whether the middle half of some lines has a line without dark pixels, with ink on both sides.
func hasGap(dark []int) bool {
	for i := len(dark) / 4; i < len(dark)*3/4; i++ {
		if dark[i] == 0 && slices.Max(dark[:i]) > 0 && slices.Max(dark[i:]) > 0 {
			return true
		}
	}
	return false
}

// A block is a set of cells with ink that touch each other, such as a paragraph, a barcode or a frame.
type block struct {
	image.Rectangle
	codes int // the number of its cells that belong to barcodes
}

// blocks returns the blocks of the page, except a border around the whole page.
func (g grid) blocks() (blocks []block) {
	seen := make(map[image.Point]bool)
	for first := range g.points(g.Rectangle) {
		var b block
		for todo := []image.Point{first}; len(todo) > 0; todo = todo[1:] {
			p := todo[0]
			if g.at(p).ink <= speck || seen[p] {
				continue
			}
			seen[p] = true
			square := image.Rectangle{p, p.Add(image.Pt(1, 1))}
			b.Rectangle = b.Union(square)
			if g.at(p).code {
				b.codes++
			}
			todo = slices.AppendSeq(todo, g.points(square.Inset(-1)))
		}
		isBorder := b.codes == 0 && b.Dx() > g.Dx()*5/6 && b.Dy() > g.Dy()*5/6
		if !b.Empty() && !isBorder {
			blocks = append(blocks, b)
		}
	}
	return blocks
}
