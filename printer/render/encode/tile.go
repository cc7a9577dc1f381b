package encode

import (
	"bytes"
	"encoding/binary"
	"image"
	"math/bits"
)

// tileSize is the width and height of a tile, in dots. A line of its bits is a uint32.
const tileSize = 32

// A tile is a square of a picture, with what it takes to print it. The zero value is blank paper.
type tile struct {
	// step is 0 if the tile has no shades. Otherwise a pixel is sent for each square of step by step dots.
	step  uint8
	color bool
	flat  bool // it has one shade
	// black has the dots of a tile without shades, the leftmost in the highest bit. It is nil if there are none.
	black *[tileSize]uint32
}

const (
	// fineDPI is the resolution from which letters look better without their gray edges.
	fineDPI = 300
	// reach is how far from an anti-aliased pixel its edge may be.
	reach = 2
	// A shade that is within tint of black or white counts as the color of ink or paper, and one within fringe as the outer part
	// of an edge.
	tint, fringe = 0x18, 0x40
	// contrast is the least difference between the two sides of an edge.
	contrast = 0x60
	// A tile with more shaded pixels than maxEdges shows a fine texture, whose brightness depends on them.
	maxEdges = tileSize * tileSize * 3 / 8
)

// A window holds a tile in gray, with a margin of reach.
type window [windowSize * windowSize]byte

const windowSize = tileSize + 2*reach

// white is a line of a blank tile, in gray or in color.
var white = bytes.Repeat([]byte{0xff}, 4*tileSize)

func (p *picture) bounds() image.Rectangle { return image.Rect(0, 0, p.width, p.height) }

// survey looks at a row of tiles line by line, which is much faster than tile by tile. It sets step to 1 in those that are not blank,
// and color.
func (p *picture) survey(tiles []tile, top int) {
	for y := top; y < min(top+tileSize, p.height); y++ {
		line, length := p.span(y, 0, p.width), tileSize*p.pixelSize()
		if line[0] == 0xff && bytes.Equal(line[1:], line[:len(line)-1]) { // all white
			continue
		}
		for i := range tiles {
			t, part := &tiles[i], line[i*length:min((i+1)*length, len(line))]
			if t.step == 0 && !isBlank(part) {
				t.step = 1
			}
			if t.step > 0 && p.depth == 3 && !t.color {
				t.color = hasColor(part)
			}
		}
	}
}

func isBlank(part []byte) bool {
	if len(part) == tileSize {
		word := binary.LittleEndian.Uint64
		return word(part)&word(part[8:])&word(part[16:])&word(part[24:]) == 1<<64-1
	}
	return bytes.Equal(part, white[:len(part)])
}

func hasColor(part []byte) bool {
	var differ uint64 // red from green, and green from blue
	for ; len(part) >= 8; part = part[8:] {
		two := binary.LittleEndian.Uint64(part)
		differ |= two ^ two>>8
	}
	return differ&0xffff0000ffff != 0 || len(part) > 0 && (part[0] != part[1] || part[1] != part[2])
}

// classify completes a tile that survey has found not to be blank.
func (p *picture) classify(t *tile, r image.Rectangle, dpi int, ink byte) {
	if !t.color {
		var w window
		p.fill(&w, r)
		if w.blacken(ink) {
			if black, ok := w.threshold(r.Dy(), dpi >= fineDPI); ok {
				*t = tile{black: new(black)}
				return
			}
		}
	}
	t.step, t.flat = uint8(p.step(r, dpi)), p.isFlat(r)
}

func (p *picture) isFlat(r image.Rectangle) bool {
	first, size := p.span(r.Min.Y, r.Min.X, r.Max.X), p.pixelSize()
	for y := r.Min.Y + 1; y < r.Max.Y; y++ {
		if !bytes.Equal(first, p.span(y, r.Min.X, r.Max.X)) {
			return false
		}
	}
	return bytes.Equal(first[size:], first[:len(first)-size])
}

// fill copies an area and its margin to a window. There is paper all around the picture.
func (p *picture) fill(w *window, r image.Rectangle) {
	outer := r.Inset(-reach)
	in := outer.Intersect(p.bounds())
	if in.Dx() < windowSize || in.Dy() < windowSize {
		for rest := w[:]; len(rest) > 0; {
			rest = rest[copy(rest, white):]
		}
	}
	for y := in.Min.Y; y < in.Max.Y; y++ {
		from, to := p.span(y, in.Min.X, in.Max.X), w[(y-outer.Min.Y)*windowSize+in.Min.X-outer.Min.X:][:in.Dx()]
		if p.depth == 1 {
			copy(to, from)
			continue
		}
		for ; len(to) >= 4; from, to = from[16:], to[4:] {
			from := from[:16]
			to[0], to[1], to[2], to[3] = from[1], from[5], from[9], from[13]
		}
		for x := range to {
			to[x] = from[4*x+1]
		}
	}
}

