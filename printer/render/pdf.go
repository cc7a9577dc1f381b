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
	"printq/printer/render/internal/fpdf"
)

// A pdf is an open PDF.
type pdf struct {
	pdfium       pdfium.Pdfium
	document     references.FPDF_DOCUMENT
	content      *fpdf.Document
	file         file
	pages        int
	hasForm      bool
	units        userUnits
	incomplete   int                  // the first page of which checkOmissions saw that a part is left out; 0: none
	lostPicture  int                  // likewise, for an image that cannot be decoded
	checked      map[int]bool         // the pages that checkOmissions has seen
	decompressed map[int]bool         // those of them whose images it has decompressed
	parts        [len(partPages)]part // from which pages were extracted last
	sheet        *Sheet               // for which pages are drawn; nil: for a preview
	picture      *image.Gray          // the last result of aligned, which the next page overwrites
}

func openPDF(p pdfium.Pdfium, f file) (*pdf, error) {
	opened, err := p.OpenDocument(&requests.OpenDocument{FileReader: f, FileReaderSize: f.Size()})
	switch {
	case errors.Is(err, pdferrors.ErrPassword), errors.Is(err, pdferrors.ErrSecurity):
		return nil, failure.Locked
	case err != nil:
		return nil, failure.Damaged
	}
	d := &pdf{pdfium: p, document: opened.Document, content: fpdf.Open(p.GetImplementation(), opened.Document), file: f}
	d.checked, d.decompressed = map[int]bool{}, map[int]bool{}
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

func (*pdf) resolution() (resolution, bool) { return resolution{}, false }

func (d *pdf) size(page int) (Size, error) {
	s, err := d.pdfium.FPDF_GetPageSizeByIndex(&requests.FPDF_GetPageSizeByIndex{Document: d.document, Index: page - 1})
	if err != nil {
		return Size{}, failure.Damaged
	}
	return d.inPoints(page, Size{s.Width, s.Height}), nil
}

func (d *pdf) close() {
	d.content.Close()
	closePDF(d.pdfium, d.document)
}

func closePDF(p pdfium.Pdfium, d references.FPDF_DOCUMENT) {
	_, _ = p.FPDF_CloseDocument(&requests.FPDF_CloseDocument{Document: d}) // nothing can be done about an error
}
