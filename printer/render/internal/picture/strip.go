package picture

import (
	"bytes"
	"encoding/binary"
	"image"
	"slices"
)

const (
	stripHeight = 64
	// reach is how far from an anti-aliased pixel its edge may be, and contrast the least difference between the sides of an edge.
	reach, contrast = 2, 0x60
)

// A strip is some lines of a picture, with reach more above and below.
type strip struct {
	pix          []byte
	width, depth int
}

// own returns the lines without those above and below.
func (s strip) own() []byte { return s.pix[reach*s.width*s.depth : len(s.pix)-reach*s.width*s.depth] }

func (s strip) pixels() Pixels {
	own, n := s.own(), s.width*s.depth
	return Pixels{Size: image.Pt(s.width, len(own)/n), Depth: s.depth, Line: func(y int) []byte { return own[y*n:][:n] }}
}

// columns copies a part of the strip to an empty buffer.
func (s strip) columns(left, right int, buffer []byte) strip {
	for line := range slices.Chunk(s.pix, s.width*s.depth) {
		buffer = append(buffer, line[left*s.depth:right*s.depth]...)
	}
	return strip{buffer, right - left, s.depth}
}

func (s strip) count(shade byte) int { return bytes.Count(s.own(), []byte{shade}) }

// dropColor makes an RGB strip gray if it has no colors.
func (s *strip) dropColor() {
	for p := s.own(); len(p) >= 3; p = p[3:] {
		if p[0] != p[1] || p[1] != p[2] {
			return
		}
	}
	for i := range len(s.pix) / 3 {
		s.pix[i] = s.pix[3*i+1]
	}
	s.pix, s.depth = s.pix[:len(s.pix)/3], 1
}

// threshold makes a gray strip black and white if its only shades are anti-aliased edges. Gray text, fine textures and lines that
// would vanish prevent that.
func (s strip) threshold() bool {
	const cell = 32 // pixels across, of which a texture has more than 3 in 8 shaded
	own, shaded := s.own(), make([]int, s.width/cell+1)
	for i := 0; i < len(own); i++ {
		if i+8 <= len(own) && ^binary.LittleEndian.Uint64(own[i:]) == 0 {
			i += 7
		} else if v := own[i]; v != 0 && v != 0xff {
			x, y := i%s.width, i/s.width+reach
			tip := v < 0x40 || v >= 0xc0 // of a serif, or of the gap between two strokes
			if shaded[x/cell]++; shaded[x/cell] > cell*stripHeight*3/8 || !s.isEdge(x, y, 1) && !(tip && s.isEdge(x, y, reach)) {
				return false
			}
		}
	}
	if bytes.IndexByte(s.pix, 0) < 0 {
		return false
	}
	for i, v := range own {
		own[i] = v >> 7 * 0xff
	}
	return true
}

// isEdge reports whether a pixel is that near to one that gets black and to one that gets white.
func (s strip) isEdge(x, y, near int) bool {
	dark, light := 0xff, 0
	for row := y - near; row <= y+near; row++ {
		for _, v := range s.pix[row*s.width:][max(0, x-near):min(s.width, x+near+1)] {
			dark, light = min(dark, int(v)), max(light, int(v))
		}
	}
	return dark < 0x80 && light >= 0x80 && light-dark >= contrast
}

// detail reports whether the strip has as many sharp edges as a word or a barcode, or only gradual changes. It looks for edges only
// if asked to.
func (s strip) detail(edges bool) (sharp, smooth bool) {
	const gradual, rare = 3, 500 // one pixel in rare is at an edge
	own, stride := s.own(), s.width*s.depth
	n, smooth := len(own)/rare, true
	for i, v := range own {
		at := reach*stride + i
		across, down := int(v)-int(s.pix[at+s.depth]), int(v)-int(s.pix[at+stride])
		if step := max(across, -across, down, -down); step > gradual && (smooth || step >= contrast) && i%stride < stride-s.depth {
			smooth = false
			if step >= contrast {
				n--
			}
			if n < 0 || !edges {
				return edges, false
			}
		}
	}
	return false, smooth
}
