package encode_test

import (
	"bytes"
	"fmt"
	"image"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

func TestMain(m *testing.M) { rendertest.Main(m) }

// bars returns a page with a Code 128 as lines, and below it as an image.
func bars(t *testing.T, text string, narrowest, left float64) []byte {
	t.Helper()
	code, err := oned.NewCode128Writer().Encode(text, gozxing.BarcodeFormat_CODE_128, 0, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	const mm = 72 / 25.4
	lines, pixels := new(strings.Builder), new(strings.Builder)
	for x := range code.GetWidth() {
		if code.Get(x, 0) {
			fmt.Fprintf(lines, "%f 60 %f 30 re\n", (left+float64(x)*narrowest)*mm, narrowest*mm)
			pixels.WriteString("00")
		} else {
			pixels.WriteString("ff")
		}
	}
	return rendertest.PDF(fmt.Sprintf("%s f q %f 0 0 30 %f 10 cm BI /W %d /H 1 /BPC 8 /CS /G /F /AHx ID %s>\nEI Q",
		lines, float64(code.GetWidth())*narrowest*mm, left*mm, code.GetWidth(), pixels))
}

// Barcodes with bars of 0.19 mm, the narrowest in use, can be read from the dots of a label at 203 dpi, wherever they lie
// between these. The page need not be drawn larger for this: a gray pixel says how much of it a bar covers.
func TestBarcode(t *testing.T) {
	const text, dpi = "PRINTQ-4711", 203
	r := rendertest.Borrow(t)
	for i := range 8 {
		data := bars(t, text, 0.19, 5+float64(i)/8*25.4/dpi)
		p, err := r.Document(bytes.NewReader(data), int64(len(data))).Draw(t.Context(), 1, render.Look{DPI: dpi, Gray: true})
		if err != nil {
			t.Fatal(err)
		}
		label := printTSPL(t, write(t, encode.Setup{Format: document.TSPL, DPI: dpi, Width: 7056, Height: 3528}, p))[0]
		half := label.Rect.Dy() / 2
		for name, part := range map[string]image.Rectangle{
			"lines": image.Rect(0, 0, label.Rect.Dx(), half), "image": image.Rect(0, half, label.Rect.Dx(), 2*half),
		} {
			bitmap, err := gozxing.NewBinaryBitmapFromImage(label.SubImage(part))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := oned.NewCode128Reader().Decode(bitmap, nil); err != nil || got.GetText() != text {
				t.Errorf("%s, %d/8 of a dot to the right: %v, %v", name, i, got, err)
			}
		}
	}
}
