package render

import (
	"bytes"
	"io"

	"github.com/klippa-app/go-pdfium/requests"

	"printq/internal/texts"
)

// A part is a PDF with some pages of a document: those that follow the first ones.
type part struct {
	file
	before, pages int
}

// partPages has the lengths of the parts. PDFium has to read every page that it deletes. So the pages of a long document are taken
// from a short part, which is cut from a longer part. Both are kept for the next pages.
var partPages = [...]int{100, 10}

const (
	partSize   = 32 << 20 // of the largest part that is kept, in bytes
	shortPages = 30       // up to this length, a shorter part saves little
	// cutPages is the length up to which a part is made by deleting the other pages, which keeps all else of the document. The
	// time for that grows with the square of the length.
	cutPages = 1000
)

// partWith returns a part with the pages from first to last. It may be the whole document.
func (d *pdf) partWith(first, last int) part {
	from := part{d.file, 0, d.pages}
	for i, n := range partPages {
		if from.pages <= max(n, shortPages) || last-first >= n {
			continue
		}
		p := &d.parts[i]
		if first <= p.before { // the job prints in reverse order
			*p = d.newPart(from, max(from.before+1, last-n+1), n)
		} else if last > p.before+p.pages {
			*p = d.newPart(from, first, n)
		}
		from = *p
	}
	return from
}

// newPart returns up to n pages of a part, from first on. If that fails, it returns the whole part.
func (d *pdf) newPart(from part, first, n int) part {
	n = min(n, from.before+from.pages-first+1)
	var saved []byte
	if from.pages > cutPages {
		saved = d.copyPart(first, n)
	}
	if saved == nil {
		saved = d.cutPart(from, first, n)
	}
	if saved == nil {
		return from
	}
	return part{bytes.NewReader(saved), first - 1, n}
}

// cutPart returns a part without all but n pages from first on, or nil.
func (d *pdf) cutPart(from part, first, n int) []byte {
	kept, err := d.keepOnly(from, sequence(first, n))
	if err != nil {
		return nil
	}
	defer kept.close()
	var b limitedBuffer
	if kept.content.Prune() != nil || d.save(kept.document, &b) != nil {
		return nil
	}
	return b.Bytes()
}

// fieldOrLayer finds the types of their dictionaries, as PDFium writes them. A match inside a stream only costs time.
var fieldOrLayer = texts.LazyRegexp(`/(?:Subtype/Widget|Type/OC(?:G|MD))\b`)

// copyPart returns a PDF with copies of n pages from first on, or nil if they are better cut out. Copies lose the document's
// form and the states of its layers, so they must have neither fields nor layers.
func (d *pdf) copyPart(first, n int) []byte {
	saved, err := d.saveCopies(sequence(first-1, n))
	if err != nil || fieldOrLayer().Match(saved) {
		return nil
	}
	return saved
}

func sequence(first, n int) []int {
	numbers := make([]int, n)
	for i := range numbers {
		numbers[i] = first + i
	}
	return numbers
}

// saveCopies returns a PDF with copies of the pages with these indexes. Its dictionaries are neither compressed nor encrypted.
// After an error, it returns as much as it has.
func (d *pdf) saveCopies(indexes []int) ([]byte, error) {
	created, err := d.pdfium.FPDF_CreateNewDocument(&requests.FPDF_CreateNewDocument{})
	if err != nil {
		return nil, err
	}
	defer closePDF(d.pdfium, created.Document)
	var b limitedBuffer
	_, err = d.pdfium.FPDF_ImportPagesByIndex(&requests.FPDF_ImportPagesByIndex{Source: d.document, Destination: created.Document, PageIndices: indexes})
	if err == nil {
		err = d.save(created.Document, &b)
	}
	return b.Bytes(), err
}

// A limitedBuffer takes no more than partSize.
type limitedBuffer struct{ bytes.Buffer }

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if b.Len()+len(p) > partSize {
		return 0, io.ErrShortWrite
	}
	return b.Buffer.Write(p)
}
