package document

import (
	"io"
	"math"
)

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

// longestCommand returns Found.LongestCommand for a document that s has read.
func longestCommand(s scanner) uint32 {
	var longest int64
	var known bool
	switch s := s.(type) {
	case *labelScanner:
		longest, known = s.longest, true
	case *whole:
		switch c := s.count.(type) {
		case *lineCounter:
			longest, known = c.longest, !c.unknown
		case *xlCounter:
			longest, known = c.longest, !c.unknown
		case *receiptCounter:
			longest, known = max(c.Longest(), c.Missing()), c.Known()
		}
	}
	if !known {
		return 0
	}
	return uint32(min(max(longest, 1), math.MaxUint32))
}

type counterWriter struct{ pageCounter }

func (w counterWriter) Write(p []byte) (int, error) {
	w.write(p)
	return len(p), nil
}
