package baseline

import (
	"encoding/binary"
	"image"
	"slices"
)

// Gray decodes the luminance of a JPEG. It returns nil if [Clean] would refuse the file, or if the image has another size.
// The result reuses buffer if that is large enough.
func Gray(file []byte, size image.Point, components int, buffer []byte) *image.Gray {
	var h header
	scan, ok := h.readOrdinary(file, components)
	if !ok || h.size != size {
		return nil
	}
	luma := h.components[0]
	width, height := (size.X+15)&^15, (size.Y+15)&^15 // whole units
	d := decoder{pix: slices.Grow(buffer[:0], width*height)[:width*height], stride: width, dc: h.tables[luma.dc], ac: h.tables[luma.ac]}
	copy(d.quantizer[:], h.quantizers[luma.quantizer][1:])
	h.decoder = &d
	if !h.walk(scan, nil) {
		return nil
	}
	return &image.Gray{Pix: d.pix, Stride: width, Rect: image.Rectangle{Max: size}}
}

// A decoder computes the pixels of one component.
type decoder struct {
	pix       []byte
	stride    int
	dc, ac    *table
	quantizer [64]byte
}

// zigzag has 8*column + row for each coefficient, in the order of the scan (figure A.6).
var zigzag = func() (order [64]byte) {
	next := order[:0]
	for diagonal := range 15 {
		for i := max(0, diagonal-7); i <= min(diagonal, 7); i++ {
			column, row := i, diagonal-i
			if diagonal%2 == 1 {
				column, row = row, column
			}
			next = append(next, byte(8*column+row))
		}
	}
	return order
}()

// next is like [block.next], and also stores the pixels of the block in a column and a row of blocks.
func (d *decoder) next(b *block, data []byte, at uint, column, row int) bool {
	if !b.nextDC(data, at, d.dc) {
		return false
	}
	coefficients := [64]int32{int32(b.dc) * int32(d.quantizer[0])}
	var ok bool
	b.to, ok = d.readAC(&coefficients, data, b.from)
	inverseDCT(&coefficients, d.pix[8*(row*d.stride+column):], d.stride)
	return ok
}

// readAC reads the AC coefficients of a block (section F.2.2.2), and returns where they end.
func (d *decoder) readAC(coefficients *[64]int32, data []byte, at uint) (end uint, ok bool) {
	for k := 0; ; {
		next := binary.BigEndian.Uint64(data[at/8:]) << (at % 8)
		for range 2 { // a coefficient has at most 26 bits
			c := d.ac.find(uint32(next >> 32))
			size := c.symbol & 15
			at += uint(c.length + size)
			if c.symbol == endOfBlock {
				return at, c.length != 0
			}
			next <<= c.length & 63
			negative := ^int32(int64(next) >> 63) // all ones if the first bit is 0
			value := int32(next>>48<<size>>16) - negative&(1<<size-1)
			next <<= size
			k += int(c.symbol>>4) + 1
			coefficients[zigzag[k&63]&63] = value * int32(d.quantizer[k&63])
			if k >= 63 {
				return at, k == 63 && c.symbol != sixteenZeros
			}
		}
	}
}
