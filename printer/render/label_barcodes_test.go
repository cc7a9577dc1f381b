package render_test

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"slices"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/datamatrix"
	"github.com/makiuchi-d/gozxing/oned"
	"github.com/makiuchi-d/gozxing/qrcode"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// labelDots returns the dots of a document's first page on a label of 4 by 2 inches at 203 dpi, which has 812 by 406 dots.
func labelDots(t *testing.T, d *render.Document) *image.Gray {
	t.Helper()
	s := render.Sheet{Setup: encode.Setup{Format: document.ZPL, DPI: 203, Width: 10160, Height: 5080}, Pages: []int{1}, PerSide: 1}
	dots, _, err := d.Preview(t.Context(), s, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	return dots.(*image.Gray)
}

// modulesOf returns a barcode without its quiet zone, with one pixel for each module.
func modulesOf(t *testing.T, w gozxing.Writer, format gozxing.BarcodeFormat) *image.Gray {
	t.Helper()
	code, err := w.Encode("1Z4R7X0293", format, 0, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	return withoutMargins(code)
}

func withoutMargins(code *gozxing.BitMatrix) *image.Gray {
	r := code.GetEnclosingRectangle()
	modules := image.NewGray(image.Rect(0, 0, r[2], r[3]))
	draw.Draw(modules, modules.Rect, code, image.Pt(r[0], r[1]), draw.Src)
	return modules
}

// hasBars reports whether the middle row of a label has exactly these modules, with so many dots for each.
func hasBars(label, modules *image.Gray, dots int) bool {
	var want []byte
	for _, shade := range modules.Pix {
		want = append(want, bytes.Repeat([]byte{shade}, dots)...)
	}
	return bytes.Equal(bytes.Trim(label.Pix[203*label.Stride:][:label.Rect.Dx()], "\xff"), want)
}

// pictureWith returns a white picture with bars whose modules have the given width in pixels.
func pictureWith(size image.Point, modules *image.Gray, module float64) *image.Gray {
	picture := image.NewGray(image.Rectangle{Max: size})
	draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
	for i, shade := range modules.Pix {
		bar := image.Rect(200+int(float64(i)*module), size.Y/4, 200+int(float64(i+1)*module), 3*size.Y/4)
		draw.Draw(picture, bar, image.NewUniform(color.Gray{shade}), image.Point{}, draw.Src)
	}
	return picture
}

func TestBarcodesInImages(t *testing.T) {
	t.Parallel()
	r, modules := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)
	for name, write := range map[string]func(io.Writer, image.Image) error{
		"PNG":  png.Encode,
		"GIF":  func(w io.Writer, p image.Image) error { return gif.Encode(w, p, nil) },
		"JPEG": func(w io.Writer, p image.Image) error { return jpeg.Encode(w, p, &jpeg.Options{Quality: 95}) },
		"transparent PNG": func(w io.Writer, p image.Image) error {
			ink := image.NewNRGBA(p.Bounds())
			for i, shade := range p.(*image.Gray).Pix {
				ink.Pix[4*i+3] = ^shade
			}
			return png.Encode(w, ink)
		},
	} {
		printed := func(picture image.Image) *image.Gray {
			var b bytes.Buffer
			if err := write(&b, picture); err != nil {
				t.Fatal(err)
			}
			return labelDots(t, open(r, b.Bytes()))
		}
		for pixels, dots := range map[float64]int{2: 2, 3: 2, 4: 3, 5: 3} {
			if !hasBars(printed(pictureWith(image.Pt(1200, 600), modules, pixels)), modules, dots) {
				t.Errorf("%s: modules of %g pixels at 300 dpi do not have %d dots", name, pixels, dots)
			}
		}
		uneven := pictureWith(image.Pt(812, 406), modules, 3.1)
		if !bytes.Equal(printed(uneven).Pix, uneven.Pix) {
			t.Errorf("%s: a picture that prints dot for dot has changed", name)
		}
	}
}

// labelWith returns a PDF of 4 by 2 inches with an image, whose pixels are so many dots wide and high, and further content.
func labelWith(picture *image.Gray, width, height float64, more string) []byte {
	const dot = 72.0 / 203
	size := picture.Rect.Size()
	content := fmt.Sprintf("q %f 0 0 %f 100.1 60.2 cm BI /W %d /H %d /BPC 8 /CS /G /F /AHx ID %x>\nEI Q %s",
		width*dot*float64(size.X), height*dot*float64(size.Y), size.X, size.Y, picture.Pix, more)
	return rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /Contents 4 0 R /MediaBox [0 0 288 144] >>", pdfStream("", content))
}

func TestFineBarsGrowOrAreReported(t *testing.T) {
	t.Parallel()
	r, modules := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)
	for _, dots := range []float64{1.3, 1.36, 1.52, 1.65} {
		free := open(r, labelWith(modules, dots, 100, ""))
		if !hasBars(labelDots(t, free), modules, 2) || free.Flaws().TooFine != 0 {
			t.Errorf("modules of %g dots have not grown; too fine: page %d", dots, free.Flaws().TooFine)
		}
		framed := open(r, labelWith(modules, dots, 100, "90 50 105 60 re S"))
		if labelDots(t, framed); (framed.Flaws().TooFine == 1) != (11*dots < 17) { // see TestFineBarsWithoutRoom
			t.Errorf("modules of %g dots in a frame: too fine: page %d", dots, framed.Flaws().TooFine)
		}
	}
}

