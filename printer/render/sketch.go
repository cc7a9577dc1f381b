package render

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"image"
	"image/png"
	"io"
	"math"
	"unicode/utf8"

	"printq/printer/document"
	"printq/printer/preview"
	"printq/printer/render/failure"
	"printq/printer/render/internal/zpldraw"
	"printq/printer/render/text"
)

// Sketch returns an approximate picture of a label or receipt in a printer's own language. It is no method of [Document], so
// that nothing can print it. Its errors are a preview.SketchError, the context's error, or an error from reading the document.
func (r *Renderer) Sketch(ctx context.Context, file io.ReaderAt, size int64, q preview.SketchRequest) (preview.Sketch, error) {
	var pixels, encoded bytes.Buffer
	var picture image.Image
	a, err := r.ask(ctx, r.Document(file, size), request{Sketch: &q}, &pixels)
	if err == nil && a.NoSketch != "" {
		err = a.NoSketch
	} else if err == nil {
		picture, err = Look{Fit: q.Fit, Gray: true}.picture(a.Picture, pixels.Bytes())
	}
	if code, ok := errors.AsType[failure.Code](err); ok {
		err = preview.SketchError{Code: code}
	}
	if err != nil {
		return preview.Sketch{}, err
	}
	err = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&encoded, picture)
	hundredths := func(length float64) int { return int(math.Round(length / points(1))) }
	return preview.Sketch{PNG: encoded.Bytes(), Width: hundredths(a.Paper.Width), Height: hundredths(a.Paper.Height), Pieces: a.Pages}, err
}

// serveSketch answers a request for a sketch. Its error is that of the pipe.
func serveSketch(p pipe, doc *io.SectionReader, q preview.SketchRequest) error {
	defer collectGarbage()()
	draw := sketchText
	if preview.SketchKind(q.Format) == preview.Drawing {
		draw = sketchZPL
	}
	picture, a, err := draw(doc, q)
	switch {
	case errors.Is(err, zpldraw.ErrNoLabel), errors.Is(err, io.EOF):
		return p.refuse(failure.NoPage)
	case errors.Is(err, zpldraw.ErrDamaged):
		return p.send(answer{NoSketch: failure.Damaged})
	case errors.Is(err, zpldraw.ErrTooLarge):
		return p.send(answer{NoSketch: failure.TooLarge})
	case err != nil:
		return p.refuse(err)
	}
	a.Picture = shrinkToFit(picture, q.Fit)
	if _, err := (result{p}).Write(picture.Pix[:a.Picture.X*a.Picture.Y]); err != nil {
		return err
	}
	return p.send(a)
}

// shrinkToFit scales the pixels of a picture down in place, and returns their new size. A limit of 0 means none.
func shrinkToFit(picture *image.Gray, limit image.Point) image.Point {
	size := picture.Rect.Size()
	height := min(size.Y, cmp.Or(limit.Y, size.Y))
	if width := max(1, min(cmp.Or(limit.X, size.X), size.X*height/size.Y)); width < size.X {
		size = shrink(picture.Pix, size, 1, width)
	}
	return image.Pt(size.X, min(size.Y, height))
}

// sketchDPI is the resolution of most label and receipt printers.
const sketchDPI = 203

func sketchZPL(doc *io.SectionReader, q preview.SketchRequest) (_ *image.Gray, a answer, err error) {
	unit, units := document.Span{Len: doc.Size()}, document.Split(q.Edition, q.Format, document.MaxUnits, doc, doc.Size())
	for range q.Unit {
		if unit, err = units.Next(); err != nil {
			return nil, a, err
		}
	}
	label := q.Piece
	earlier := document.NewQuantityScanner(func(n document.Quantity) { label += n.Labels })
	if _, err := io.CopyN(earlier, doc, unit.Off); err != nil {
		return nil, a, err
	}
	// Earlier units may store what this one uses. Later ones are cut off: the caller may have no right to see them.
	picture, err := zpldraw.Draw(io.NewSectionReader(doc, 0, unit.Off+unit.Len), label, zpldraw.Media(q.Media))
	if err != nil {
		return nil, a, err
	}
	dot := 72 / float64(cmp.Or(q.Media.DPI, sketchDPI))
	return picture, answer{Paper: Size{dot * float64(picture.Rect.Dx()), dot * float64(picture.Rect.Dy())}}, nil
}

// sketchText sets the text of a label or receipt on an 80 mm roll. Short lines get larger letters.
func sketchText(doc *io.SectionReader, q preview.SketchRequest) (_ *image.Gray, a answer, err error) {
	const minColumns, maxColumns = 24, 64
	content, pieces, err := document.PieceText(q.Format, doc, q.Piece)
	if err != nil {
		return nil, a, err
	} else if q.Piece > max(pieces, 1) {
		return nil, a, failure.NoPage
	}
	if len(bytes.TrimSpace(content)) == 0 {
		content = []byte("[no text]")
	}
	paper := text.Paper{Edition: 1, Width: points(8000), MarginX: 10, MarginY: 10, ReceiptColumns: minColumns}
	if q.Format != document.ESCPOS && !utf8.Valid(content) {
		paper.Charset = "ibm437" // the default of these printers
	}
	for line := range bytes.Lines(content) {
		paper.ReceiptColumns = max(paper.ReceiptColumns, min(len(line), maxColumns))
	}
	d, err := text.Read(bytes.NewReader(content), paper)
	if err != nil {
		return nil, a, err
	}
	return d.Draw(1, sketchDPI), answer{Pages: pieces}, nil
}
