package encode

import (
	"encoding/binary"
	"image"
)

// A halftone needs an area. Of a line or a letter that is only a few dots thick, it leaves some specks or nothing. So on labels
// and receipts such strokes are black if they lie on blank paper. On office paper that would darken fine backgrounds, so
// there it applies only to rules: horizontal and vertical hairlines.
const (
	// Shades from blank on are paper. A stroke is darker than faint somewhere. Up to solid, it is black without help.
	blank, faint, solid = 0xf0, 0xe8, 0x30
	// thickestStroke is in hundredths of a millimeter. Letters of about 20 pt have such strokes.
	thickestStroke = 90
	// A rule is at most ruleDots thick, and has one shade for at least ruleLength dots.
	ruleDots, ruleLength = 2, 32
	// core is how far from a pixel the middle of its stroke is looked for.
	core = 2
)

// shade returns a pixel of a gray picture. There is paper all around it.
func (p *picture) shade(x, y int) byte {
	if x < 0 || x >= p.width || y < 0 || y >= p.height {
		return 0xff
	}
	return p.stored(y)[x]
}

// nearPaper returns false if the 8 pixels from x on are too far from paper to belong to a stroke, as nearly all of a photo are.
// It takes a fraction of the time that stroke needs to find that out.
func (p *picture) nearPaper(x, y int) bool {
	reach := (p.thickest + 1) / 2 // from any pixel of a stroke to the nearer side
	from := x - reach
	to := from + (8+2*reach+7)/8*8
	if from < 0 || to > p.width || y < reach || y+reach >= p.height {
		return true
	}
	for row := y - reach; row <= y+reach; row++ {
		for pixels := p.stored(row)[from:to]; len(pixels) >= 8; pixels = pixels[8:] {
			// A shade is blank if its four high bits are set.
			if w := binary.LittleEndian.Uint64(pixels); w&(w<<1)&(w<<2)&(w<<3)&0x8080808080808080 != 0 {
				return true
			}
		}
	}
	return false
}

// stroke reports whether a pixel belongs to a gray stroke, and if so, whether the stroke covers more than half of it.
func (p *picture) stroke(x, y int) (is, covered bool) {
	if p.rulesOnly && !p.isRule(x, y) || !p.rulesOnly && !p.isThin(x, y) {
		return false, false
	}
	darkest := byte(0xff)
	for i := range (2*core + 1) * (2*core + 1) {
		if darkest = min(darkest, p.shade(x-core+i%(2*core+1), y-core+i/(2*core+1))); darkest <= solid {
			return false, false
		}
	}
	if darkest >= faint || p.isCorner(x, y) {
		return false, false
	}
	return true, 2*int(p.shade(x, y)) < int(darkest)+0xff
}

// isThin reports whether there is paper on both sides of a pixel, with no more than a stroke in between.
func (p *picture) isThin(x, y int) bool {
	return p.isThinAlong(x, y, image.Pt(0, 1)) || p.isThinAlong(x, y, image.Pt(1, 0)) ||
		p.isThinAlong(x, y, image.Pt(1, 1)) || p.isThinAlong(x, y, image.Pt(1, -1))
}

func (p *picture) isThinAlong(x, y int, d image.Point) bool {
	n := p.run(x, y, d)
	return n < p.thickest && n+p.run(x, y, d.Mul(-1)) < p.thickest
}

func (p *picture) isRule(x, y int) bool {
	same := func(dx, dy int) (n int) {
		for n < ruleLength && p.shade(x+(n+1)*dx, y+(n+1)*dy) == p.shade(x, y) {
			n++
		}
		return n
	}
	return p.isThinAlong(x, y, image.Pt(0, 1)) && same(1, 0)+same(-1, 0) >= ruleLength ||
		p.isThinAlong(x, y, image.Pt(1, 0)) && same(0, 1)+same(0, -1) >= ruleLength
}

// run returns how many pixels follow in a direction before there is paper, but at most those of a stroke.
func (p *picture) run(x, y int, d image.Point) (n int) {
	for n < p.thickest && p.shade(x+(n+1)*d.X, y+(n+1)*d.Y) < blank {
		n++
	}
	return n
}

// isCorner reports whether a pixel is the tip of an area, which is thin in one direction only.
func (p *picture) isCorner(x, y int) bool {
	for _, d := range [...]image.Point{{1, 1}, {1, -1}, {-1, 1}, {-1, -1}} {
		if min(p.run(x, y, d), p.run(x, y, image.Pt(d.X, 0)), p.run(x, y, image.Pt(0, d.Y))) == p.thickest {
			return true
		}
	}
	return false
}
