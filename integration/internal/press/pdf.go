package press

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/paper"
	"printq/integration/testsize"
	formats "printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// codedPDF is a press's document as a PDF. Its codes have the document's index and the page.
func codedPDF(index, pages int) []byte {
	codes := make([]int, pages)
	for i := range codes {
		codes[i] = index<<8 | i + 1
	}
	return rendertest.Coded(codes...)
}

// WithPDFs lets a press print PDFs. It takes each sheet for the page of text whose code it shows, so that the paper is compared as usual.
func (p *Press) WithPDFs(read *PDFReader) *Press {
	sheets, text := p.Pages, []emulator.Page(nil)
	p.codes = true
	p.Pages = func() []emulator.Page {
		for _, s := range sheets()[len(text):] {
			s.Data = p.textOf(read.code(s.Data))
			text = append(text, s)
		}
		return slices.Clone(text)
	}
	return p
}

// TextOf returns the text for a code, or the beginning of it if the code is not whole.
func (p *Press) textOf(code int, whole bool) []byte {
	if code>>8 >= len(p.Documents) || code < 0 {
		return nil
	}
	text := p.Documents[code>>8].Page(code & 0xff)
	if !whole {
		text = text[:len(text)/2]
	}
	return []byte(text)
}

// A PDFReader is what printers that read PDF have built in.
type PDFReader struct {
	t        *testing.T
	renderer *render.Renderer
}

func NewPDFReader(t *testing.T) *PDFReader {
	testsize.NeedFull(t, "it runs printq")
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	r, err := render.New(render.Options{Command: []string{harness.Program(), "renderer", filepath.Join(cache, "printq", "renderer")}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return &PDFReader{t, r}
}

// Pages returns the pages of a PDF as a raster. One that is incomplete has none.
func (r *PDFReader) Pages(pdf []byte) (pages [][]byte) {
	d := r.renderer.Document(bytes.NewReader(pdf), int64(len(pdf)))
	n, _ := d.Pages(r.t.Context())
	for page := range n {
		var raster bytes.Buffer
		a4 := encode.Setup{Format: formats.PWG, DPI: 72, Width: 21000, Height: 29700}
		if err := d.Print(r.t.Context(), render.Sheet{Setup: a4, Pages: []int{page + 1}, PerSide: 1}, &raster); err != nil {
			r.t.Errorf("a printer reads a PDF: %v", err)
		}
		pages = append(pages, raster.Bytes())
	}
	return pages
}

// code returns the code that a sheet shows.
func (r *PDFReader) code(sheet []byte) (code int, whole bool) {
	if strings.HasPrefix(string(sheet), "%PDF") {
		pages := r.Pages(sheet)
		if len(pages) != 1 {
			r.t.Errorf("a sheet has %d pages", len(pages))
			return -1, false
		}
		sheet = pages[0]
	}
	picture, err := paper.Picture(sheet)
	if err != nil {
		return -1, false
	}
	return rendertest.ReadCode(picture)
}
