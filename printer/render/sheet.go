package render

import (
	"context"
	"image"
	"io"

	"printq/printer/render/encode"
)

// A Sheet says how pages are drawn on a sheet of paper, and in which language a printer gets it. If its Height is 0, the paper
// comes from a roll of that Width: the sheet gets as large as its first page, which is made smaller if it is too wide.
type Sheet struct {
	encode.Setup
	// Pages of the document, numbered from 1: first those on the front. PerSide of them are on each side, and Backs says
	// that there is a back, even if it is blank.
	Pages   []int
	PerSide int
	Backs   bool
	// Margin is how much the printer leaves blank at each edge, in hundredths of a millimeter.
	Margin int
	// Scaling and Orientation are the values of IPP's print-scaling and orientation-requested, which may be empty.
	Scaling, Orientation string
}

// Print draws a sheet and writes it in the printer's language, without the header and the footer of a document
// ([encode.Encoder]).
func (d *Document) Print(ctx context.Context, s Sheet, w io.Writer) error {
	_, err := d.renderer.ask(ctx, d, request{Sheet: &s}, w)
	return err
}

// Extract writes a PDF with the given pages of this document, which must be a PDF, in that order. Page 0 stands for a blank
// page; it cannot be the first.
func (d *Document) Extract(ctx context.Context, pages []int, w io.Writer) error {
	_, err := d.renderer.ask(ctx, d, request{Extract: pages}, w)
	return err
}

// sides returns the pages on each side.
func (s Sheet) sides() (sides [][]int) {
	front := min(s.PerSide, len(s.Pages))
	sides = append(sides, s.Pages[:front])
	if s.Backs {
		sides = append(sides, s.Pages[front:])
	}
	return sides
}

// print draws and writes a sheet.
func (e *engine) print(s Sheet, w io.Writer) error {
	if s.Height == 0 && len(s.Pages) > 0 {
		page, err := e.pages.size(s.Pages[0])
		if err != nil {
			return err
		}
		s.Width, s.Height = s.cut(page, e.hasPhoto())
	}
	encoder, err := encode.New(s.Setup)
	if err != nil {
		return err
	}
	for i, pages := range s.sides() {
		if err := e.side(s, pages, func(side image.Image) error { return encoder.Page(w, side, i == 1) }); err != nil {
			return err
		}
	}
	return nil
}

// side draws one side of a sheet and writes it.
func (e *engine) side(s Sheet, pages []int, write func(image.Image) error) error {
	sizes := make([]Size, len(pages))
	for i, page := range pages {
		var err error
		if sizes[i], err = e.pages.size(page); err != nil {
			return err
		}
	}
	l := s.arrange(sizes, e.hasPhoto())
	c, err := newCanvas(l.size, l.turns, s.Color)
	if err != nil {
		return err
	}
	defer c.free()
	for i, page := range pages {
		place := l.places[i]
		err := e.pages.draw(page, Look{Fit: place.Size(), Gray: !s.Color}, func(band image.Image, top int, size image.Point) error {
			at := place.Min.Add(place.Size().Sub(size).Div(2))
			c.put(band, at.Add(image.Pt(0, top)), l.area.Intersect(image.Rectangle{at, at.Add(size)}))
			return nil
		})
		if err != nil {
			return err
		}
	}
	return write(c.image())
}

func (e *engine) hasPhoto() bool {
	switch e.pages.(type) {
	case photo, streamedPhoto:
		return true
	}
	return false
}
