package render

import (
	"cmp"
	"context"
	"image"
	"image/draw"
	"io"

	"printq/printer/document"
	"printq/printer/render/encode"
	"printq/printer/render/internal/barcode"
	"printq/printer/render/internal/tint"
)

// A Sheet says how pages are drawn on a sheet of paper, and in which language a printer gets it. If its Height is 0, the paper
// comes from a roll of that Width: the sheet gets as large as its first page, which is made smaller if it is too wide.
type Sheet struct {
	encode.Setup
	// Pages of the document, numbered from 1: first those on the front. PerSide of them are on each side, and Backs says
	// that there is a back, even if it is blank. Page 0 leaves its place blank.
	Pages   []int
	PerSide int
	Backs   bool
	// Direction is the value of IPP's presentation-direction-number-up, which may be empty.
	Direction string
	// Cover is the first page of the booklet that the sheet belongs to, or 0. It decides on the paper and on the fold, which
	// must be the same for all sheets.
	Cover int
	// Margin is how much the printer leaves blank at each edge, in hundredths of a millimeter.
	Margin int
	// Scaling and Orientation are the values of IPP's print-scaling and orientation-requested, which may be empty.
	Scaling, Orientation string
	// Crop places only the part of a page that has ink. TopLeft places pages in that corner, and does not rotate them to fit.
	Crop, TopLeft bool
	// Label places only the shipping label of a page that does not fit. If it finds none, it acts like Crop.
	Label bool
	// FitsLabels lets printq choose what is cropped from a page that does not fit on a label, unless Uncropped or another option
	// decides that. Part is the label that prints, from 1, of a page that [Document.Divide] has divided.
	FitsLabels, Uncropped bool
	Part                  int
	// TrimsMargins keeps a page that is slightly larger than a label at full size, if its ink fits.
	TrimsMargins bool
	// TurnsForBarcodes turns a wide page on a label whose Height is 0, if scaling it to the Width would make a barcode too fine.
	TurnsForBarcodes bool
	// MaxHeight limits the length of a sheet whose Height is 0, in hundredths of a millimeter. 0 means no limit.
	MaxHeight int
	// BiLevel prints each shade as black or as white, without a halftone.
	BiLevel bool
	// Mode is set by the methods of Document.
	Mode mode

	cover     content // the page Cover, once the sheet is settled
	forbidden bool    // Scaling is none because the PDF forbids scaling
	ways      []bool  // the result of allowedWays, once a roll has been cut for a page
}

// A mode asks the child for something else than the printer's language.
type mode struct {
	View                   *view
	Inspect, Blank, Divide bool
}

// Print draws a sheet and writes it in the printer's language, without the header and the footer of a document
// ([encode.Encoder]).
func (d *Document) Print(ctx context.Context, s Sheet, w io.Writer) error {
	a, err := d.renderer.ask(ctx, d, request{Sheet: &s}, w)
	d.note(a.Flaws)
	return err
}

// Extract writes a PDF with the given pages of this document, which must be a PDF, in that order. Page 0 stands for a blank
// page.
func (d *Document) Extract(ctx context.Context, pages []int, w io.Writer) error {
	_, err := d.renderer.ask(ctx, d, request{Extract: pages}, w)
	return err
}

// sides divides the pages of a sheet among its sides.
func sides[T any](s Sheet, pages []T) [][]T {
	front := min(s.PerSide, len(pages))
	if s.Backs {
		return [][]T{pages[:front], pages[front:]}
	}
	return [][]T{pages[:front]}
}

// print draws and writes a sheet.
func (e *engine) print(s Sheet, w io.Writer) error {
	switch {
	case s.Mode.Inspect:
		return e.inspect(s, w)
	case s.Mode.Blank:
		return e.isBlank(s, w)
	case s.Mode.Divide:
		return e.divide(s, w)
	}
	s, contents, err := e.settle(s)
	if err != nil {
		return err
	}
	for i, c := range contents {
		if c.leavesInk {
			e.flaws.Cropped = cmp.Or(e.flaws.Cropped, s.Pages[i])
		}
		if s.Pages[i] == 0 {
			continue
		}
		if err := e.checkLegible(s, s.Pages[i], c, s.arrange(contents[i : i+1]).places[0]); err != nil {
			return err
		}
	}
	if size := image.Pt(s.dots(s.Width), s.dots(s.Height)); s.Format == document.PostScript && s.DPI >= 2*minListed && !fits(size, Look{Gray: !s.Color}.depth(), maxCanvas) {
		s.DPI /= 2 // each sheet of PostScript states its own scale
		if d, is := e.pages.(*pdf); is {
			d.sheet.DPI = s.DPI
		}
	}
	encoder, err := encode.New(s.Setup)
	if err != nil {
		return err
	}
	for i, pages := range sides(s, s.Pages) {
		switch a, v := s.arrange(sides(s, contents)[i]), s.Mode.View; {
		case v == nil:
			if items, ok := e.list(s, pages, a, encoder); ok {
				err = writeList(w, encoder, items, i == 1)
				break
			}
			err = e.side(s, pages, a, func(side image.Image) error { return encoder.Page(w, side, i == 1) })
		case v.Side == i:
			err = e.preview(w, s, pages, a, encoder)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// labelAt describes the paper around a page on a label or receipt.
func (s Sheet) labelAt(p place) *barcode.Label {
	return &barcode.Label{Visible: p.clip.Sub(p.page.Min), Hidden: p.hidden, Millimeter: s.dots(100)}
}

// side draws one side of a sheet and writes it.
func (e *engine) side(s Sheet, pages []int, a arrangement, write func(image.Image) error) error {
	c, err := newCanvas(a.size, a.turns, s.Color)
	if err != nil {
		return err
	}
	defer c.free()
	aligned := false
	for i, page := range pages {
		if page == 0 {
			continue
		}
		p := a.places[i]
		look := Look{Fit: longSide(p.page.Size()), Gray: !s.Color}
		if s.Roll() && look.Gray && s.DPI <= maxCoarse {
			look.label = s.labelAt(p)
		}
		err := e.pages.draw(page, look, func(band image.Image, top int, size image.Point) error {
			at, hidden := p.page.Min, p.hidden
			if look.label != nil && look.label.Aligned { // the hidden areas are already blank, and a barcode may have grown into them
				at, hidden = at.Sub(look.label.Origin), nil
			}
			for _, area := range hidden {
				draw.Draw(band.(draw.Image), area.Sub(image.Pt(0, top)).Add(band.Bounds().Min), image.White, image.Point{}, draw.Src)
			}
			c.put(band, at.Add(image.Pt(0, top)), p.clip.Intersect(image.Rectangle{at, at.Add(size)}))
			return nil
		})
		if err != nil {
			return err
		}
		if look.label != nil && look.label.TooFine {
			e.flaws.TooFine = page
		}
		aligned = look.label != nil && look.label.Aligned
	}
	switch {
	case s.BiLevel && !s.Color:
		if !s.Roll() { // there, an added dot could spoil a barcode
			c.keepHairlines()
		}
		c.saturate(0x7f, 0x80)
	case s.Roll(): // its dots are so large that a halftone would speckle the paper, and punch holes into bars
		if gray, is := c.image().(*image.Gray); is && !aligned {
			tint.Clear(gray, s.dots(100))
		}
		c.saturate(nearBlack, nearWhite)
	}
	return write(c.image())
}
