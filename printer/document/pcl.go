package document

// pclCounter counts the pages of PCL 5: those that end with a form feed, and those that a reset or the end of the
// document ejects. Binary payloads are skipped. (HP, PCL 5 Printer Language Technical Reference, chapter 2: an escape
// sequence has two characters, or it consists of ESC, a parameterized character, a group character, and values with
// their characters, of which the last is upper-case.)
type pclCounter struct {
	state   pclState
	prefix  [2]byte // parameterized and group character
	value   int
	skip    int
	dirty   bool // something is on the page
	lines   int  // line feeds on the page
	pjl     bool // between the Universal Exit Language and the document
	count   int
	read    int64
	unknown bool
	start   [8]byte
	oneCopy bool // requests for copies are ignored
	scope   copyScope
}

type pclState uint8

const (
	pclText pclState = iota
	pclEscape
	pclGroup
	pclValue
)

func (c *pclCounter) write(p []byte) {
	for i := 0; i < len(p); i++ {
		if c.skip > 0 {
			n := min(c.skip, len(p)-i)
			c.skip -= n
			i += n - 1
			c.read += int64(n)
			continue
		}
		if c.read < int64(len(c.start)) {
			c.start[c.read] = p[i]
			c.unknown = c.unknown || c.read == 7 && string(c.start[:]) == ") HP-PCL" // PCL XL, another language
		}
		c.read++
		c.byte(p[i])
	}
}

func (c *pclCounter) byte(b byte) {
	switch c.state {
	case pclText:
		c.text(b)
	case pclEscape:
		c.state = pclText
		if b == 'E' {
			c.eject()
			c.scope.copies = 0
		} else if b >= '!' && b <= '/' {
			c.prefix[0] = b
			c.value = 0
			c.state = pclGroup
		}
	case pclGroup:
		c.prefix[1], c.state = b, pclValue
		if b >= '0' && b <= '9' || b == '-' || b == '+' || b >= '@' && b <= '^' { // no group character
			c.prefix[1] = 0
			c.parameter(b)
		}
	case pclValue:
		c.parameter(b)
	}
}

func (c *pclCounter) text(b byte) {
	switch {
	case b == 0x1b:
		c.state, c.pjl = pclEscape, false
	case b == '\f':
		c.scope.page()
		c.count++
		c.dirty = false
		c.lines = 0
		c.pjl = false
	case c.pjl:
	case b == '\n':
		c.lines++
		c.unknown = c.unknown || c.lines > textLines // the printer may begin a page by itself
	case b > ' ':
		c.dirty = true
	}
}

func (c *pclCounter) parameter(b byte) {
	switch {
	case b >= '0' && b <= '9':
		c.value = min(c.value*10+int(b-'0'), 1<<30)
	case b >= '@' && b <= '^':
		c.state = pclText
		c.command(b)
	case b >= '`' && b <= '~':
		c.command(b - 'a' + 'A')
	case b == 0x1b:
		c.state = pclEscape
	}
}

// command carries out one value of a sequence. Some are followed by as many bytes of payload.
func (c *pclCounter) command(b byte) {
	switch string(append(c.prefix[:], b)) {
	case "&pX", "*bV", "*bW": // transparent text, raster data
		c.skip, c.dirty = c.value, true
	case "&lX": // copies
		c.scope.copies = c.value
		c.unknown = c.unknown || c.value > 1 && !c.oneCopy
	case "&lA", "&lO", "&lH", "&lP", "&lS": // page size, orientation, paper source, page length, duplex eject the page
		c.unknown = c.unknown || c.dirty
	case "&fX": // running a macro, which may contain pages
		c.unknown = c.unknown || c.value >= 2 && c.value <= 4
	default:
		if b == 'W' {
			c.skip = c.value
		}
	}
	if c.prefix[0] == '%' && b == 'X' { // Universal Exit Language
		c.eject()
		c.scope.leave()
		c.pjl = true
	}
	c.value = 0
}

func (c *pclCounter) eject() {
	if c.dirty {
		c.scope.page()
		c.count++
	}
	c.dirty, c.lines = false, 0
}

func (c *pclCounter) pages() int {
	if c.unknown {
		return 0
	}
	if c.dirty {
		c.scope.page()
		return c.count + 1
	}
	return c.count
}

func (*pclCounter) run() Run { return Run{} }
