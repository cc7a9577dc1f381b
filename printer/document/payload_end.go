package document

import "io"

// OpenPayload returns a writer for a document, and a function that says how many bytes of binary data its last command still lacks.
// A printer would take them from whatever comes next, even from PJL. They are known for PCL 5 and PCL XL, and 0 for other formats.
func OpenPayload(format string) (w io.Writer, missing func() int64) {
	switch Canonical(format) {
	case PCL:
		c := new(pclCounter)
		return counterWriter{c}, func() int64 { return int64(c.skip) }
	case PCLXL:
		c := new(xlCounter)
		return counterWriter{c}, func() int64 {
			if c.unknown {
				return 0
			}
			if c.state == xlLength {
				c.write(make([]byte, c.left))
				return int64(c.size) + c.skip // spare zeros are white space
			}
			return int64(c.left) + c.skip
		}
	}
	return io.Discard, func() int64 { return 0 }
}

type counterWriter struct{ pageCounter }

func (w counterWriter) Write(p []byte) (int, error) {
	w.write(p)
	return len(p), nil
}
