package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"math"
	"testing"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// thermal returns the first page on a label or a receipt.
func thermal(format string, width, height int) render.Sheet {
	return render.Sheet{Setup: encode.Setup{Format: format, DPI: 203, Width: width, Height: height}, Pages: []int{1}, PerSide: 1}
}

// tsplDots returns the dots that a TSPL printer gets for a sheet.
func tsplDots(t *testing.T, d *render.Document, s render.Sheet) *image.Gray {
	t.Helper()
	var b bytes.Buffer
	if err := d.Print(t.Context(), s, &b); err != nil {
		t.Fatal(err)
	}
	b.Next(bytes.Index(b.Bytes(), []byte("BITMAP")))
	var row, lines int
	if _, err := fmt.Fscanf(&b, "BITMAP 0,0,%d,%d,0,", &row, &lines); err != nil {
		t.Fatal(err)
	}
	p := image.NewGray(image.Rect(0, 0, 8*row, lines))
	for i := range p.Pix {
		p.Pix[i] = b.Bytes()[i/8] >> (7 - i%8) & 1 * 0xff
	}
	return p
}

// stripes returns a PNG without a resolution whose columns are black and white in turn.
func stripes(t *testing.T, width, height int) []byte {
	var b bytes.Buffer
	if err := png.Encode(&b, &image.Gray{Pix: bytes.Repeat([]byte{0, 0xff}, width), Rect: image.Rect(0, 0, width, height)}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestThermalDots(t *testing.T) {
	t.Parallel()
	r, label := rendertest.Borrow(t), thermal(document.TSPL, 8008, 4004) // 640 by 320 dots
	unscaled, biLevel := label, label
	unscaled.Scaling, biLevel.BiLevel = "none", true
	for name, c := range map[string]struct {
		document []byte
		sheet    render.Sheet
		ink      image.Point
	}{
		"CMYK black on off-white": {rendertest.PDF("0.97 g 0 0 200 100 re f 0 0 0 1 k 0 28 72 72 re f"), label, image.Pt(203, 203)},
		"bi-level":                {rendertest.PDF("0.7 g 0 0 200 100 re f 0.3 g 0 28 72 72 re f"), biLevel, image.Pt(203, 203)},
		"a small barcode":         {stripes(t, 80, 20), label, image.Pt(632, 160)},
		"an unscaled image":       {stripes(t, 301, 100), unscaled, image.Pt(301, 100)},
	} {
		p := tsplDots(t, open(r, c.document), c.sheet)
		ink := rendertest.Ink(p)
		if !ink.Size().Sub(c.ink).In(image.Rect(0, 0, 2, 2)) { // PDFium rounds outward
			t.Errorf("%s covers %v dots, want %v", name, ink.Size(), c.ink)
		}
		if lines := p.Pix[ink.Min.Y*p.Stride : ink.Max.Y*p.Stride]; !bytes.Equal(lines[p.Stride:], lines[:len(lines)-p.Stride]) {
			t.Errorf("%s has holes or ragged edges", name)
		}
	}
}

func TestPreviewOfSheet(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), rendertest.PDF("0.5 g "+black, "1 0 0 rg "+black))
	label := thermal(document.TSPL, 4004, 8008)
	p, _, err := d.Preview(t.Context(), label, 0, 0)
	if err != nil || !bytes.Equal(p.(*image.Gray).Pix, tsplDots(t, d, label).Pix) {
		t.Errorf("the preview differs from the printer's dots: %v", err)
	}
	if _, _, err := d.Preview(t.Context(), label, 1, 0); err == nil {
		t.Error("a label has a back")
	}
	duplex := thermal(document.PWG, 3528, 7056)
	duplex.Color, duplex.Backs, duplex.Pages = true, true, []int{1, 2}
	p, size, err := d.Preview(t.Context(), duplex, 1, 50)
	if err != nil {
		t.Fatal(err)
	}
	checkInk(t, "the back", p, []image.Rectangle{image.Rect(0, 50, 50, 100)})
	if got := fmt.Sprint(p.Bounds().Max, p.At(25, 75), math.Round(size.Height)); got != "(50,100) {255 0 0 255} 200" {
		t.Errorf("size, color and length of the back: %s", got)
	}
}

func TestPlacement(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	receipt, cropped := thermal(document.ESCPOS, 7200, 0), thermal(document.ZPL, 10400, 0)
	twoUp := thermal(document.ZPL, 5080, 2540)
	cropped.Crop, twoUp.Crop, twoUp.PerSide, twoUp.Pages = true, true, 2, []int{1, 1}
	for name, c := range map[string]struct {
		box, content string
		sheet        render.Sheet
		ink          image.Point
	}{
		"a receipt in the corner of A4": {"595 842", "0 770 144 72 re f", receipt, image.Pt(406, 203)},
		"a receipt of five meters":      {"227 14400", "36 0 144 14400 re f", receipt, image.Pt(406, 40600)},
		"a blank receipt":               {"227 400", "", receipt, image.Point{}},
		"a blank page, cropped":         {"595 842", "", cropped, image.Point{}},
		"cropped and rotated":           {"612 792", "72 72 432 288 re f", cropped, image.Pt(812, 1218)},
		"cropped, two on a side":        {"612 792", "144 144 72 72 re f", twoUp, image.Pt(406, 203)},
	} {
		if testing.Short() && c.ink.Y > 10000 {
			continue // .ci/race uses -short, and the detector's own memory counts for the renderer's limit
		}
		d := open(r, rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
			"<< /Type /Page /Parent 2 0 R /Contents 4 0 R /MediaBox [0 0 "+c.box+"] >>",
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(c.content), c.content)))
		p, _, err := d.Preview(t.Context(), c.sheet, 0, 0)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if ink := rendertest.Ink(p.(*image.Gray)).Size(); !ink.Sub(c.ink).In(image.Rect(-2, -2, 3, 3)) {
			t.Errorf("%s covers %v dots, want %v", name, ink, c.ink)
		}
		if misfits, err := d.Misfits(t.Context(), c.sheet); len(misfits) > 0 || err != nil {
			t.Errorf("%s: %+v, %v", name, misfits, err)
		}
	}
}
