package document

import (
	"bytes"
	"io"
)

// CountOneCopy returns a writer for a document, and a function that returns the pages of one copy once all of it is written.
// Unlike a [Counter], it ignores the document's own requests for copies. It counts PCL 5, PCL XL, PostScript and PDF, with or
// without PJL. The result is 0 if the pages are not known for certain. uniform means that all pages get the same number of copies.
func CountOneCopy() (w io.Writer, pages func() (n int, uniform bool)) {
	c := new(copyCounter)
	return counterWriter{c}, c.result
}

type copyCounter struct {
	head  []byte
	scan  scanner    // nil until the head has shown the language
	scope *copyScope // of scan; nil: the language cannot ask for copies
}

func (c *copyCounter) write(p []byte) {
	if c.scan != nil {
		c.scan.write(p, func(Span) {})
	} else if c.head = append(c.head, p...); len(c.head) >= window {
		c.begin()
	}
}

func (c *copyCounter) begin() {
	const preambleEdition = 2
	h := parseHeaderEdition(preambleEdition, c.head)
	body := bytes.TrimLeft(c.head[h.size:], pjlPadding)
	switch {
	case isXL(body):
		xl := &xlCounter{oneCopy: true}
		c.scan, c.scope = &whole{count: xl}, &xl.scope
	case hasPrefix(body, "%!"):
		ps := &dscScanner{oneCopy: true}
		c.scan, c.scope = ps, &ps.scope
	case hasPrefix(body, "%PDF-"):
		c.scan = newPDFScanner()
	case h.language == "PCL", h.language == "" && hasPrefix(body, pclReset):
		pcl := &pclCounter{oneCopy: true}
		c.scan, c.scope = &whole{count: pcl}, &pcl.scope
	default:
		c.scan = &whole{count: fixed(0)}
	}
	c.head = nil
	c.write(body)
}

func (c *copyCounter) pages() int {
	if c.scan == nil {
		c.begin()
	}
	return c.scan.pages()
}

func (*copyCounter) run() Run { return Run{} }

func (c *copyCounter) result() (n int, uniform bool) {
	n = c.pages()
	return n, c.scope == nil || !c.scope.uneven
}

// A copyScope notices when the pages of a document may get different numbers of copies.
type copyScope struct {
	copies   int  // what the page description language asks for now; 0: nothing
	previous int  // the same for the previous page
	begun    bool // there was a page
	left     bool // the language has ended after a page, and PJL's settings may have ended with it
	uneven   bool
}

func (s *copyScope) page() {
	s.uneven = s.uneven || s.left || s.begun && s.copies != s.previous
	s.begun, s.previous = true, s.copies
}

func (s *copyScope) leave() { s.left = s.begun }

// postScript takes a line. Code that mentions copies inside a page may set any number.
func (s *copyScope) postScript(line []byte, part dscPart) {
	if part > dscPage {
		s.leave()
	} else if part == dscPage && (bytes.Contains(line, []byte("NumCopies")) || bytes.Contains(line, []byte("#copies"))) {
		s.uneven = true
	}
}
