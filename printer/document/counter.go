package document

import (
	"io"

	"printq/internal/texts"
	"printq/printer/codec/ql"
	"printq/printer/language"
)

// MaxUnits is the largest number of units that a document is cut into; a document with more is a single unit.
// Multiplied by the largest number of copies (9999), it still fits into the 31 bits of an IPP integer.
const MaxUnits = 200_000

// A scanner finds the units of a document in one format while the document streams through it.
type scanner interface {
	// write takes the next bytes and calls unit for each unit that ends in them.
	write(p []byte, unit func(Span))
	// rest returns the unit that the end of the document completes, if there is one.
	rest() (Span, bool)
	// pages returns the number of pages if the document ended here; 0: not known.
	pages() int
	// broken reports whether a document that ended here would violate its format. It is then printed whole.
	broken() bool
}

func newScanner(edition uint32, format string) scanner {
	if format = Canonical(format); lineSyntaxes[format] != nil && edition >= piecesEdition {
		return &whole{count: newLineCounter(format)}
	}
	if format == ESCPOS && edition >= piecesEdition || isStar(format) && edition >= starEdition {
		return &whole{count: newReceiptCounter(format)}
	}
	switch format {
	case Text:
		return &textScanner{trims: edition > 0}
	case PWG:
		return newRasterScanner(pwgFormat())
	case ZPL:
		if edition > 0 {
			l := newLabelScanner()
			l.edition = edition
			return l
		}
		return newZPLScanner()
	case PDF:
		return newPDFScanner()
	case URF:
		return newRasterScanner(urfFormat())
	case PostScript:
		return &dscScanner{readsCode: edition >= 2}
	case PCLXL:
		if edition >= 2 {
			return &whole{count: new(xlCounter)}
		}
	case PCL:
		return &whole{count: new(pclCounter)}
	case language.QL:
		if edition > layersEdition {
			return new(qlScanner)
		} else if edition == layersEdition {
			return &qlScanner{Scanner: ql.Scanner{Unknown: ql.RowDensity}}
		}
	case JPEG, PNG:
		return &whole{count: fixed(1)}
	case GIF:
		if edition > 0 {
			return &whole{count: fixed(1)}
		}
	}
	return &whole{count: fixed(0)}
}

// A Counter counts the pages and units of a document that is written to it.
type Counter struct {
	scan  scanner
	units int
	begun bool
	pjl   []byte // a PJL header, and what follows it
}

// NewCounter returns a Counter for a document in the given format.
func NewCounter(format string) *Counter { return &Counter{scan: newScanner(0, format)} }

// CountUnits returns the number of units of a document that [Read] has found separable under the given edition.
func CountUnits(edition uint32, format string, payload io.Reader) (int, error) {
	c := &Counter{scan: newScanner(edition, format)}
	_, err := io.Copy(c, payload)
	return c.Units(), err
}

// maxPJL is how much of a document is searched for a PJL header.
const maxPJL = 16 << 10

// Write never fails.
func (c *Counter) Write(p []byte) (int, error) {
	if len(p) > 0 {
		if c.begun && len(c.pjl) > 0 || !c.begun && p[0] == 0x1b {
			c.pjl = append(c.pjl, p[:min(len(p), maxPJL-len(c.pjl))]...)
		}
		c.begun = true
	}
	c.scan.write(p, func(Span) { c.units++ })
	return len(p), nil
}

var pjlCopies = texts.LazyRegexp(`(?i)@PJL[^\r\n]*\b(?:COPIES|QTY)\s*=\s*0*([0-9]+)`)

// Pages returns the number of pages or labels that the document prints, or 0 if it is not known for certain. A document
// that asks for copies of its own, in a PJL header, has an unknown number.
func (c *Counter) Pages() int {
	for _, copies := range pjlCopies().FindAllSubmatch(c.pjl, -1) {
		if string(copies[1]) != "1" {
			return 0
		}
	}
	return c.scan.pages()
}

// Units returns the number of units that Split will cut the document into, at least 1.
func (c *Counter) Units() int {
	n := c.units
	if _, ok := c.scan.rest(); ok {
		n++
	}
	if c.scan.broken() || n == 0 || n > MaxUnits {
		return 1
	}
	return n
}
