package document

import "bytes"

// xlCounter counts the pages of PCL XL (HP, PCL XL Feature Reference, appendix B: tags). After a header line, a stream is a
// series of tags. Each value is followed by the number of its attribute, and the attributes by their operator.
type xlCounter struct {
	state     xlState
	bigEndian bool
	line      []byte // the beginning of a line outside of a stream
	skip      int64  // bytes of data to pass over

	number     uint32 // the last one that was read, or is being read
	size, left int    // its bytes, and those that are missing
	value      uint32 // the last single value
	element    int64  // bytes of each element of the array
	longest    int64  // the largest array or embedded data, with its length

	inSession, inPage bool
	count             int
	unknown           bool
	oneCopy           bool // requests for copies are ignored
	scope             copyScope
}

// An xlState says what the next byte belongs to.
type xlState uint8

const (
	xlOutside xlState = iota // PJL, or the header of a stream
	xlTag
	xlLengthTag // of an array
	xlValue
	xlAttribute
	xlLength // of an array or of embedded data
)

// Operators and attributes.
const (
	xlBeginSession, xlEndSession = 0x41, 0x42
	xlBeginPage, xlEndPage       = 0x43, 0x44
	xlExecStream, xlPassThrough  = 0x5e, 0xbf

	xlPageCopies, xlVendorDataLength = 0x31, 0x92
)

// xlSizes are those of ubyte, uint16, uint32, sint16, sint32 and real32, by the low three bits of a value's tag.
var xlSizes = [8]int{1, 2, 4, 2, 4, 4}

// isXL reports whether head begins with the header of a binary stream, whose first byte gives the byte order.
func isXL(head []byte) bool {
	return hasPrefix(head, ") HP-PCL XL;") || hasPrefix(head, "( HP-PCL XL;")
}

func (c *xlCounter) write(p []byte) {
	for len(p) > 0 && !c.unknown {
		if c.skip > 0 {
			n := min(c.skip, int64(len(p)))
			c.skip, p = c.skip-n, p[n:]
			continue
		}
		switch b := p[0]; c.state {
		case xlOutside:
			c.outside(b)
		case xlTag:
			c.tag(b)
		case xlLengthTag:
			c.unknown = b != 0xc0 && b != 0xc1
			c.expect(xlLength, xlSizes[b&7])
		default:
			c.digit(b)
		}
		p = p[1:]
	}
}

func (c *xlCounter) outside(b byte) {
	const maxLine = 256
	switch {
	case b == '\n':
		rest, copies := c.afterPJL()
		c.unknown = copies && !c.oneCopy || len(rest) > 0 && !isXL(rest)
		if isXL(rest) {
			c.state, c.bigEndian = xlTag, rest[0] == '('
		}
		c.line = c.line[:0]
	case len(c.line) < maxLine && b != 0:
		c.line = append(c.line, b)
	}
}

// afterPJL returns what the line has apart from PJL, and whether that asks for copies.
func (c *xlCounter) afterPJL() (rest []byte, copies bool) {
	h := parseHeader(c.line)
	return bytes.TrimLeft(bytes.TrimPrefix(c.line[h.size:], []byte(pclReset)), pjlPadding), h.asksForCopies()
}

func (c *xlCounter) tag(b byte) {
	size := xlSizes[b&7]
	switch kind := b &^ 7; {
	case kind == 0xc0 && size > 0:
		c.expect(xlValue, size)
	case b == 0xf8, b == 0xf9:
		c.expect(xlAttribute, size)
	case xlBeginSession <= b && b <= xlPassThrough:
		c.operator(b)
	case kind == 0xc8 && size > 0:
		c.state, c.element = xlLengthTag, int64(size)
	case kind == 0xd0 && size > 0: // a point
		c.skip = 2 * int64(size)
	case kind == 0xe0 && size > 0: // a box
		c.skip = 4 * int64(size)
	case b == 0xfa:
		c.element = 1
		c.expect(xlLength, 4)
	case b == 0xfb:
		c.element = 1
		c.expect(xlLength, 1)
	case b == esc: // of the Universal Exit Language
		c.scope.leave()
		c.state = xlOutside
		c.line = append(c.line, b)
		c.unknown = c.inSession
	default:
		c.unknown = b != 0 && b != ' ' && (b < '\t' || b > '\r')
	}
}

func (c *xlCounter) expect(state xlState, size int) {
	c.state = state
	c.number = 0
	c.size = size
	c.left = size
}

// digit takes the next byte of a number.
func (c *xlCounter) digit(b byte) {
	if c.bigEndian {
		c.number = c.number<<8 | uint32(b)
	} else {
		c.number |= uint32(b) << (8 * (c.size - c.left))
	}
	if c.left--; c.left > 0 {
		return
	}
	switch c.state {
	case xlValue:
		c.value = c.number
	case xlLength:
		c.skip = int64(c.number) * c.element
		c.longest = max(c.longest, int64(c.size)+c.skip)
	case xlAttribute: // printers differ in how they report copies, and a maker's own data need not have a tag
		c.unknown = c.number == xlPageCopies && c.value != 1 && !c.oneCopy || c.number == xlVendorDataLength && c.value != 0
		if c.number == xlPageCopies {
			c.scope.copies = int(c.value)
		}
	}
	c.state = xlTag
}

func (c *xlCounter) operator(b byte) {
	switch b {
	case xlBeginSession, xlEndSession:
		c.unknown = c.inPage || c.inSession == (b == xlBeginSession)
		c.inSession = !c.inSession
	case xlBeginPage:
		c.unknown, c.inPage = c.inPage || !c.inSession, true
	case xlEndPage:
		c.unknown, c.inPage = !c.inPage, false
		c.count++
		c.scope.page()
		c.scope.copies = 0
	case xlExecStream: // between pages, a stored stream may have pages of its own
		c.unknown = !c.inPage
	case xlPassThrough: // so may PCL 5
		c.unknown = true
	}
}

func (c *xlCounter) pages() int {
	if rest, _ := c.afterPJL(); c.unknown || c.inSession || len(rest) > 0 {
		return 0
	}
	return c.count
}

func (*xlCounter) run() Run { return Run{} }