// threshold returns the dots that are more than half covered. It fails unless all shades are the anti-aliased edges of black on
// white, or of white on black. So gray text, gray areas and lines that would vanish keep their shades.
func (w *window) threshold(height int, dropEdges bool) (black [tileSize]uint32, ok bool) {
	shaded := 0
	for y := range height {
		at := (y+reach)*windowSize + reach
		line := (*[tileSize]byte)(w[at:])
		if isBlank(line[:]) {
			continue
		}
		dark, shades := sortDots(line)
		black[y], shaded = dark, shaded+bits.OnesCount32(shades)
		if shaded > maxEdges || shaded > 0 && !dropEdges {
			return black, false
		}
		for ; shades != 0; shades &= shades - 1 {
			if !w.isEdge(at + tileSize - 1 - bits.TrailingZeros32(shades)) {
				return black, false
			}
		}
	}
	return black, shaded == 0 || w.hasInkAndPaper()
}

// sortDots returns a bit for each pixel that is dark, and for each that is neither black nor white. It takes eight at a time.
func sortDots(line *[tileSize]byte) (dark, shades uint32) {
	const ones, low, gather = 0x0101010101010101, 0x7f7f7f7f7f7f7f7f, 0x8040201008040201 // a product has a bit of each byte at its top
	for x := 0; x < tileSize; x += 8 {
		eight := binary.LittleEndian.Uint64(line[x:])
		light := eight >> 7 & ones
		between := (eight ^ light*0xff + low) >> 7 & ones
		dark, shades = dark<<8|uint32((light^ones)*gather>>56), shades<<8|uint32(between*gather>>56)
	}
	return dark, shades
}

// isEdge reports whether a pixel lies between a dot that gets black and one that stays white.
func (w *window) isEdge(at int) bool {
	v := int(w[at]) // min and max of bytes would compile to branches
	left, right, above, below := int(w[at-1]), int(w[at+1]), int(w[at-windowSize]), int(w[at+windowSize])
	if divides(min(v, left, right, above, below), max(v, left, right, above, below)) {
		return true
	}
	distance := 1
	if v < fringe || v > 0xff-fringe { // the tip of a serif, or of the gap between two strokes
		distance = reach
	}
	darkest, lightest := v, v
	for y := -distance; y <= distance; y++ {
		for _, v := range w[at+y*windowSize-distance:][:2*distance+1] {
			darkest, lightest = min(darkest, int(v)), max(lightest, int(v))
		}
	}
	return divides(darkest, lightest)
}

func divides(dark, light int) bool { return dark < 0x80 && light >= 0x80 && light-dark >= contrast }

func (w *window) hasInkAndPaper() bool {
	if bytes.IndexByte(w[:], 0) >= 0 && bytes.IndexByte(w[:], 0xff) >= 0 { // a fast way for most text
		return true
	}
	ink, paper := false, false
	for _, v := range w {
		if ink, paper = ink || v <= tint, paper || v >= 0xff-tint; ink && paper {
			return true
		}
	}
	return false
}

// coarser lists the resolutions to which shades are reduced, with the difference between dots that is given up for each. A
// halftone of 106 to 150 lines per inch shows no more than 300 pixels per inch, except at sharp edges.
var coarser = [...]struct{ ppi, difference int }{{150, 6}, {300, 48}}

// step returns how many dots across can share a pixel: a power of two.
func (p *picture) step(r image.Rectangle, dpi int) int {
	for _, c := range coarser {
		if step := min(1<<bits.Len(uint(dpi/c.ppi))/2, tileSize); step > 1 && p.isEven(r, step, c.difference) {
			return step
		}
	}
	return 1
}

// isEven reports whether each dot is near the first one of its square. On white paper faint marks count, too.
func (p *picture) isEven(r image.Rectangle, step, difference int) bool {
	size := p.pixelSize()
	for y := r.Min.Y; y < r.Max.Y; y++ {
		first, line := p.span(y&^(step-1), r.Min.X, r.Max.X), p.span(y, r.Min.X, r.Max.X)
		if y%step != 0 && bytes.Equal(first, line) {
			continue
		}
		within := (step - 1) * size // the bits of an index that count pixels in a square
		for i, v := range line {
			d := int(v) - int(first[i&^within])
			if uint(d+coarser[0].difference) <= uint(2*coarser[0].difference) {
				continue
			}
			if at := i &^ (size - 1); max(d, -d) > difference || isWhite(line[at:at+size]) || isWhite(first[at&^within:][:size]) {
				return false
			}
		}
	}
	return true
}

func isWhite(pixel []byte) bool { return pixel[0]&pixel[len(pixel)/4]&pixel[len(pixel)/2] >= 0xfc }
