package render

import (
	"bytes"
	"image"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/klippa-app/go-pdfium"

	"printq/internal/texts"
	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/printer/render/internal/display"
	"printq/printer/render/text"
)

// An engine draws pages. It has at most one document open.
type engine struct {
	pdfium  pdfium.Pdfium
	pages   pages                // of the document; nil: none is open
	surveys map[surveyKey]survey // of the open document
	flaws   Flaws                // that the current request has found
}

// pages are the pages of an open document, numbered from 1.
type pages interface {
	count() int
	size(page int) (Size, error)
	draw(page int, l Look, put sink) error
	// list describes a page that fills p.page on the upright side, and paints nothing outside p.clip, which is a part of p.page
	// and not empty. If it reports false, the whole side is rendered, and any error shows there.
	list(page int, p place, s Sheet) ([]display.Item, bool)
	// resolution returns the resolution that a single image states. Other documents have pages of a known size.
	resolution() (stated resolution, isImage bool)
	close()
}

// A sink takes the picture of a page in bands, so that only the canvas has to hold all of it. A band is an image.Gray or an
// image.RGBA with the lines from top on. It is valid during the call, which may change it. size is that of the whole picture.
type sink func(band image.Image, top int, size image.Point) error

func (e *engine) closeDocument() {
	if e.pages != nil {
		e.pages.close()
		e.pages, e.surveys = nil, nil
	}
}

// open closes the open document and opens another. A text is laid out for the paper.
func (e *engine) open(s *source, declared string, paper text.Paper) (err error) {
	e.closeDocument()
	head := make([]byte, min(s.size, blockSize))
	if _, err := io.ReadFull(s, head); err != nil {
		return failure.Damaged
	}
	_, _ = s.Seek(0, io.SeekStart)
	var opened pages
	switch format := formatOf(head, document.Canonical(declared)); {
	case format == document.JPEG && canStream(s):
		opened, err = openStreamed(e.pdfium, s)
	case format == document.JPEG, format == document.PNG, format == document.GIF:
		opened, err = openPhoto(s)
	case format == document.TIFF:
		opened, err = openScan(s)
	case format == document.PWG, format == document.URF:
		opened, err = openRaster(s, format)
	case format == document.PDF:
		junk := int64(max(0, bytes.Index(head, []byte("%PDF")))) // PDFium skips no more than 1 KiB
		opened, err = openWithUnits(e.pdfium, io.NewSectionReader(s, junk, s.size-junk))
	case format == document.Text:
		opened, err = openText(s, paper)
	default:
		err = failure.Unknown
	}
	if err == nil {
		e.pages = opened
	}
	return err
}

// sample is a PDF with a letter in a font that it does not embed. PDFium finds its objects without a table.
const sample = `%PDF-1.7
1 0 obj << /Type /Catalog /Pages 2 0 R >> endobj
2 0 obj << /Type /Pages /Count 1 /Kids [3 0 R] >> endobj
3 0 obj << /Type /Page /Parent 2 0 R /MediaBox [0 0 9 9] /Contents 4 0 R /Resources << /Font << /F 5 0 R >> >> >> endobj
4 0 obj << /Length 20 >> stream
BT /F 9 Tf (A) Tj ET
endstream endobj
5 0 obj << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> endobj
trailer << /Root 1 0 R >>`

// warmUp makes PDFium list the fonts, which would double the time of the first label. After an error the first document does so.
func (e *engine) warmUp() {
	if d, err := openPDF(e.pdfium, strings.NewReader(sample)); err == nil {
		_, _ = d.findMissing(time.Second)
		d.close()
	}
}

// pdfObjects matches the header of a PDF and its first object, which a text that only mentions %PDF lacks.
var pdfObjects = texts.LazyRegexp(`(?s)%PDF.*?\d\s+\d+\s*obj\b`)

// formatOf returns the format in which a document is read. The signature of an image outweighs the declared format, which often
// comes from a wrong file name.
func formatOf(head []byte, declared string) string {
	start := head[:min(len(head), document.SniffLen)]
	sniffed := document.Sniff(start)
	switch {
	case declared == document.Text:
		return declared
	case slices.Contains([]string{document.JPEG, document.PNG, document.TIFF, document.PWG, document.URF}, sniffed):
		return sniffed
	case bytes.HasPrefix(head, []byte("GIF8")):
		return document.GIF
	case declared == document.PDF,
		bytes.Contains(start, []byte("%PDF")) && (sniffed != document.Text || pdfObjects().Match(head)):
		return document.PDF
	}
	return sniffed
}
