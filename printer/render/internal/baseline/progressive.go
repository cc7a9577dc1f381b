package baseline

import "math/bits"

// A band is the part of each block that a scan holds (annex G). In a sequential JPEG, that is the whole block.
type band struct {
	from, to int  // the first and the last coefficient
	refines  bool // the scan adds one bit to coefficients of an earlier scan
	last     bool // the scan has their lowest bit
}

func (b band) needsDC() bool { return b.from == 0 && !b.refines }

// coefficients returns a bit for each coefficient of the band.
func (b band) coefficients() uint64 { return 2<<b.to - 1<<b.from }

// valid reports whether a progressive scan of that many components may have the band.
func (b band) valid(components int) bool {
	if b.from == 0 {
		return b.to == 0
	}
	return b.from <= b.to && b.to < 64 && components == 1
}

func (s *skipper) peek() uint32 { return peek(s.data[:cap(s.data)], s.at) }

// skipDC passes over a block in a progressive scan of DC coefficients, and reports whether its code is valid.
func (s *skipper) skipDC(b band, t *table) bool {
	if b.refines {
		s.at++
		return true
	}
	c := t.find(s.peek())
	s.at += uint(c.length + c.symbol)
	return c.length != 0
}

// skipAC does the same for AC coefficients, and adds the new ones to nonzero. A refining scan has one correction bit for each
// coefficient that was nonzero before, and its runs of zeros do not count those coefficients.
func (s *skipper) skipAC(b band, t *table, nonzero *uint64) bool {
	ahead, corrected := b.coefficients(), uint64(0)
	if b.refines {
		corrected = *nonzero
	}
	for s.empty == 0 && ahead != 0 {
		c := t.find(s.peek())
		if c.length == 0 {
			return false
		}
		run, size := c.symbol>>4, c.symbol&15
		s.at += uint(c.length + size)
		if size == 0 && c.symbol != sixteenZeros {
			s.empty = 1<<run + int(s.peek()>>(32-run))
			s.at += uint(run)
			break
		}
		zeros := ahead &^ corrected
		for range run {
			zeros &= zeros - 1
		}
		target := zeros & -zeros // the lowest bit
		if size != 0 {
			*nonzero |= target
		}
		passed := ahead & (target<<1 - 1)
		s.at += uint(bits.OnesCount64(passed & corrected))
		ahead &^= passed
	}
	s.at += uint(bits.OnesCount64(ahead & corrected))
	s.empty = max(0, s.empty-1)
	return true
}
