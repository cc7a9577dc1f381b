package render

import (
	"errors"
	"io"
	"runtime"

	"printq/printer/document"
	"printq/printer/render/failure"
	"printq/printer/render/raster"
)

// A rasterDocument is an open PWG or Apple raster. Its pages can only be read one after another.
type rasterDocument struct {
	source *source
	pages  int
	reader *raster.Reader
	last   int // page that was read
	page   raster.Page
}

// maxRasterPage is how large a page may be in memory, in bytes.
const maxRasterPage = maxMemory / 2

func openRaster(s *source, format string) (*rasterDocument, error) {
	counter := document.NewCounter(format)
	if _, err := io.Copy(counter, s); err != nil || counter.Pages() == 0 {
		return nil, failure.Damaged
	}
	return &rasterDocument{source: s, pages: counter.Pages()}, nil
}

// read reads up to a page.
func (d *rasterDocument) read(page int) (err error) {
	if d.reader == nil || page < d.last {
		_, _ = d.source.Seek(0, io.SeekStart)
		d.last = 0
		if d.reader, err = raster.NewReader(d.source, maxRasterPage); err != nil {
			return failure.Damaged
		}
	}
	for d.last < page {
		d.page = raster.Page{}
		runtime.GC() // the next page takes the memory of this one
		next, err := d.reader.Next()
		if err != nil {
			d.reader = nil
		}
		switch {
		case errors.Is(err, raster.ErrTooLarge):
			return failure.TooLarge
		case err != nil:
			return failure.Damaged
		}
		d.page = next
		d.last++
	}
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

func (d *rasterDocument) close() {}