func TestSmallTwoDimensionalCodes(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for name, modules := range map[string]*image.Gray{
		"Data Matrix": modulesOf(t, datamatrix.NewDataMatrixWriter(), gozxing.BarcodeFormat_DATA_MATRIX),
		"QR":          modulesOf(t, qrcode.NewQRCodeWriter(), gozxing.BarcodeFormat_QR_CODE),
	} {
		for _, dots := range []float64{2.03, 2.3, 2.7} {
			label, n := labelDots(t, open(r, labelWith(modules, dots, dots, ""))), modules.Rect.Dx()
			ink := rendertest.Ink(label)
			var got []byte
			for i := range n * n {
				got = append(got, label.GrayAt(ink.Min.X+(2*(i%n)+1)*ink.Dx()/(2*n), ink.Min.Y+(2*(i/n)+1)*ink.Dy()/(2*n)).Y)
			}
			if !slices.Equal(got, modules.Pix) {
				t.Errorf("%s with modules of %g dots has wrong modules", name, dots)
			}
		}
	}
}

// A module of 10 mil has three pixels at 300 dpi, and two dots at 203 dpi. Each position gives the dots another phase.
func TestDataMatrixInScaledImage(t *testing.T) {
	t.Parallel()
	r, modules := rendertest.Borrow(t), modulesOf(t, datamatrix.NewDataMatrixWriter(), gozxing.BarcodeFormat_DATA_MATRIX)
	n := modules.Rect.Dx()
	for at := 100; at < 106; at++ {
		picture := image.NewGray(image.Rect(0, 0, 1200, 600))
		draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
		for i, shade := range modules.Pix {
			square := image.Rect(0, 0, 3, 3).Add(image.Pt(at+i%n*3, at+i/n*3))
			draw.Draw(picture, square, image.NewUniform(color.Gray{shade}), image.Point{}, draw.Src)
		}
		var asPNG, asJPEG bytes.Buffer
		if err := errors.Join(png.Encode(&asPNG, picture), jpeg.Encode(&asJPEG, picture, &jpeg.Options{Quality: 90})); err != nil {
			t.Fatal(err)
		}
		for name, file := range map[string][]byte{"PNG": asPNG.Bytes(), "JPEG": asJPEG.Bytes()} {
			label, wrong := labelDots(t, open(r, file)), 0
			ink := rendertest.Ink(label)
			for i := range ink.Dx() * ink.Dy() {
				if x, y := i%ink.Dx(), i/ink.Dx(); ink.Size() != image.Pt(2*n, 2*n) || label.GrayAt(ink.Min.X+x, ink.Min.Y+y) != modules.GrayAt(x/2, y/2) {
					wrong++
				}
			}
			if wrong > 0 {
				t.Errorf("%s, at pixel %d: %d dots do not have the color of their module", name, at, wrong)
			}
		}
	}
}

func TestWidePageTurnsForItsBarcode(t *testing.T) {
	t.Parallel()
	r, modules := rendertest.Borrow(t), modulesOf(t, oned.NewCode128Writer(), gozxing.BarcodeFormat_CODE_128)
	picture := func(width, height int, module float64) []byte {
		var b bytes.Buffer
		if err := png.Encode(&b, pictureWith(image.Pt(width, height), modules, module)); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	fine, asItIs := picture(1400, 800, 4), func(*render.Sheet) {}
	for _, c := range []struct {
		name   string
		file   []byte
		change func(*render.Sheet)
		turned bool
	}{
		{"fine bars", fine, asItIs, true},
		{"a PDF", labelWith(modules, 3, 100, ""), func(s *render.Sheet) { s.Width = 4000 }, true},
		{"wide bars", picture(1400, 800, 7), asItIs, false},
		{"no bars", picture(1400, 800, 0), asItIs, false},
		{"a strip", picture(2000, 800, 6), asItIs, false},
		{"an older job", fine, func(s *render.Sheet) { s.TurnsForBarcodes = false }, false},
		{"portrait", fine, func(s *render.Sheet) { s.Orientation = "3" }, false},
		{"top left", fine, func(s *render.Sheet) { s.TopLeft = true }, false},
		{"a receipt", fine, func(s *render.Sheet) { s.Format = document.ESCPOS }, false},
	} {
		s := render.Sheet{Setup: encode.Setup{Format: document.ZPL, DPI: 203, Width: 6000}, Pages: []int{1}, PerSide: 1, TurnsForBarcodes: true}
		c.change(&s)
		_, size, err := open(r, c.file).Preview(t.Context(), s, 0, 0)
		if err != nil || (size.Height > size.Width) != c.turned {
			t.Errorf("%s: the label is %.0f points, want turned: %t; error: %v", c.name, size, c.turned, err)
		}
	}
}

func TestCroppedLabelTurnsOnANarrowRoll(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), officePDF("612 792", placed("0 1 -1 0 500 450", framedLabel)+placed("1 0 0 1 0 390", instructions)))
	s := thermal(document.ZPL, 6000, 0)
	s.TurnsForBarcodes = true
	s.Label = true
	if cropped, err := d.Misfits(t.Context(), s); err != nil || len(cropped) != 1 || cropped[0].Percent < 55 {
		t.Errorf("misfits: %+v, %v", cropped, err)
	}
}
