package encode

import (
	"cmp"
	"encoding/binary"
	"image"

	"printq/printer/render/internal/display"
)

// samples provides an image for PostScript or PCL XL.
type samples struct {
	display.Image                  // Depth may also be 4 for RGBA, or 0 if Data has one bit for a pixel
	stride        int              // of Data
	bits          int              // of a pixel that is sent: 24, 8, or 1 with white as 1
	indexes       map[[3]byte]byte // into the palette, if there is one
	buffer        []byte
}

// samplesOf returns an image of a display list with the fewest bits that keep its shades.
func (s Setup) samplesOf(i *display.Image) *samples {
	m := &samples{Image: *i, stride: i.Size.X * i.Depth, bits: 8 * i.Depth}
	if !i.JPEG {
		m.reduce(s.Color)
	}
	return m
}

// maskOf returns a letter as a black and white image.
func maskOf(l display.Letter) *samples {
	box, data := l.Box.Add(l.At), make([]byte, len(l.Bits))
	for i, ink := range l.Bits {
		data[i] = ^ink
	}
	return &samples{Image: display.Image{Box: box, Size: box.Size(), Data: data}, stride: len(data) / box.Dy(), bits: 1}
}

// samples returns the picture as one image. Unless it is plain, it lacks the blank margins, and has the fewest bits that keep its shades.
func (p *picture) samples(plain bool) *samples {
	r := image.Rect(0, 0, p.width, p.height)
	if !plain {
		r = cmp.Or(display.Ink(p.pix, r.Max, p.stride, p.pixelSize()), image.Rect(0, 0, 1, 1)) // an image needs a pixel
	}
	data := p.pix[r.Min.Y*p.stride+r.Min.X*p.pixelSize():]
	m := &samples{Image: display.Image{Box: r, Size: r.Size(), Depth: p.pixelSize(), Data: data}, stride: p.stride, bits: 8 * p.depth}
	if !plain {
		m.reduce(true)
	}
	return m
}

func (m *samples) reduce(color bool) {
	for y := 0; color && m.Depth > 1 && y < m.Size.Y; y++ {
		for p := m.stored(y); len(p) >= 3; p = p[m.Depth:] {
			if p[0] != p[1] || p[1] != p[2] {
				return
			}
		}
	}
	m.bits = 8
	if m.Size.X == 1 { // GhostPCL loses the black of such an image in one bit
		return
	}
	for y := range m.Size.Y {
		for _, v := range m.line(y) {
			if v+1 > 1 { // neither black nor white
				return
			}
		}
	}
	m.bits = 1
}

// index changes a color image to 8 bits, and returns its palette of 256 colors. It returns nil if the image has more, or is too small to gain.
func (m *samples) index() []byte {
	const colors = 256
	if m.JPEG || m.Size.X*m.Size.Y < 2*colors {
		return nil
	}
	palette, indexes := make([]byte, 0, 3*colors), map[[3]byte]byte{}
	for y := range m.Size.Y {
		for line := m.stored(y); len(line) > 0; line = line[m.run(line)*m.Depth:] {
			if _, known := indexes[[3]byte(line)]; known {
				continue
			}
			if len(indexes) == colors {
				return nil
			}
			indexes[[3]byte(line)] = byte(len(palette) / 3)
			palette = append(palette, line[:3]...)
		}
	}
	m.bits, m.indexes = 8, indexes
	return palette[:3*colors]
}

// run returns how many equal pixels a line begins with.
func (m *samples) run(line []byte) int { return same(line, m.Depth) / m.Depth }

func (m *samples) stored(y int) []byte { return m.Data[y*m.stride:][:m.Size.X*m.Depth] }

// line returns a line as it is sent, padded to a byte. It is valid until the next call.
func (m *samples) line(y int) []byte {
	line, out := m.stored(y), m.buffer[:0]
	switch {
	case m.Depth == 0:
		return m.Data[y*m.stride:][:m.stride]
	case m.bits == 8*m.Depth:
		return line
	case m.Depth == 1:
		out = append(out, line...)
	case m.indexes != nil:
		for len(line) > 0 {
			n, index := m.run(line), m.indexes[[3]byte(line)]
			for range n {
				out = append(out, index)
			}
			line = line[n*m.Depth:]
		}
	case m.bits == 24:
		for ; len(line) >= 4; line = line[4:] {
			out = append(out, line[0], line[1], line[2])
		}
	default:
		for ; len(line) >= 3; line = line[m.Depth:] {
			out = append(out, display.Luma(line))
		}
	}
	if m.bits == 1 {
		out = append(out, "\xff\xff\xff\xff\xff\xff\xff"...)
		for i := range len(out) / 8 {
			out[i] = lowBits(binary.BigEndian.Uint64(out[8*i:]))
		}
		out = out[:len(out)/8]
	}
	m.buffer = out
	return out
}

// lowBits gathers the lowest bit of each of eight bytes.
func lowBits(eight uint64) byte { return byte(eight & ones * 0x0102040810204080 >> 56) }

// upright returns the corner of Box where the first pixel lies, and the size of Box along the image's own lines and columns.
func (m *samples) upright() (corner, size image.Point) {
	size = m.Box.Size()
	if m.Turns%2 == 1 {
		size = image.Pt(size.Y, size.X)
	}
	return display.Box(m.Box)[m.Turns].Point, size
}
