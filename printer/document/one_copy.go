package document

import (
	"bytes"
	"io"
)

// CountOneCopy returns a writer for a document, and a function that returns the pages of one copy once all of it is written.
// Unlike a [Counter], it ignores the document's own requests for copies. It counts PCL 5, PCL XL, PostScript and PDF, with or
// without PJL. The result is 0 if the pages are not known for certain.
func CountOneCopy() (w io.Writer, pages func() int) {
	c := new(copyCounter)
	return counterWriter{c}, c.pages
}

type copyCounter struct {
	head []byte
	scan scanner // nil until the head has shown the language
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
		c.scan = &whole{count: &xlCounter{oneCopy: true}}
	case hasPrefix(body, "%!"):
		c.scan = new(dscScanner)
	case hasPrefix(body, "%PDF-"):
		c.scan = newPDFScanner()
	case h.language == "PCL", h.language == "" && hasPrefix(body, pclReset):
		c.scan = &whole{count: &pclCounter{oneCopy: true}}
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
	if s, ok := c.scan.(*dscScanner); ok {
		s.copies = false
	}
	return c.scan.pages()
}
