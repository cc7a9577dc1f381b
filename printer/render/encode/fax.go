package encode

import (
	"encoding/binary"
	"math/bits"
)

// A fax compresses lines of bits as Group 4 fax machines do (ITU-T T.6): by how the edges have moved since the line above. Text takes
// a third of the room that it takes with Flate.
type fax struct {
	width       int
	above, line []int // where the color changes, first to black
	out         []byte
	pending     uint64 // its lowest n bits are not yet in out
	n           int
}

// A faxCode is a series of bits, with a 1 in front that shows where they begin.
type faxCode uint16

const faxPass, faxHorizontal, faxEndOfLine faxCode = 0b1_0001, 0b1_001, 0b1_000000000001

// faxVertical has the codes for an edge that has moved by -3 to 3 dots.
var faxVertical = [...]faxCode{0b1_0000010, 0b1_000010, 0b1_010, 0b1_1, 0b1_011, 0b1_000011, 0b1_0000011}

// faxRuns has the codes for white and for black runs of 0 to 63 dots, and then of 64, 128 and so on to 2560 (ITU-T T.4).
var faxRuns = [2][104]faxCode{
	{
		0x0135, 0x0047, 0x0017, 0x0018, 0x001b, 0x001c, 0x001e, 0x001f, 0x0033, 0x0034, 0x0027, 0x0028, 0x0048,
		0x0043, 0x0074, 0x0075, 0x006a, 0x006b, 0x00a7, 0x008c, 0x0088, 0x0097, 0x0083, 0x0084, 0x00a8, 0x00ab,
		0x0093, 0x00a4, 0x0098, 0x0102, 0x0103, 0x011a, 0x011b, 0x0112, 0x0113, 0x0114, 0x0115, 0x0116, 0x0117,
		0x0128, 0x0129, 0x012a, 0x012b, 0x012c, 0x012d, 0x0104, 0x0105, 0x010a, 0x010b, 0x0152, 0x0153, 0x0154,
		0x0155, 0x0124, 0x0125, 0x0158, 0x0159, 0x015a, 0x015b, 0x014a, 0x014b, 0x0132, 0x0133, 0x0134, 0x003b,
		0x0032, 0x0057, 0x00b7, 0x0136, 0x0137, 0x0164, 0x0165, 0x0168, 0x0167, 0x02cc, 0x02cd, 0x02d2, 0x02d3,
		0x02d4, 0x02d5, 0x02d6, 0x02d7, 0x02d8, 0x02d9, 0x02da, 0x02db, 0x0298, 0x0299, 0x029a, 0x0058, 0x029b,
		0x0808, 0x080c, 0x080d, 0x1012, 0x1013, 0x1014, 0x1015, 0x1016, 0x1017, 0x101c, 0x101d, 0x101e, 0x101f,
	},
	{
		0x0437, 0x000a, 0x0007, 0x0006, 0x000b, 0x0013, 0x0012, 0x0023, 0x0045, 0x0044, 0x0084, 0x0085, 0x0087,
		0x0104, 0x0107, 0x0218, 0x0417, 0x0418, 0x0408, 0x0867, 0x0868, 0x086c, 0x0837, 0x0828, 0x0817, 0x0818,
		0x10ca, 0x10cb, 0x10cc, 0x10cd, 0x1068, 0x1069, 0x106a, 0x106b, 0x10d2, 0x10d3, 0x10d4, 0x10d5, 0x10d6,
		0x10d7, 0x106c, 0x106d, 0x10da, 0x10db, 0x1054, 0x1055, 0x1056, 0x1057, 0x1064, 0x1065, 0x1052, 0x1053,
		0x1024, 0x1037, 0x1038, 0x1027, 0x1028, 0x1058, 0x1059, 0x102b, 0x102c, 0x105a, 0x1066, 0x1067, 0x040f,
		0x10c8, 0x10c9, 0x105b, 0x1033, 0x1034, 0x1035, 0x206c, 0x206d, 0x204a, 0x204b, 0x204c, 0x204d, 0x2072,
		0x2073, 0x2074, 0x2075, 0x2076, 0x2077, 0x2052, 0x2053, 0x2054, 0x2055, 0x205a, 0x205b, 0x2064, 0x2065,
		0x0808, 0x080c, 0x080d, 0x1012, 0x1013, 0x1014, 0x1015, 0x1016, 0x1017, 0x101c, 0x101d, 0x101e, 0x101f,
	},
}

// begin starts an image, and reuses the memory of the last one.
func (f *fax) begin(width int) {
	f.width, f.above, f.out = width, append(f.above[:0], width, width, width), f.out[:0]
}

// add compresses a line. It is padded to four bytes with 0, which is white.
func (f *fax) add(dots []byte) {
	f.line = findChanges(f.line[:0], dots, f.width)
	// The names are those of T.6: a0 is the position, a1 the next change in this line, and b1 the next such change above.
	for a0, a, b := -1, 0, 0; a0 < f.width; {
		for b = max(b-2, 0)&^1 | a&1; f.above[b] <= a0; b += 2 {
		}
		a1, b1, b2 := f.line[a], f.above[b], f.above[min(b+1, len(f.above)-1)]
		switch moved := a1 - b1; {
		case b2 < a1:
			f.put(faxPass)
			a0 = b2
		case -3 <= moved && moved <= 3:
			f.put(faxVertical[moved+3])
			a0, a = a1, a+1
		default:
			f.put(faxHorizontal)
			f.run(a&1, a1-max(a0, 0))
			f.run(a&1^1, f.line[a+1]-a1)
			a0, a = f.line[a+1], a+2
		}
	}
	f.above, f.line = f.line, f.above
}

// findChanges appends where the color of a line changes, first to black. Three more changes are at its end, so that there is always a
// next one of each color.
func findChanges(out []int, dots []byte, width int) []int {
	var before uint32
	for i := 0; i < len(dots); i += 4 {
		word := binary.BigEndian.Uint32(dots[i:])
		for changes := word ^ (word>>1 | before<<31); changes != 0; {
			x := bits.LeadingZeros32(changes)
			out = append(out, 8*i+x)
			changes &^= 1 << 31 >> x
		}
		before = word
	}
	return append(out, width, width, width)
}

func (f *fax) run(color, dots int) {
	for dots >= 64 {
		n := min(dots, 2560) / 64
		f.put(faxRuns[color][63+n])
		dots -= 64 * n
	}
	f.put(faxRuns[color][dots])
}

func (f *fax) put(c faxCode) {
	n := bits.Len16(uint16(c)) - 1
	f.pending = f.pending<<n | uint64(c)&^(1<<n)
	for f.n += n; f.n >= 8; f.n -= 8 {
		f.out = append(f.out, byte(f.pending>>(f.n-8)))
	}
}

// end returns the compressed image, which is valid until the next one begins.
func (f *fax) end() []byte {
	f.put(faxEndOfLine)
	f.put(faxEndOfLine)
	f.put(1 << ((8 - f.n) % 8)) // fills the last byte
	return f.out
}
