package encode

import (
	"encoding/binary"
	"image"
	"math/bits"
	"slices"
)

// A patch is a part of a page that a printer gets as one image.
type patch struct {
	image.Rectangle      // in dots
	step            int  // as in a tile; 0: one bit for each dot
	color           bool // RGB
}

// size returns the pixels of the patch's image. The last ones may reach beyond the edge of the sheet.
func (a patch) size() image.Point {
	step := max(a.step, 1)
	return a.Size().Add(image.Pt(step-1, step-1)).Div(step)
}

// depth returns the bytes of a pixel with shades.
func (a patch) depth() int {
	if a.color {
		return 3
	}
	return 1
}

// maxPatches limits the images with shades on a page, because each one takes a printer some time.
const maxPatches = 2000

// A mosaic is a picture that is divided into what its parts hold.
type mosaic struct {
	*picture
	columns int
	ink     byte   // the shade in which black dots are printed
	tiles   []tile // row by row
	// patches are painted in this order. Those with shades may cover white parts of the others.
	patches []patch
	fonts   []font // are printed over them
	pixels  []byte // of the last line
	sums    []uint32
}

// noFonts is the value of repeats that keeps all letters in patches.
const noFonts = 0

// newMosaic leaves out blank paper, and has shades only where they are needed. With Setup.Plain it has one patch for the whole sheet.
// repeats is how often the glyphs of a page must occur on average for fonts to be smaller than an image in the printer's language.
func newMosaic(p *picture, s Setup, repeats int) *mosaic {
	m := &mosaic{picture: p, columns: (p.width + tileSize - 1) / tileSize}
	if s.Plain {
		m.patches = []patch{{p.bounds(), 1, s.Color}}
		return m
	}
	m.ink = p.commonInk()
	m.tiles = make([]tile, m.columns*((p.height+tileSize-1)/tileSize))
	for i := range m.tiles {
		if i%m.columns == 0 {
			p.survey(m.tiles[i:i+m.columns], i/m.columns*tileSize)
		}
		if m.tiles[i].step > 0 {
			p.classify(&m.tiles[i], m.area(i), s.DPI, m.ink)
		}
	}
	m.spreadColor()
	m.joinFlat()
	shaded := m.shaded()
	for n := 2; len(shaded) > maxPatches && n < 2*m.columns; n *= 2 {
		m.group(n)
		shaded = m.shaded()
	}
	if repeats != noFonts && slices.Contains([]int{300, 600, 1200}, s.DPI) { // those of bitmap fonts
		m.fonts = m.takeLetters(repeats)
	}
	m.patches = append(m.black(), shaded...)
	return m
}

// area returns the dots of a tile.
func (m *mosaic) area(i int) image.Rectangle {
	x, y := i%m.columns*tileSize, i/m.columns*tileSize
	return image.Rect(x, y, min(x+tileSize, m.width), min(y+tileSize, m.height))
}

// spreadColor keeps gray and black areas in color if they touch color. Printers mix other toners for RGB than for gray, which
// would show as squares in a photo.
func (m *mosaic) spreadColor() {
	var todo []int
	for i, t := range m.tiles {
		if t.color {
			todo = append(todo, i)
		}
	}
	for len(todo) > 0 {
		i := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for _, next := range [...]int{i - 1, i + 1, i - m.columns, i + m.columns} {
			if next < 0 || next >= len(m.tiles) || next/m.columns != i/m.columns && next%m.columns != i%m.columns {
				continue
			}
			if t := m.tiles[next]; !t.color && (t.step > 0 || t.isMostlyBlack()) {
				m.tiles[next] = tile{step: max(t.step, 1), color: true}
				todo = append(todo, next)
			}
		}
	}
}

func (t tile) isMostlyBlack() bool {
	if t.black == nil {
		return false
	}
	n := 0
	for _, line := range t.black {
		n += bits.OnesCount32(line)
	}
	return n > tileSize*tileSize/2
}

// joinFlat gives flat tiles the resolution of those beside them. They compress to fewer bytes than another image would take.
func (m *mosaic) joinFlat() {
	join := func(t *tile, beside tile) {
		if t.flat && beside.step > 0 {
			t.step = min(t.step, beside.step)
		}
	}
	for row := range slices.Chunk(m.tiles, m.columns) {
		for i := 1; i < len(row); i++ {
			join(&row[i], row[i-1])
		}
		for i := len(row) - 1; i > 0; i-- {
			join(&row[i-1], row[i])
		}
	}
}

