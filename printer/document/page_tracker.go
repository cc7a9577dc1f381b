package document

import "bytes"

// A PageTracker follows PCL 5 or plain text as it is sent, to find a place where the document can end early.
type PageTracker struct {
	counter pclCounter
	xl      bool // the document was declared as PCL 5, but is PCL XL
}

// Advance records that p was sent.
func (t *PageTracker) Advance(p []byte) {
	t.counter.write(p)
	t.xl = t.xl || bytes.Contains(p, []byte(" HP-PCL XL;"))
}

// PageEnd returns the length of p up to and including the first form feed that is not part of an image or a font, or 0 if there is none.
// It does not advance.
func (t *PageTracker) PageEnd(p []byte) int {
	if t.xl {
		return 0
	}
	c := pclCounter{state: t.counter.state, prefix: t.counter.prefix, value: t.counter.value, skip: t.counter.skip}
	for i, b := range p {
		if b == '\f' && c.skip == 0 && c.state == pclText {
			return i + 1
		}
		c.write(p[i : i+1])
	}
	return 0
}
