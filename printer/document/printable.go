package document

import (
	"encoding/binary"
	"math/bits"
)

// skipPrintable returns the first index from i on that has no printable ASCII character. Every submit of a text looks at its
// head several times, so it tests eight bytes at once.
func skipPrintable(b []byte, i int) int {
	const each = 0x0101010101010101
	for ; i+8 <= len(b); i += 8 {
		// A borrow or a carry can only mark bytes after the first one that is not printable.
		w := binary.LittleEndian.Uint64(b[i:])
		if others := ((w - ' '*each) | (w + each) | w) & (0x80 * each); others != 0 {
			return i + bits.TrailingZeros64(others)/8
		}
	}
	for i < len(b) && b[i] >= ' ' && b[i] <= '~' {
		i++
	}
	return i
}
