// Package fax decodes the compression of fax machines and scanners (ITU-T T.4 and T.6), apart from uncompressed mode.
//
// golang.org/x/image/ccitt reads neither two-dimensional Group 3, nor fill bits, nor a page with a transmission error.
//
// Decoding allocates one row. The caller limits the size of the picture and of the data.
package fax

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
)

// A Coding is a kind of compression.
type Coding int

const (
	Huffman    Coding = iota // one-dimensional rows that begin at a byte, without end-of-line codes (TIFF 6.0 §10)
	Group3                   // one-dimensional rows (MH)
	Group3TwoD               // a bit before each row says which kind it is (MR)
	Group4                   // two-dimensional rows (MMR)
)

// A Format says how a picture is encoded.
type Format struct {
	Coding      Coding
	LowBitFirst bool
}

// errCorrupt means that a part of the picture is lost.
var errCorrupt = errors.New("corrupt fax data")

// maxBadInARow is how many consecutive rows may be lost. That is half a line of small print at standard resolution.
const maxBadInARow = 4

const white, black = 0xff, 0

// Decode fills a picture. In Group 3, it replaces a corrupt row by the one above, as fax machines do, and returns how many
// rows it has replaced.
func (f Format) Decode(picture *image.Gray, data []byte) (bad int, err error) {
	size := picture.Rect.Size()
	d := decoder{data: data, Format: f}
	above, inARow := bytes.Repeat([]byte{white}, size.X), 0
	for y := range size.Y {
		row := picture.Pix[y*picture.Stride:][:size.X]
		if d.row(row, above) {
			above, inARow = row, 0
			continue
		}
		if bad, inARow = bad+1, inARow+1; !d.hasEOL || inARow > maxBadInARow {
			return bad, errCorrupt
		}
		copy(row, above)
		above = row
	}
	return bad, nil
}

type decoder struct {
	Format
	data   []byte
	at     int  // in bits
	hasEOL bool // rows begin with an end-of-line code
}

// row decodes the next row, and reports whether it was valid.
func (d *decoder) row(row, above []byte) bool {
	if d.Coding == Huffman {
		d.at = (d.at + 7) &^ 7
	}
	switch d.Coding {
	case Huffman:
		return d.oneD(row)
	case Group4:
		return d.twoD(row, above)
	}
	if d.hasEOL = d.hasEOL || d.atEOL(); d.hasEOL { // some programs write none
		d.skipEOL()
	}
	start, valid := d.at, false
	if d.Coding == Group3TwoD && d.bit() == 0 {
		valid = d.twoD(row, above)
	} else {
		valid = d.oneD(row)
	}
	if valid = valid && (!d.hasEOL || d.atEOL() || 8*len(d.data)-d.at < 8); !valid {
		d.at = start // the last code word may have taken a part of the next end-of-line code
	}
	return valid
}

// bit returns 0 after the end of the data.
func (d *decoder) bit() int {
	i, shift := d.at/8, 7-d.at%8
	d.at++
	if i >= len(d.data) {
		return 0
	}
	if d.LowBitFirst {
		shift = 7 - shift
	}
	return int(d.data[i] >> shift & 1)
}

// eolZeros is the least number of zeros before the 1 of an end-of-line code. No row has as many.
const eolZeros = 11

func (d *decoder) atEOL() bool {
	ahead := *d
	for range eolZeros {
		if ahead.bit() == 1 {
			return false
		}
	}
	return true
}

// skipEOL moves past the next end-of-line code.
func (d *decoder) skipEOL() {
	for zeros := 0; d.at < 8*len(d.data); {
		switch {
		case d.bit() == 0:
			zeros++
		case zeros >= eolZeros:
			return
		default:
			zeros = 0
		}
	}
}

// word reads a code word, and returns its position in the table's list, or -1.
func (d *decoder) word(t *table) int {
	for index := 2 | d.bit(); index < len(t); index = index<<1 | d.bit() {
		if t[index] != 0 {
			return int(t[index]) - 1
		}
	}
	return -1
}

// run decodes a run that begins at x, and returns its end. It returns -1 if the run is invalid, or if x is -1.
func (d *decoder) run(row []byte, x int, color byte) int {
	for end := x; x >= 0 && end <= len(row); {
		n := d.word(runs[^color&1]())
		if n < 0 {
			break
		}
		if n < 64 {
			return fill(row, x, end+n, color)
		}
		end += (n - 63) * 64
	}
	return -1
}

// fill paints a part of a row, and returns its end, or -1 if there is no such part.
func fill(row []byte, from, to int, color byte) int {
	if to < from || to > len(row) {
		return -1
	}
	for ; from+8 <= to; from += 8 {
		binary.LittleEndian.PutUint64(row[from:], uint64(color)*0x0101010101010101)
	}
	for x := from; x < to; x++ {
		row[x] = color
	}
	return to
}

func (d *decoder) oneD(row []byte) bool {
	x := 0
	for color := byte(white); 0 <= x && x < len(row); color = ^color {
		x = d.run(row, x, color)
	}
	return x >= 0
}

// twoD decodes a row that is described by how it differs from the one above. The names are those of T.4 §4.2.1.3.
func (d *decoder) twoD(row, above []byte) bool {
	color := byte(white)
	for a0 := -1; a0 < len(row); {
		x := max(a0, 0)
		switch mode := d.word(modes()); mode {
		case -1:
			return false
		case horizontal:
			a0 = d.run(row, d.run(row, x, color), ^color)
		case pass:
			a0 = fill(row, x, find(above, b1(above, a0, color), color), color)
		default:
			a0, color = fill(row, x, b1(above, a0, color)+mode-vertical, color), ^color
		}
		if a0 < 0 {
			return false
		}
	}
	return true
}

// b1 returns the first pixel to the right of a0 at which a row changes from a color to the other.
func b1(row []byte, a0 int, color byte) int {
	if a0 < 0 {
		return find(row, 0, black)
	}
	return find(row, find(row, a0, color), ^color)
}

// find returns the first pixel of a color at or after x, or the end of the row.
func find(row []byte, x int, color byte) int {
	if i := bytes.IndexByte(row[x:], color); i >= 0 {
		return x + i
	}
	return len(row)
}
