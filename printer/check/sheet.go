package check

import (
	"cmp"
	"fmt"
	"image"
	"image/draw"
	"strings"

	"golang.org/x/image/font"
	"golang.org/x/image/font/basicfont"
	"golang.org/x/image/math/fixed"

	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/render/encode"
	"printq/printer/stream"
)

// This file makes the test sheets that do not use the printer's own text commands.

// Lengths are in hundredths of a millimeter.
const (
	// A sheet has smallWidth and smallHeight where the size of the labels is not known.
	smallWidth, smallHeight = 3000, 2000
	// longHeight is that of a receipt in which the paper is meant to run out.
	longHeight = 10000
	// frameInset is the largest distance between the frame and the printer's margin.
	frameInset, frameWidth = 500, 60
)

// maxScale limits the size of the letters, to save ink.
const maxScale = 16

// maxPicture limits the memory for a sheet, in bytes. A3 in gray at 600 dpi fits.
const maxPicture = 80 << 20

// drawingFor returns how pages are rendered in a dialect. The device's own setup may be for another language, or missing.
func drawingFor(d *dialect.Dialect, own device.Drawing) device.Drawing {
	switch {
	case language.Of(own.Format).Dialect == d.Name:
		return own
	case d.Roll:
		return stream.New("", nil, stream.Options{Speaks: []string{d.Name}}).Describe(nil, "").Drawing
	}
	return device.Drawing{}
}

// renderedSheet returns a document with a number in a frame, from the encoder that real jobs use.
func renderedSheet(d device.Drawing, number int, long bool) (string, error) {
	s := d.Setup
	s.Color = d.ColorOnly
	s.Sides = "one-sided"
	s.Pages = 1
	if s.Height == 0 && s.Media == "" && language.Of(s.Format).Paper == language.Labels {
		s.Width = smallWidth
	} else if s.Height == 0 && long && s.Cut {
		s.Height = longHeight
	}
	s.Height = cmp.Or(s.Height, smallHeight)
	e, err := encode.New(s)
	if err != nil {
		return "", err
	}
	page, err := blankPage(s)
	if err != nil {
		return "", err
	}
	frame := printable(d, page.Bounds()).Inset(language.Dots(min(frameInset, s.Width/20, s.Height/20), s.DPI))
	drawFrame(page, frame, max(1, language.Dots(frameWidth, s.DPI)))
	top := frame
	bottom := frame
	split := frame.Min.Y + frame.Dy()/3
	top.Max.Y, bottom.Min.Y = split, split
	drawText(page, top, "printq check")
	drawText(page, bottom, fmt.Sprint(number))
	var out strings.Builder
	out.Write(e.Header())
	err = e.Page(&out, page, false)
	out.Write(e.Footer())
	return out.String(), err
}

func printable(d device.Drawing, page image.Rectangle) image.Rectangle {
	if d.QL != "" {
		return ql.Parse(d.QL).Roll.Area(page.Max)
	}
	return page.Inset(language.Dots(d.Margin, d.DPI))
}

func blankPage(s encode.Setup) (draw.Image, error) {
	size := image.Rect(0, 0, language.Dots(s.Width, s.DPI), language.Dots(s.Height, s.DPI))
	if pixels := float64(size.Dx()) * float64(size.Dy()); pixels > maxPicture || s.Color && 4*pixels > maxPicture {
		return nil, fmt.Errorf("a page of %d by %d pixels is too large for the check", size.Dx(), size.Dy())
	}
	if s.Color {
		page := image.NewRGBA(size)
		draw.Draw(page, size, image.White, image.Point{}, draw.Src)
		return page, nil
	}
	page := image.NewGray(size)
	for i := range page.Pix { // package draw is slow for gray images
		page.Pix[i] = 0xff
	}
	return page, nil
}

func blacken(page draw.Image, x, y, width, height int) {
	draw.Draw(page, image.Rect(x, y, x+width, y+height), image.Black, image.Point{}, draw.Src)
}

func drawFrame(page draw.Image, r image.Rectangle, width int) {
	blacken(page, r.Min.X, r.Min.Y, r.Dx(), width)
	blacken(page, r.Min.X, r.Max.Y-width, r.Dx(), width)
	blacken(page, r.Min.X, r.Min.Y, width, r.Dy())
	blacken(page, r.Max.X-width, r.Min.Y, width, r.Dy())
}

// drawText enlarges a line of a bitmap font, and centers it in a rectangle. It draws nothing if the line does not fit.
func drawText(page draw.Image, r image.Rectangle, line string) {
	face := basicfont.Face7x13
	size := image.Pt((len(line)+2)*face.Advance, face.Height+face.Descent)
	small := image.NewAlpha(image.Rectangle{Max: size})
	pen := font.Drawer{Dst: small, Src: image.Opaque, Face: face, Dot: fixed.P(face.Advance, face.Height)}
	pen.DrawString(line)
	scale := min(r.Dx()/size.X, r.Dy()/size.Y, maxScale)
	at := r.Min.Add(r.Size().Sub(size.Mul(scale)).Div(2))
	for i, alpha := range small.Pix {
		if alpha > 0 {
			blacken(page, at.X+i%size.X*scale, at.Y+i/size.X*scale, scale, scale)
		}
	}
}

// pdfSheet returns a PDF with a number. Its page has the size of the printer's default paper, or else A4.
func pdfSheet(d device.Drawing, number int) string {
	width, height := language.Dots(cmp.Or(d.Width, 21000), 72), language.Dots(cmp.Or(d.Height, 29700), 72)
	text := fmt.Sprintf("BT /F %d Tf %d %d Td (printq check: number %d) Tj ET", width/16, width/8, height/2, number)
	objects := []string{
		"<</Type/Catalog/Pages 2 0 R>>",
		"<</Type/Pages/Kids[3 0 R]/Count 1>>",
		fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 %d %d]/Resources<</Font<</F 4 0 R>>>>/Contents 5 0 R>>", width, height),
		"<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>",
		fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(text), text),
	}
	body, table := "%PDF-1.4\n", fmt.Sprintf("xref\n0 %d\n0000000000 65535 f \n", len(objects)+1)
	for i, object := range objects {
		table += fmt.Sprintf("%010d 00000 n \n", len(body))
		body += fmt.Sprintf("%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	return body + table + fmt.Sprintf("trailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", len(objects)+1, len(body))
}

// SheetSize returns the size in bytes of the longest test sheet, or 0 if it cannot be rendered.
func SheetSize(d device.Drawing) int64 {
	sheet, _ := renderedSheet(d, 1, true) // the check reports the error
	return int64(len(sheet))
}
