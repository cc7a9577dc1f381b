package baseline

import (
	"bytes"
	"encoding/binary"
)

const (
	// window is how many bytes of a scan are copied at a time.
	window = 16 << 10
	// maxSurplus is how many bytes other than zeros may follow the last block. Some encoders leave a few.
	maxSurplus = 64
	// minGap is how many zeros in a row may be a lost sector.
	minGap = 512
)

// Damaged reports whether the data of a sequential JPEG with one scan is too short for the given number of lines, has a gap of
// zeros that makes it too long, or has an invalid code or restart marker. It reports false for other kinds of JPEG.
// Unlike [Clean], it computes no coefficients, and accepts the oddities that decoders accept.
func Damaged(file []byte, lines int) bool {
	var h header
	scan, ok := h.read(file)
	return ok && !h.covers(scan, lines)
}

// covers reports whether a scan has the blocks for the first lines of the image.
func (h *header) covers(scan []byte, lines int) bool {
	width, height := 0, 0 // of a minimum coded unit
	for _, c := range h.components {
		width, height = max(width, 8*c.across), max(height, 8*c.down)
	}
	across, down := (h.size.X+width-1)/width, (min(lines, h.size.Y)+height-1)/height
	s := skipper{scan: scan, data: make([]byte, 0, window+3*maxBlock)}
	for unit := range across * down {
		if h.interval > 0 && unit > 0 && unit%h.interval == 0 && !s.restart(unit/h.interval-1) {
			return false
		}
		for _, c := range h.components {
			for range c.across * c.down {
				if !s.skipBlock(h.tables[c.dc], h.tables[c.ac]) {
					return false
				}
			}
		}
	}
	// A run of zeros can decode to extra blocks, which leaves data unread. Some scanners also write surplus data, so unread data counts
	// as damage only after such a run.
	read := scan[:len(scan)-len(s.scan)-len(s.data[s.at/8:])]
	return lines != h.size.Y || s.skipPadding() || !bytes.Contains(read, make([]byte, minGap))
}

// A skipper passes over the blocks of a scan.
type skipper struct {
	scan  []byte // what follows data
	data  []byte // without stuffed bytes
	at    uint   // the next bit of data
	ended bool   // a marker or the end of the file follows data
}

// fill drops the data that has been read, and appends more.
func (s *skipper) fill() {
	n := min(len(s.scan), window)
	if n < len(s.scan) && s.scan[n-1] == 0xff {
		n++
	}
	data, rest := unstuff(append(s.data[:0], s.data[s.at/8:]...), s.scan[:n])
	s.data, s.at, s.scan = data, s.at%8, s.scan[n-len(rest):]
	s.ended = len(rest) > 0 || len(s.scan) == 0
}

// skipBlock reports whether a whole block follows.
func (s *skipper) skipBlock(dc, ac *table) bool {
	if !s.ended && len(s.data)-int(s.at/8) < maxBlock {
		s.fill()
	}
	padded := s.data[:cap(s.data)]
	c := dc.find(peek(padded, s.at))
	if c.length == 0 {
		return false
	}
	at := s.at + uint(c.length+c.symbol)
	for k := 1; ; {
		next := binary.BigEndian.Uint64(padded[at/8:]) << (at % 8)
		for range 2 { // a coefficient has at most 26 bits
			c = ac.find(uint32(next >> 32))
			n := uint(c.length + c.symbol&15)
			at, next, k = at+n, next<<(n&63), k+int(c.symbol>>4)+1
			if c.symbol == endOfBlock || k >= 64 {
				s.at = at
				return c.length != 0 && at <= uint(8*len(s.data))
			}
		}
	}
}

// skipPadding advances to the next marker, and reports whether it skipped only padding.
func (s *skipper) skipPadding() bool {
	for surplus := 0; ; s.fill() {
		rest := s.data[s.at/8:]
		surplus += len(rest) - bytes.Count(rest, []byte{0})
		if s.at = uint(8 * len(s.data)); s.ended {
			return surplus <= maxSurplus
		}
	}
}

// restart reports whether the restart marker with that index follows.
func (s *skipper) restart(index int) (ok bool) {
	if s.skipPadding() {
		for len(s.scan) > 0 && s.scan[0] == 0xff {
			s.scan = s.scan[1:]
		}
		s.scan, ok = bytes.CutPrefix(s.scan, []byte{rst0 + byte(index%8)})
		s.ended = false
	}
	return ok
}
