package render

import (
	"errors"
	"image"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/enums"
	pdferrors "github.com/klippa-app/go-pdfium/errors"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"

	"printq/printer/render/failure"
)

// A pdf is an open PDF.
type pdf struct {
	pdfium   pdfium.Pdfium
	document references.FPDF_DOCUMENT
	file     file
	pages    int
	hasForm  bool
	part     part // from which pages were extracted last
}

func openPDF(p pdfium.Pdfium, f file) (*pdf, error) {
	opened, err := p.OpenDocument(&requests.OpenDocument{FileReader: f, FileReaderSize: f.Size()})
	switch {
	case errors.Is(err, pdferrors.ErrPassword), errors.Is(err, pdferrors.ErrSecurity):
		return nil, failure.Locked
	case err != nil:
		return nil, failure.Damaged
	}
	d := &pdf{pdfium: p, document: opened.Document, file: f}
	if err := d.check(); err != nil {
		d.close()
		return nil, err
	}
	return d, nil
}

// check counts the pages, and makes sure that they can be drawn.
func (d *pdf) check() error {
	count, err := d.pdfium.FPDF_GetPageCount(&requests.FPDF_GetPageCount{Document: d.document})
	if err != nil || count.PageCount < 1 {
		return failure.Damaged
	}
	d.pages = count.PageCount
	form, err := d.pdfium.FPDF_GetFormType(&requests.FPDF_GetFormType{Document: d.document})
	if err == nil && form.FormType == enums.FPDF_FORMTYPE_XFA_FULL {
		return failure.Form
	}
	d.hasForm = err != nil || form.FormType != enums.FPDF_FORMTYPE_NONE
	return nil
}

func (d *pdf) count() int { return d.pages }

func (d *pdf) size(page int) (Size, error) {
	s, err := d.pdfium.GetPageSize(&requests.GetPageSize{Page: d.page(page)})
	if err != nil {
		return Size{}, failure.Damaged
	}
	return Size{s.Width, s.Height}, nil
}

func (d *pdf) page(n int) requests.Page {
	return requests.Page{ByIndex: &requests.PageByIndex{Document: d.document, Index: n - 1}}
}

const drawFlags = enums.FPDF_RENDER_FLAG_PRINTING | enums.FPDF_RENDER_FLAG_ANNOT

// maxBand is how much of a picture PDFium holds at a time, in bytes. Each band interprets the page again.
const maxBand = 48 << 20

func (d *pdf) draw(page int, l Look, put sink) error {
	paper, err := d.size(page)
	if err != nil {
		return err
	}
	size := paper.pixels(l.scale(paper))
	switch {
	case !fits(size, l.depth(), maxMemory):
		return failure.TooLarge
	case l.Gray && !d.hasForm:
		return d.drawGray(page, size, put)
	}
	q := requests.RenderPageInPixels{
		Page: d.page(page), Width: l.Fit.X, Height: l.Fit.Y, ImageFormat: requests.RenderImageFormatRGBA, RenderFlags: drawFlags, RenderForm: true,
	}
	if l.Gray {
		q.ImageFormat = requests.RenderImageFormatGrayscale
	}
	if !fits(size, l.depth(), maxBand) {
		return d.drawBands(q, paper, size, max(1, maxBand/l.depth()/size.X), put)
	}
	if l.DPI != 0 {
		r, err := d.pdfium.RenderPageInDPI(&requests.RenderPageInDPI{
			Page: q.Page, DPI: l.DPI, ImageFormat: q.ImageFormat, RenderFlags: drawFlags, RenderForm: true,
		})
		if err != nil {
			return failure.TooLarge
		}
		defer r.Cleanup()
		return put(r.Result.RenderedImage, 0, r.Result.RenderedImage.Bounds().Size())
	}
	r, err := d.pdfium.RenderPageInPixels(&q)
	if err != nil {
		return failure.TooLarge
	}
	defer r.Cleanup()
	return put(r.Result.RenderedImage, 0, r.Result.RenderedImage.Bounds().Size())
}

// drawBands draws a page in bands of that many lines.
func (d *pdf) drawBands(q requests.RenderPageInPixels, paper Size, size image.Point, lines int, put sink) error {
	line := paper.Width / float64(size.X) // in points
	q.Width, q.Height = size.X, 0
	for top := 0; top < size.Y; top += lines {
		q.Crop = &requests.RenderPageCrop{Y: float64(top) * line, Width: paper.Width, Height: float64(min(lines, size.Y-top)) * line}
		r, err := d.pdfium.RenderPageInPixels(&q)
		if err != nil {
			return failure.TooLarge
		}
		err = put(r.Result.RenderedImage, top, size)
		if r.Cleanup(); err != nil {
			return err
		}
	}
	return nil
}

func (d *pdf) close() { closePDF(d.pdfium, d.document) }

func closePDF(p pdfium.Pdfium, d references.FPDF_DOCUMENT) {
	_, _ = p.FPDF_CloseDocument(&requests.FPDF_CloseDocument{Document: d}) // nothing can be done about an error
}
