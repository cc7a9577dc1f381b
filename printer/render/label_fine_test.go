package render_test

import (
	"fmt"
	"image"
	"slices"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/printer/render/rendertest"
)

// runs returns the widths of the bars and spaces of a row that begins and ends with a bar.
func runs(row []byte) (widths []float64) {
	for i, shade := range row {
		if i == 0 || shade != row[i-1] {
			widths = append(widths, 0)
		}
		widths[len(widths)-1]++
	}
	return widths
}

// framedBars returns a label with bars whose modules have so many dots. A frame leaves no room beyond their quiet zones.
func framedBars(widths []float64, dots float64) []byte {
	content, x := fmt.Sprintf("%f 0 0 1 20.1 0 cm ", dots*72/203), 0.0
	for i, width := range widths {
		if i%2 == 0 {
			content += fmt.Sprintf("%f 50 %f 44 re ", x, width)
		}
		x += width
	}
	content += fmt.Sprintf("f -12 40 %f 64 re S", x+24)
	return rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /Contents 4 0 R /MediaBox [0 0 288 144] >>", pdfStream("", content))
}

func TestFineBarsWithoutRoom(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	check := func(w gozxing.Writer, reader gozxing.Reader, format gozxing.BarcodeFormat, text string, dots float64, held bool) {
		t.Helper()
		code, err := w.Encode(text, format, 0, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		widths := runs(withoutMargins(code).Pix)
		for range 2 {
			slices.Reverse(widths)
			d := open(r, framedBars(widths, dots))
			label := labelDots(t, d)
			if got := d.Flaws().TooFine != 0; got != held {
				t.Errorf("%v %q with %g dots: too fine: %t", format, text, dots, got)
			} else if got := readBars(t, label, reader); !held && got != text {
				t.Errorf("%v %q with %g dots: read %q", format, text, dots, got)
			}
		}
	}
	for first := 0; first < 100; first += 20 { // each character of code set C
		var text string
		for n := range 20 {
			text += fmt.Sprintf("%02d", first+n)
		}
		for dots, held := range map[float64]bool{1.4: true, 1.52: true, 1.56: false, 1.65: false, 1.69: false, 1.76: false} {
			check(oned.NewCode128Writer(), oned.NewCode128Reader(), gozxing.BarcodeFormat_CODE_128, text, dots, held)
		}
	}
	for _, dots := range []float64{1.3, 1.5, 1.67} {
		check(oned.NewCode39Writer(), oned.NewCode39Reader(), gozxing.BarcodeFormat_CODE_39, "905939123", dots, false)
	}
	// This EAN has only elements of one and two modules, but their ratio must not change.
	check(oned.NewEAN8Writer(), oned.NewEAN8Reader(), gozxing.BarcodeFormat_EAN_8, "11111122", 1.4, true)
}

// readBars returns the text of the barcode on a label, or nothing.
func readBars(t *testing.T, label *image.Gray, r gozxing.Reader) string {
	t.Helper()
	bitmap, err := gozxing.NewBinaryBitmapFromImage(label)
	if err != nil {
		t.Fatal(err)
	}
	result, err := r.Decode(bitmap, nil)
	if err != nil {
		return ""
	}
	return result.GetText()
}
