package raw

import (
	"bufio"

	"printq/printer/codec/escpos"
)

// escposLength returns the length of the ESC/POS command with which r continues, including its data, in which any bytes may
// occur. It reads no further than the command. ok is false if the length cannot be told from the first maxLine bytes.
func escposLength(r *bufio.Reader) (n int64, ok bool) {
	ok = true
	n, _ = escpos.Length(func(at int64) int64 {
		p, err := r.Peek(int(min(at, maxLine) + 1))
		if ok = ok && err == nil; !ok {
			return 0
		}
		return int64(p[at])
	})
	return n, ok
}
