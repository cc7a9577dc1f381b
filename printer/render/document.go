package render

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"image"
	"io"
	"math"
	"sync"
	"sync/atomic"

	"printq/printer/render/failure"
	"printq/printer/render/internal/barcode"
	"printq/printer/render/text"
)

// A Document is a document whose pages can be drawn. Its methods may be called from any goroutine. They return a failure.Code,
// the context's error, or an error from reading the document.
type Document struct {
	renderer *Renderer
	file     io.ReaderAt
	size     int64
	// Paper is the paper for which a text is laid out. The zero value means A4. It must be set before the first call.
	Paper text.Paper
	// Format is the media type. If it is empty, it is detected. It must be set before the first call.
	Format string
	// Label says that the pages are for a label or receipt printer, at which somebody usually waits. They do not queue behind other
	// documents, unless they turn out to be slow themselves. It must be set before the first call.
	Label bool

	slow atomic.Bool // it has been evicted from the slot for labels

	mu    sync.Mutex
	flaws Flaws // guarded by mu
}

// Document returns a document of size bytes, which is read while its methods run. It needs no Close.
func (r *Renderer) Document(file io.ReaderAt, size int64) *Document {
	return &Document{renderer: r, file: file, size: size}
}

// A Size is the size of a page, in points of 1/72 inch.
type Size struct{ Width, Height float64 }

// pixels returns the size of a picture of the page, given the number of pixels in a point.
func (s Size) pixels(scale float64) image.Point {
	return image.Pt(max(1, int(math.Round(s.Width*scale))), max(1, int(math.Round(s.Height*scale))))
}

// A Look says how large a picture is, by DPI or by Fit.
type Look struct {
	// DPI is the resolution in dots per inch.
	DPI int `json:",omitempty"`
	// Fit is a width and a height in pixels. The picture becomes as large as fits into both. 0 means no limit.
	Fit image.Point
	// Gray draws in shades of gray.
	Gray bool `json:",omitempty"`

	label *barcode.Label // set if the picture prints on a label or receipt, with barcodes in whole dots
}

// allows reports whether a picture may have this size. The parent has to hold it.
func (l Look) allows(size image.Point) bool {
	fits := func(n, limit int) bool { return n > 0 && n <= maxMemory && (limit == 0 || n <= limit) }
	return fits(size.X, l.Fit.X) && fits(size.Y, l.Fit.Y) && size.X*size.Y*l.depth() <= maxMemory/2
}

// scale returns the number of pixels in a point of the page.
func (l Look) scale(page Size) float64 {
	if l.DPI != 0 {
		return float64(l.DPI) / 72
	}
	byWidth, byHeight := float64(l.Fit.X)/page.Width, float64(l.Fit.Y)/page.Height
	if l.Fit.X == 0 || l.Fit.Y != 0 && byHeight < byWidth {
		return byHeight
	}
	return byWidth
}

// depth is the number of bytes for each pixel.
func (l Look) depth() int {
	if l.Gray {
		return 1
	}
	return 4
}

// Pages returns the number of pages, at least 1.
func (d *Document) Pages(ctx context.Context) (int, error) {
	a, err := d.renderer.ask(ctx, d, request{}, io.Discard)
	return a.Pages, err
}

// Inspect checks a document before it prints. It returns the name of a barcode or MICR font that has to be replaced, if there is
// one. [Document.Flaws] then covers the pages that it has searched, but Flaws.Incomplete only the first 20.
//
// The error is a failure.NoFont if there is no font for a letter of a text or a PDF. [Document.Draw] draws a box for that letter.
// A long PDF is searched only for a tenth of the page timeout. [Document.Print] returns the same error for the pages after that.
func (d *Document) Inspect(ctx context.Context) (unscannable string, err error) {
	a, err := d.renderer.ask(ctx, d, request{CheckFonts: d.renderer.options.PageTimeout / 10}, io.Discard)
	if errors.Is(err, failure.TooSlow) || errors.Is(err, failure.TooLarge) { // the page to blame may not be among those to print
		a, err = d.renderer.ask(ctx, d, request{}, io.Discard)
	}
	if err == nil && a.Missing.Page != 0 {
		return "", a.Missing
	}
	d.note(a.Flaws)
	return a.Unscannable, err
}

// Flaws name the first page on which each thing goes wrong, or 0.
type Flaws struct {
	// Picture is a page with an image that cannot be decoded to its end. Something else may be missing from the page Incomplete.
	Picture, Incomplete int `json:",omitempty"`
	// Cropped is a page of which [Sheet.Label] leaves out more than what lies beyond a cut line.
	Cropped int `json:",omitempty"`
	// TooFine is a page with a barcode that is too fine for a label or receipt printer.
	TooFine int `json:",omitempty"`
	// TooSmall is a page that cannot be read, because it is scaled down to Percent.
	TooSmall, Percent int `json:",omitempty"`
	// HasLabel says that a page that is scaled down has a shipping label, which [Sheet.Label] would print by itself.
	HasLabel bool `json:",omitempty"`
}

// Flaws returns what has gone wrong on the pages that were inspected or printed so far.
func (d *Document) Flaws() Flaws {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.flaws
}

func (d *Document) note(found Flaws) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := &d.flaws
	f.Picture = cmp.Or(f.Picture, found.Picture)
	f.Incomplete = cmp.Or(f.Incomplete, found.Incomplete)
	f.Cropped = cmp.Or(f.Cropped, found.Cropped)
	f.TooFine = cmp.Or(f.TooFine, found.TooFine)
	if f.TooSmall == 0 {
		f.TooSmall, f.Percent = found.TooSmall, found.Percent
	}
	f.HasLabel = f.HasLabel || found.HasLabel
}

// Size returns the size of a page, which is numbered from 1.
func (d *Document) Size(ctx context.Context, page int) (Size, error) {
	a, err := d.renderer.ask(ctx, d, request{Page: page}, io.Discard)
	return a.Paper, err
}

// Draw returns a picture of a page on white paper: an image.Gray or an image.RGBA.
func (d *Document) Draw(ctx context.Context, page int, l Look) (image.Image, error) {
	var pixels bytes.Buffer
	a, err := d.renderer.ask(ctx, d, request{Page: page, Look: l}, &pixels)
	if err != nil {
		return nil, err
	}
	return l.picture(a.Picture, pixels.Bytes())
}

// picture returns the picture that a child has sent, unless it is not what the Look asks for.
func (l Look) picture(size image.Point, pixels []byte) (image.Image, error) {
	if !l.allows(size) || len(pixels) != size.X*size.Y*l.depth() {
		return nil, failure.Broken
	}
	c := canvas{size: size, depth: l.depth(), pix: pixels}
	return c.image(), nil
}
