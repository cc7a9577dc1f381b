package document

import (
	"bytes"
	"io"
)

const (
	pdfMaxDepth = 64      // of nested dictionaries
	pdfMaxPages = 100_000 // which bounds pdfCounter.tree
)

// newPDFScanner counts; it never cuts.
func newPDFScanner() scanner { return &whole{count: &pdfCounter{tree: map[int]int{}}} }

// pdfCounter counts the pages of a PDF in one pass (ISO 32000-1 §7.7.3). The count is known only if the page tree's
// root and the page objects agree on it. Whatever cannot be read, such as an encrypted object stream, makes it unknown.
//
// Objects are told apart by their numbers, because an incremental update appends a new version of each page that it
// changes.
type pdfCounter struct {
	lexer   pdfLexer
	numbers [2]int    // the last two integers outside of dictionaries
	object  int       // number of the current object; 0: none
	dicts   []pdfDict // open dictionaries, outermost first
	last    pdfDict   // the outermost dictionary that ended last: that of the stream, if one follows
	// tree holds pdfPage for each page object, and the /Count of each root.
	tree    map[int]int
	headers int // more than one: several files in one
	unknown bool
	// portfolio says that the pages are only a cover for embedded files (§12.3.5).
	portfolio bool
	survey    *pdfSurvey // nil: only the pages are counted

	inStream bool
	pending  []byte        // the last bytes of the stream, which may be the beginning of "endstream"
	objStm   []byte        // content of an object stream
	inflater io.ReadCloser // of object streams; nil before the first one
	buffer   []byte
	read     int64 // bytes of the document
	work     int64 // done on object streams, see workLeft
}

const pdfPage = -1

var endstream = []byte("endstream")

func (c *pdfCounter) write(p []byte) {
	c.read += int64(len(p))
	for len(p) > 0 && (!c.unknown || c.resume()) {
		if c.inStream {
			p = c.skipStream(p)
			continue
		}
		p = p[c.lexer.next(p, c.token):]
		if c.lexer.stream {
			c.lexer, c.inStream = pdfLexer{}, true
		}
	}
}

// token handles a token outside of streams.
func (c *pdfCounter) token(t []byte) {
	n := len(c.dicts)
	switch {
	case t[0] == '%':
		if bytes.Contains(t, []byte("%PDF-")) {
			c.headers++
		}
	case string(t) == "<<":
		c.dicts = append(c.dicts, pdfDict{})
		c.unknown = c.unknown || n == pdfMaxDepth
	case string(t) == ">>" && n > 0:
		c.last, c.dicts = c.dicts[n-1], c.dicts[:n-1]
		if c.survey != nil {
			c.survey.note(&c.last)
		}
		if n > 1 {
			c.dicts[n-2].token(t)
		} else {
			c.define(&c.last)
		}
	case string(t) == "endstream": // the previous stream contains the word, and did not end there
		c.unknown = true
	case n > 0:
		c.dicts[n-1].token(t)
	case string(t) == "obj":
		c.begin(c.numbers[0])
	default:
		c.numbers = [2]int{c.numbers[1], pdfInteger(t)}
	}
}

// begin starts an object, which replaces an earlier one of the same number.
func (c *pdfCounter) begin(number int) {
	c.object = number
	delete(c.tree, number)
}

// define adds the current object to the tree if it belongs there.
func (c *pdfCounter) define(d *pdfDict) {
	switch {
	case c.object <= 0:
	case d.values[pdfType] == "/Catalog":
		c.portfolio = d.values[pdfCollection] != ""
	case d.values[pdfType] == "/Page":
		c.tree[c.object] = pdfPage
	case d.values[pdfType] == "/Pages" && d.values[pdfParent] == "":
		c.tree[c.object] = max(pdfInteger(d.values[pdfCount]), 0)
	}
	c.object = 0
	c.unknown = c.unknown || len(c.tree) > pdfMaxPages
}

func (c *pdfCounter) pages() int {
	state := c.lexer.state
	if c.unknown || c.inStream || c.headers > 1 || len(c.dicts) > 0 || state != pdfNone && state != pdfWord && state != pdfComment {
		return 0
	}
	roots := 0
	count := 0
	pages := 0
	for _, n := range c.tree {
		if n == pdfPage {
			pages++
		} else {
			roots, count = roots+1, n
		}
	}
	if roots != 1 || count != pages {
		return 0
	}
	return count
}

func (*pdfCounter) run() Run { return Run{} }

// skipStream skips to the end of a stream and returns what follows. It keeps the bytes of an object stream.
func (c *pdfCounter) skipStream(p []byte) (rest []byte) {
	piece := p[:min(len(p), 4<<10)] // the stream may be short and p long
	c.pending = append(c.pending, piece...)
	end := bytes.Index(c.pending, endstream)
	if end < 0 {
		cut := max(0, len(c.pending)-len(endstream)+1)
		c.keep(c.pending[:cut])
		c.pending = c.pending[:copy(c.pending, c.pending[cut:])]
		return p[len(piece):]
	}
	c.keep(c.pending[:end])
	rest = p[len(piece)-(len(c.pending)-end-len(endstream)):]
	c.pending, c.inStream = c.pending[:0], false
	if c.last.isObjStm() {
		if err := c.readObjStm(c.last); err != nil {
			c.unknown = true
		}
		c.objStm = nil
	}
	return rest
}

func (c *pdfCounter) keep(p []byte) {
	if c.last.isObjStm() {
		c.objStm = append(c.objStm, p...)
		c.unknown = c.unknown || len(c.objStm) > pdfMaxObjStm
	}
}
