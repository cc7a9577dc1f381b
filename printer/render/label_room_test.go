package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"
	"github.com/makiuchi-d/gozxing/qrcode"
	"golang.org/x/image/draw"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// tightPage returns a PDF with an image whose pixels are so many dots wide and high, and a margin of 1 pt.
func tightPage(picture *image.Gray, width, height float64) []byte {
	const dot = 72.0 / 203
	size := picture.Rect.Size()
	w, h := width*dot*float64(size.X), height*dot*float64(size.Y)
	content := fmt.Sprintf("%f 0 0 %f 1 1 cm BI /W %d /H %d /BPC 8 /CS /G /F /AHx ID %x>\nEI", w, h, size.X, size.Y, picture.Pix)
	return rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents 4 0 R /MediaBox [0 0 %f %f] >>", w+2, h+2), pdfStream("", content))
}

func TestFineCodesGrowBeyondTheirPage(t *testing.T) {
	t.Parallel()
	r, bars := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)

	// At 300 dpi, two pixels are 1.35 dots. The chunk states 11,811 pixels per meter.
	picture := pictureWith(image.Pt(1200, 200), bars, 2).SubImage(image.Rect(196, 0, 204+2*bars.Rect.Dx(), 200))
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		t.Fatal(err)
	}
	const header, resolution = 33, "\x00\x00\x00\x09pHYs\x00\x00\x2e\x23\x00\x00\x2e\x23\x01\x78\xa5\x3f\x76"
	asPNG := b.String()[:header] + resolution + b.String()[header:]

	for name, file := range map[string][]byte{"PDF": tightPage(bars, 1.4, 100), "PNG": []byte(asPNG)} {
		d := open(r, file)
		if !hasBars(labelDots(t, d), bars, 2) || d.Flaws().TooFine != 0 {
			t.Errorf("%s: the bars have not grown; too fine: page %d", name, d.Flaws().TooFine)
		}
	}

	squares := modulesOf(t, qrcode.NewQRCodeWriter(), gozxing.BarcodeFormat_QR_CODE)
	d := open(r, tightPage(squares, 1.5, 1.5))
	if ink := rendertest.Ink(labelDots(t, d)); ink.Size() != squares.Rect.Size().Mul(2) || d.Flaws().TooFine != 0 {
		t.Errorf("the QR code has %v dots; too fine: page %d", ink.Size(), d.Flaws().TooFine)
	}

	// Two dots for each module would fit on the label, but not with the quiet zones.
	code, err := oned.NewCode128Writer().Encode("ABCDEFGHIJKLMNOPQRSTUVWXYZABCDEFG", gozxing.BarcodeFormat_CODE_128, 0, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	d = open(r, tightPage(withoutMargins(code), 1.3, 100))
	if labelDots(t, d); d.Flaws().TooFine != 1 {
		t.Error("a barcode has grown into its quiet zones")
	}
}

func TestFineBarsGrowOnContinuousMedia(t *testing.T) {
	t.Parallel()
	r, bars := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)
	const roll, head = 5800, 10400 // the labels may be narrower than the head
	for width, grows := range map[int]bool{roll: true, head: false} {
		d, s := open(r, tightPage(bars, 1.4, 100)), defaultLabel()
		s.Setup = thermal(document.ZPL, width, 0).Setup
		dots, _, err := d.Preview(t.Context(), s, 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		ink := rendertest.Ink(dots.(*image.Gray))
		if hasGrown := ink.Dx() == 2*bars.Rect.Dx(); hasGrown != grows || (d.Flaws().TooFine == 0) != grows {
			t.Errorf("on a width of %d, the bars have %d dots; too fine: page %d", width, ink.Dx(), d.Flaws().TooFine)
		}
	}
}

// On a label, a JPEG prints like a PNG with the same pixels. Other paper still gets the compressed data afterwards.
func TestJPEGLabelPrintsLikePNG(t *testing.T) {
	t.Parallel()
	r, modules := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)
	picture := pictureWith(image.Pt(1203, 601), modules, 3)
	for i := range 100 * picture.Stride {
		picture.Pix[i] = byte(i % picture.Stride / 5)
	}
	var asJPEG, asPNG bytes.Buffer
	if err := jpeg.Encode(&asJPEG, picture, nil); err != nil {
		t.Fatal(err)
	}
	decoded, err := jpeg.Decode(bytes.NewReader(asJPEG.Bytes()))
	if err != nil || png.Encode(&asPNG, decoded) != nil {
		t.Fatal("the picture cannot be converted", err)
	}
	d := open(r, asJPEG.Bytes())
	onLaser := func() string {
		s := render.Sheet{Setup: encode.Setup{Format: document.PCLXL, DPI: 600, Width: 21000, Height: 29700, JPEG: true}, Pages: []int{1}, PerSide: 1}
		var b strings.Builder
		if err := d.Print(t.Context(), s, &b); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	before := onLaser()
	if !bytes.Equal(labelDots(t, d).Pix, labelDots(t, open(r, asPNG.Bytes())).Pix) {
		t.Error("the labels differ")
	}
	labelDots(t, d) // the renderer has this document open again
	if onLaser() != before {
		t.Error("the sheet differs after a label")
	}
}

// The modules of a code in a scan or a screenshot have soft edges and round corners.
func TestFineCodeInJPEGGrows(t *testing.T) {
	t.Parallel()
	r, squares := rendertest.Borrow(t), modulesOf(t, qrcode.NewQRCodeWriter(), gozxing.BarcodeFormat_QR_CODE)
	const finer = 8
	for _, pixels := range []float64{2.25, 2.6, 3.3} { // in a module, which shrinks to between 1 and 1.4 dots
		side := int(finer * pixels * float64(squares.Rect.Dx()))
		sharp := image.NewGray(image.Rect(0, 0, 100*finer, 100*finer))
		draw.Draw(sharp, sharp.Rect, image.White, image.Point{}, draw.Src)
		draw.NearestNeighbor.Scale(sharp, image.Rect(83, 85, 83+side, 85+side), squares, squares.Rect, draw.Src, nil)
		picture := image.NewGray(image.Rect(0, 0, 1900, 950))
		draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
		draw.BiLinear.Scale(picture, image.Rect(700, 300, 800, 400), sharp, sharp.Rect, draw.Src, nil)
		var b bytes.Buffer
		if err := jpeg.Encode(&b, picture, nil); err != nil {
			t.Fatal(err)
		}
		dots := labelDots(t, open(r, b.Bytes()))
		ink := rendertest.Ink(dots)
		modules := image.NewGray(squares.Rect)
		draw.NearestNeighbor.Scale(modules, modules.Rect, dots, ink, draw.Src, nil)
		if ink.Size() != squares.Rect.Size().Mul(2) || !bytes.Equal(modules.Pix, squares.Pix) {
			t.Errorf("with modules of %g pixels, the code has %v dots, or wrong modules", pixels, ink.Size())
		}
	}
}
