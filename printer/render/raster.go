package render

import (
	"errors"
	"io"
	"runtime"

	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/printer/render/raster"
)

// A rasterDocument is an open PWG or Apple raster.
type rasterDocument struct {
	source   *source
	pages    int
	splitter *document.Splitter
	spans    []document.Span // of the pages that it has found
	current  int             // the number of page; 0: none is decoded
	page     raster.Page
}

// maxRasterPage is how large a page may be in memory, in bytes.
const maxRasterPage = maxMemory / 2

func openRaster(s *source, format string) (*rasterDocument, error) {
	counter := document.NewCounter(format)
	if _, err := io.Copy(counter, s); err != nil || counter.Pages() == 0 {
		return nil, failure.Damaged
	}
	return &rasterDocument{source: s, pages: counter.Pages(), splitter: document.Split(0, format, counter.Pages(), s, s.size)}, nil
}

// read decodes a page, unless it is the current one.
func (d *rasterDocument) read(page int) error {
	if page < 1 {
		return failure.NoPage
	}
	if page == d.current {
		return nil
	}
	for len(d.spans) < page {
		span, err := d.splitter.Next()
		if err != nil {
			return failure.Damaged
		}
		d.spans = append(d.spans, span)
	}
	d.current, d.page = 0, raster.Page{}
	runtime.GC() // the next page takes the memory of this one
	reader, err := raster.NewReader(d.spans[page-1].Reader(d.source), maxRasterPage)
	if err == nil {
		d.page, err = reader.Next()
	}
	switch {
	case errors.Is(err, raster.ErrTooLarge):
		return failure.TooLarge
	case err != nil:
		return failure.Damaged
	}
	d.current = page
	return nil
}

func (d *rasterDocument) count() int { return d.pages }

func (d *rasterDocument) size(page int) (Size, error) {
	if err := d.read(page); err != nil {
		return Size{}, err
	}
	pixels, dpi := d.page.Picture.Bounds().Size(), d.page.DPI
	return Size{float64(pixels.X) * 72 / float64(max(dpi.X, 1)), float64(pixels.Y) * 72 / float64(max(dpi.Y, 1))}, nil
}

func (d *rasterDocument) draw(page int, l Look, put sink) error {
	size, err := d.size(page)
	if err != nil {
		return err
	}
	return scale(d.page.Picture, 0, size, l, put)
}

func (*rasterDocument) resolution() (resolution, bool) { return resolution{}, false }

func (d *rasterDocument) close() {}
