package baseline

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

const (
	acClass                  = 0x10 // in the number of a Huffman table
	endOfBlock, sixteenZeros = 0x00, 0xf0
	shortCode                = 10 // bits
)

// A table is a Huffman table (annex C).
type table struct {
	definition []byte
	codes      []code               // in ascending order
	short      [1 << shortCode]code // by the next bits
	long       int                  // the index of the first code that is not in short
}

type code struct {
	bits           uint16
	length, symbol byte
}

// newTable returns the table at the beginning of b, or nil if it is invalid.
func newTable(b []byte) *table {
	if len(b) < 17 || b[0]&^acClass > 3 {
		return nil
	}
	t := new(table)
	next := 0
	end := 17
	seen := [256]bool{}
	for length := byte(1); length <= 16; length, next = length+1, 2*next {
		for range b[length] {
			if end == len(b) || seen[b[end]] || !isSymbol(b[end], b[0] >= acClass) || next >= 1<<length-1 { // all ones is padding
				return nil
			}
			c := code{uint16(next), length, b[end]}
			t.codes = append(t.codes, c)
			if length <= shortCode {
				for i := range 1 << (shortCode - length) {
					t.short[next<<(shortCode-length)+i] = c
				}
				t.long++
			}
			seen[c.symbol] = true
			next++
			end++
		}
	}
	t.definition = b[:end]
	return t
}

func isSymbol(s byte, ac bool) bool {
	if !ac {
		return s <= 11
	}
	return s&15 <= 10 && !endsSeveralBlocks(s)
}

// endsSeveralBlocks reports whether a symbol is an end-of-band run, which only a progressive JPEG may have.
func endsSeveralBlocks(s byte) bool { return s&15 == 0 && s != endOfBlock && s != sixteenZeros }

// find returns the code in the highest bits. Its length is 0 if there is none.
func (t *table) find(next uint32) code {
	if c := t.short[next>>(32-shortCode)]; c.length != 0 {
		return c
	}
	for _, c := range t.codes[t.long:] {
		if uint16(next>>(32-c.length)) == c.bits {
			return c
		}
	}
	return code{}
}

// peek returns the 32 bits from a position on.
func peek(data []byte, at uint) uint32 {
	return uint32(binary.BigEndian.Uint64(data[at/8:]) << (at % 8) >> 32)
}

// A block has a DC coefficient, and the positions between which its AC coefficients are coded.
type block struct {
	dc       int
	from, to uint
}

// maxBlock is more than the bytes that reading a block can touch.
const maxBlock = 256

// nextDC reads the DC coefficient of the following block of the same component, and reports whether it is valid.
func (b *block) nextDC(data []byte, at uint, dc *table) bool {
	c := dc.find(peek(data, at))
	difference := int(peek(data, at+uint(c.length)) >> (32 - c.symbol))
	if 2*difference < 1<<c.symbol {
		difference -= 1<<c.symbol - 1
	}
	at += uint(c.length + c.symbol)
	b.dc, b.from = b.dc+difference, at
	return c.length != 0 && -1024 <= b.dc && b.dc <= 1023
}

// next reads the following block of the same component, and reports whether it is valid.
func (b *block) next(data []byte, at uint, dc, ac *table) bool {
	if !b.nextDC(data, at, dc) {
		return false
	}
	c, k := code{}, 1
	for at = b.from; k < 64; k += int(c.symbol>>4) + 1 {
		c = ac.find(peek(data, at))
		at += uint(c.length + c.symbol&15)
		if c.symbol == endOfBlock {
			break
		}
	}
	b.to = at
	return c.length != 0 && k <= 64 && c.symbol != sixteenZeros
}

// unstuff appends the data up to the next marker.
func unstuff(data, scan []byte) (longer, rest []byte) {
	for {
		i := bytes.IndexByte(scan, 0xff)
		if i < 0 {
			return append(data, scan...), nil
		}
		if i+1 == len(scan) || scan[i+1] != 0 {
			return append(data, scan[:i]...), scan[i:]
		}
		data, scan = append(data, scan[:i+1]...), scan[i+2:]
	}
}

// walk reports whether a scan has exactly the blocks of the image. visit, unless nil, gets each row of luminance blocks.
func (h *header) walk(scan []byte, visit func(data []byte, row []block)) bool {
	luma := h.components[0]
	columns := (h.size.X + 7) / 8
	rows := (h.size.Y + 7) / 8
	across, down := (columns+luma.across-1)/luma.across, (rows+luma.down-1)/luma.down
	kept := [2][]block{make([]block, columns+1), make([]block, columns+1)}
	data, scan := unstuff(make([]byte, 0, len(scan)+maxBlock), scan)
	padded := data[:cap(data)]
	at := uint(0)
	last := [3]block{}
	left := func() int { return 8*len(data) - int(at) }
	for unit := range across * down {
		if h.interval > 0 && unit > 0 && unit%h.interval == 0 {
			if left() >= 8 || len(scan) < 2 || int(scan[1]) != rst0+(unit/h.interval-1)%8 {
				return false
			}
			at, last = uint(8*len(data)), [3]block{}
			data, scan = unstuff(data, scan[2:])
		}
		for i, c := range h.components {
			for j := range c.across * c.down {
				valid := last[i].next(padded, at, h.tables[c.dc], h.tables[c.ac])
				at = last[i].to
				if !valid || left() < 0 {
					return false
				}
				if i == 0 {
					kept[j/2][unit%across*c.across+j%2] = last[0]
				}
			}
		}
		if visit != nil && (unit+1)%across == 0 {
			for _, row := range kept[:min(luma.down, rows-unit/across*luma.down)] {
				visit(padded, row[:columns])
			}
		}
	}
	return left() < 8 && len(scan) == 0
}

// dropColor makes the image gray, and returns its new scan. The blocks get another order, and so other DC differences, for which the
// file's own table may have no codes. They are written with table K.3.
func (h *header) dropColor(scan []byte) (gray []byte, ok bool) {
	dc := newTable([]byte{2: 1, 5, 1, 1, 1, 1, 1, 1, 17: 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
	gray = make([]byte, 0, len(scan))
	pending := uint64(0)
	count := uint(0)
	before := 0
	put := func(value uint32, n uint) {
		for pending, count = pending<<n|uint64(value)&(1<<n-1), count+n; count >= 8; count -= 8 {
			b := byte(pending >> (count - 8))
			gray = append(gray, b)
			if b == 0xff {
				gray = append(gray, 0)
			}
		}
	}
	ok = h.walk(scan, func(data []byte, row []block) {
		for _, b := range row {
			difference := b.dc - before
			c := dc.codes[bits.Len(uint(max(difference, -difference)))]
			before = b.dc
			if difference < 0 {
				difference--
			}
			put(uint32(c.bits), uint(c.length))
			put(uint32(difference), uint(c.symbol))
			for at := b.from; at < b.to; at += 32 {
				n := min(32, b.to-at)
				put(peek(data, at)>>(32-n), n)
			}
		}
	})
	put(0x7f, 7)
	luma := h.components[0]
	h.components = []component{{quantizer: luma.quantizer, ac: luma.ac, across: 1, down: 1}}
	h.tables[0] = dc
	h.interval = 0
	return gray, ok
}
