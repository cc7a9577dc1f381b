package encode

import (
	"bytes"
	"fmt"
	"image"
	"slices"

	known "printq/printer/language"
)

// A picture provides an image line by line.
type picture struct {
	width, height int
	depth         int // bytes of a pixel in a line: 1 for gray, 3 for RGB
	pix           []byte
	stride        int
	mirrored      bool // left is right
	upsideDown    bool // the last line is the first
	thickest      int  // gray strokes up to this many dots thick are black
	rulesOnly     bool // other strokes keep their halftone
	buffer        []byte
}

func newPicture(i image.Image, s Setup) (*picture, error) {
	b := i.Bounds()
	p := &picture{width: b.Dx(), height: b.Dy(), thickest: ruleDots, rulesOnly: true}
	if s.Roll() {
		p.thickest, p.rulesOnly = known.Dots(thickestStroke, s.DPI), false
	}
	switch i := i.(type) {
	case *image.Gray:
		p.depth = 1
		p.pix = i.Pix
		p.stride = i.Stride
	case *image.RGBA:
		p.depth = 3
		p.pix = i.Pix
		p.stride = i.Stride
	}
	if p.depth == 0 || s.Color != (p.depth == 3) {
		return nil, fmt.Errorf("a page must not be an %T if color is %t", i, s.Color)
	}
	// Renderers round differently, but not by a millimeter.
	width := known.Dots(s.Width, s.DPI)
	height := known.Dots(s.Height, s.DPI)
	mm := known.Dots(100, s.DPI)
	if b.Empty() || max(p.width-width, width-p.width) > mm || max(p.height-height, height-p.height) > mm {
		return nil, fmt.Errorf("a page has %d by %d pixels, but the sheet has %d by %d", p.width, p.height, width, height)
	}
	p.buffer = make([]byte, p.width*p.depth)
	return p, nil
}

// stored returns a line as it is in the image.
func (p *picture) stored(y int) []byte {
	if p.upsideDown {
		y = p.height - 1 - y
	}
	return p.pix[y*p.stride:][:p.width*p.pixelSize()]
}

// pixelSize returns the bytes of a pixel in the image: 1 in gray, and 4 in color.
func (p *picture) pixelSize() int { return p.depth + p.depth/3 }

// repeated returns how many of the lines from y on are the same, at most limit.
func (p *picture) repeated(y, limit int) int {
	n := 1
	for n < min(limit, p.height-y) && bytes.Equal(p.stored(y), p.stored(y+n)) {
		n++
	}
	return n
}

// line returns a line, which is valid until the next call. Nobody may write to it.
func (p *picture) line(y int) []byte {
	stored := p.stored(y)
	if p.depth == 1 && !p.mirrored {
		return stored
	}
	if p.depth == 1 {
		copy(p.buffer, stored)
		slices.Reverse(p.buffer)
		return p.buffer
	}
	from, step := 0, 4
	if p.mirrored {
		from, step = len(stored)-4, -4
	}
	for x := 0; x < len(p.buffer); x += 3 {
		copy(p.buffer[x:x+3], stored[from:from+3])
		from += step
	}
	return p.buffer
}
