package scale

import (
	"encoding/binary"
	"fmt"
	"io"
	"strings"

	"printq/integration/internal/harness"
)

// A largeDocument is generated while it is read.
type largeDocument struct {
	*harness.Document
	sheets int
	// The pages of a raster document without the leading sync word; nil for a PDF.
	raster []harness.Body
}

// units returns the pages of a raster as a tray gets them: each is a document of its own.
func (d *largeDocument) units() (units []harness.Body) {
	for _, page := range d.raster {
		units = append(units, joined(harness.InMemory([]byte(rasterSync)), page))
	}
	return units
}

const rasterSync = "RaS2"

// largePDF returns a valid PDF of blank pages.
func largePDF(printer string, pages int) *largeDocument {
	var b, kids strings.Builder
	b.WriteString("%PDF-1.4\n")
	var at []int
	object := func(text string) {
		at = append(at, b.Len())
		fmt.Fprintf(&b, "%d 0 obj\n%s\nendobj\n", len(at), text)
	}
	for n := range pages {
		fmt.Fprintf(&kids, "%d 0 R ", n+3)
	}
	object("<</Type/Catalog/Pages 2 0 R>>")
	object(fmt.Sprintf("<</Type/Pages/Kids[%s]/Count %d>>", kids.String(), pages))
	for range pages {
		object("<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]>>")
	}
	xref := b.Len()
	fmt.Fprintf(&b, "xref\n0 %d\n0000000000 65535 f \n", len(at)+1)
	for _, n := range at {
		fmt.Fprintf(&b, "%010d 00000 n \n", n)
	}
	fmt.Fprintf(&b, "trailer<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", len(at)+1, xref)
	d := harness.PDFLike(printer, fmt.Sprintf("PDF of %d pages", pages), 0, 0)
	d.Data = harness.InMemory([]byte(b.String()))
	d.Pages = []harness.Body{d.Data}
	return &largeDocument{Document: d, sheets: pages}
}

// largeRaster returns a PWG raster document whose pages are 1 MiB each and carry their number.
func largeRaster(printer string, pages int) *largeDocument {
	const width, height = 8192, 127
	one := harness.RasterPage(width, 1)
	head, line := one[:1796], string(one[1796:])
	binary.BigEndian.PutUint32(head[376:], height)
	lines := harness.InMemory([]byte(strings.Repeat(line, height)))
	d := &largeDocument{Document: harness.PDFLike(printer, fmt.Sprintf("raster of %d pages", pages), 0, 0), sheets: pages}
	for n := range pages {
		numbered := append([]byte(nil), head...)
		binary.BigEndian.PutUint32(numbered[480:], uint32(n)) // vendor data
		d.raster = append(d.raster, joined(harness.InMemory(numbered), lines))
	}
	d.Pages = d.raster
	d.Data = joined(append([]harness.Body{harness.InMemory([]byte(rasterSync))}, d.raster...)...)
	return d
}

// joined concatenates bodies.
func joined(bodies ...harness.Body) (all harness.Body) {
	for _, b := range bodies {
		all.Size += b.Size
	}
	all.Open = func() (io.ReadCloser, error) {
		var readers []io.Reader
		for _, b := range bodies {
			readers = append(readers, &opened{from: b})
		}
		return io.NopCloser(io.MultiReader(readers...)), nil
	}
	return all
}

// opened opens a body at the first read, and closes it at its end.
type opened struct {
	from harness.Body
	r    io.ReadCloser
}

func (o *opened) Read(p []byte) (n int, err error) {
	if o.r == nil {
		if o.r, err = o.from.Open(); err != nil {
			return 0, err
		}
	}
	if n, err = o.r.Read(p); err != nil {
		_ = o.r.Close() // it was only read
	}
	return n, err
}