// group makes every n tiles of a row alike if one of them has shades.
func (m *mosaic) group(n int) {
	for row := range slices.Chunk(m.tiles, m.columns) {
		for tiles := range slices.Chunk(row, n) {
			all, shaded := tile{step: tileSize}, false
			for _, t := range tiles {
				if t.step > 0 {
					all.step, all.color, shaded = min(all.step, t.step), all.color || t.color, true
				} else if t.black != nil {
					all.step = 1
				}
			}
			for i := 0; shaded && i < len(tiles); i++ {
				tiles[i] = all
			}
		}
	}
}

// shaded joins tiles with shades that are alike: first in each row, then with an equally wide patch above.
func (m *mosaic) shaded() (patches []patch) {
	last := make([]int, m.columns) // for each column, the number of the last patch that begins there, from 1
	for i := 0; i < len(m.tiles); i++ {
		t, column := m.tiles[i], i%m.columns
		if t.step == 0 {
			continue
		}
		a := patch{m.area(i), int(t.step), t.color}
		for (i+1)%m.columns != 0 && m.tiles[i+1].step == t.step && m.tiles[i+1].color == t.color {
			i++
		}
		a.Max = m.area(i).Max
		if n := last[column]; n > 0 {
			if above := &patches[n-1]; above.Max == image.Pt(a.Max.X, a.Min.Y) && above.step == a.step && above.color == a.color {
				above.Max = a.Max
				continue
			}
		}
		patches = append(patches, a)
		last[column] = len(patches)
	}
	return patches
}

// black returns a patch for each series of rows with black dots.
func (m *mosaic) black() (patches []patch) {
	for i, t := range m.tiles {
		if t.black == nil {
			continue
		}
		if r, n := m.area(i), len(patches); n > 0 && patches[n-1].Max.Y >= r.Min.Y {
			patches[n-1].Rectangle = patches[n-1].Union(r)
		} else {
			patches = append(patches, patch{Rectangle: r})
		}
	}
	return patches
}

// row returns a line of a patch's image, which is valid until the next call. Nobody may write to it. Bits are 1 for black, and are
// padded to four bytes with 0.
func (m *mosaic) row(a patch, y int) []byte {
	y = a.Min.Y + y*max(a.step, 1)
	m.pixels = m.pixels[:0]
	switch {
	case a.step == 0:
		for _, t := range m.tiles[y/tileSize*m.columns:][a.Min.X/tileSize : (a.Max.X+tileSize-1)/tileSize] {
			var line uint32
			if t.black != nil {
				line = t.black[y%tileSize]
			}
			m.pixels = binary.BigEndian.AppendUint32(m.pixels, line)
		}
	case a.step > 1:
		m.average(a, y)
	case m.depth == 1:
		return m.span(y, a.Min.X, a.Max.X)
	case a.color:
		for line := m.span(y, a.Min.X, a.Max.X); len(line) >= 4; line = line[4:] {
			m.pixels = append(m.pixels, line[0], line[1], line[2])
		}
	default:
		for line := m.span(y, a.Min.X, a.Max.X); len(line) >= 4; line = line[4:] {
			m.pixels = append(m.pixels, line[0])
		}
	}
	return m.pixels
}

// average appends a pixel for each square of dots from line top on. Beyond the sheet, its last dots are repeated.
func (m *mosaic) average(a patch, top int) {
	width, size := a.size().X, m.pixelSize()
	sums := append(m.sums[:0], make([]uint32, width*a.step*size)...) // of columns
	for y := top; y < top+a.step; y++ {
		line := m.span(min(y, m.height-1), a.Min.X, a.Max.X)
		for i, v := range line {
			sums[i] += uint32(v)
		}
	}
	for i := a.Dx() * size; i < len(sums); i++ {
		sums[i] = sums[i-size]
	}
	shift, depth := 2*bits.TrailingZeros(uint(a.step)), a.depth()
	for at := 0; at < len(sums); at += a.step * size {
		for c := range depth {
			sum := uint32(1) << shift / 2
			for i := at + c; i < at+a.step*size; i += size {
				sum += sums[i]
			}
			m.pixels = append(m.pixels, byte(sum>>shift))
		}
	}
	m.sums = sums
}
