package render

import (
	"bytes"
	"io"
)

// A part is a PDF with some pages of a document: those that follow the first ones.
type part struct {
	file
	before, pages int
}

// PDFium takes longer to delete a page the more pages a document has. So single pages of a long one are taken from a part of
// it, which is kept for the next ones.
const (
	partPages = 100
	partSize  = 32 << 20 // of the largest part that is kept, in bytes
)

// partWith returns a part with the pages from first to last. It may be the whole document.
func (d *pdf) partWith(first, last int) part {
	whole := part{d.file, 0, d.pages}
	if d.pages <= partPages || last-first >= partPages {
		return whole
	}
	if first <= d.part.before || last > d.part.before+d.part.pages {
		d.part = part{before: first - 1, pages: min(partPages, d.pages-first+1)}
		pages := make([]int, d.part.pages)
		for i := range pages {
			pages[i] = first + i
		}
		var b limitedBuffer
		if d.savePart(whole, pages, &b) == nil {
			d.part.file = bytes.NewReader(b.Bytes())
		} else {
			d.part = whole
		}
	}
	return d.part
}

func (d *pdf) savePart(from part, pages []int, w io.Writer) error {
	kept, err := d.keepOnly(from, pages)
	if err != nil {
		return err
	}
	defer kept.close()
	return d.save(kept.document, w)
}

// A limitedBuffer takes no more than partSize.
type limitedBuffer struct{ bytes.Buffer }

func (b *limitedBuffer) Write(p []byte) (int, error) {
	if b.Len()+len(p) > partSize {
		return 0, io.ErrShortWrite
	}
	return b.Buffer.Write(p)
}
