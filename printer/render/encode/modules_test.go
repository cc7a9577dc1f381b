package encode_test

import (
	"bytes"
	"fmt"
	"image"
	"slices"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"
	"github.com/makiuchi-d/gozxing/qrcode"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// squareLabel prints a page of 3 by 3 inches. In its font, the digits 1 to 4 are bars of that width, and 5 is a space.
func squareLabel(t *testing.T, r *render.Renderer, dpi int, entries, content string) *image.Gray {
	t.Helper()
	stream := func(s string) string { return fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(s), s) }
	bar := func(n int) string { return stream(fmt.Sprintf("%d 0 0 0 %[1]d 1 d1 0 0 %[1]d 1 re f", n)) }
	data := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 216 216] /Contents 4 0 R /Resources << /Font << /Bars 5 0 R >> >> "+entries+" >>", stream(content),
		`<< /Type /Font /Subtype /Type3 /FontBBox [0 0 4 1] /FontMatrix [1 0 0 1 0 0] /FirstChar 49 /LastChar 53 /Widths [1 2 3 4 1]
/Encoding << /Differences [49 /a /b /c /d /e] >> /CharProcs << /a 6 0 R /b 7 0 R /c 8 0 R /d 9 0 R /e 10 0 R >> >>`,
		bar(1), bar(2), bar(3), bar(4), stream("1 0 0 0 0 0 d1"))
	var b bytes.Buffer
	sheet := render.Sheet{Setup: encode.Setup{Format: document.TSPL, DPI: dpi, Width: 7620, Height: 7620}, Pages: []int{1}, PerSide: 1}
	if err := r.Document(bytes.NewReader(data), int64(len(data))).Print(t.Context(), sheet, &b); err != nil {
		t.Fatal(err)
	}
	return printTSPL(t, b.Bytes())[0]
}

// spans returns the widths of the bars in a line, and of the spaces between them.
func spans(length int, dark func(int) bool) (widths []int) {
	for i := range length {
		if dark(i) == (len(widths)%2 == 0) {
			widths = append(widths, 0)
		}
		if len(widths) > 0 {
			widths[len(widths)-1]++
		}
	}
	return widths[:max(0, len(widths)-1+len(widths)%2)]
}

// waysToDraw returns content that draws bars, one unit high and with modules of one unit.
func waysToDraw(widths []int) map[string]string {
	ways, x := map[string]string{}, 0
	for i, w := range widths {
		if i%2 == 0 {
			ways["rectangles"] += fmt.Sprintf("%d 0 %d 1 re f ", x, w)
			ways["one path"] += fmt.Sprintf("%d 0 %d 1 re ", x, w)
			ways["lines"] += fmt.Sprintf("%d w %g 0 m %[2]g 1 l S ", w, float64(x)+float64(w)/2)
			ways["font"] += fmt.Sprint(w)
		} else {
			ways["font"] += strings.Repeat("5", w)
		}
		ways["image"] += strings.Repeat([]string{"00", "ff"}[i%2], w)
		ways["fine image"] += strings.Repeat([]string{"00", "ff"}[i%2], 3*w)
		x += w
	}
	ways["one path"] += "f"
	ways["font"] = "BT /Bars 1 Tf (" + ways["font"] + ") Tj ET"
	for _, way := range []string{"image", "fine image"} {
		ways[way] = fmt.Sprintf("%d 0 0 1 0 0 cm BI /W %d /H 100 /BPC 8 /CS /G /F /AHx ID %s>\nEI", x, len(ways[way])/2, strings.Repeat(ways[way], 100))
	}
	return ways
}

func checkScan(t *testing.T, name string, label image.Image, reader gozxing.Reader, want string) {
	t.Helper()
	bitmap, _ := gozxing.NewBinaryBitmapFromImage(label)
	if got, err := reader.Decode(bitmap, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true}); err != nil || got.GetText() != want {
		t.Errorf("%s: the scanner reads %v, %v", name, got, err)
	}
}

func TestModuleWidths(t *testing.T) {
	testsize.SkipQuick(t, "it renders many barcodes")
	const text = "PQ-4711x"
	r := rendertest.Borrow(t)
	code, _ := oned.NewCode128Writer().Encode(text, gozxing.BarcodeFormat_CODE_128, 0, 1, nil)
	widths := spans(code.GetWidth(), func(x int) bool { return code.Get(x, 0) })
	for _, c := range []struct {
		dpi          int
		mils         float64
		dots, rotate int
	}{{203, 10, 2, 0}, {203, 10, 2, 90}, {203, 9, 2, 0}, {203, 12, 2, 0}, {203, 13, 3, 90}, {203, 15, 3, 0}, {300, 7.5, 2, 0}, {300, 10, 3, 0}, {300, 13, 4, 0}} {
		for way, content := range waysToDraw(widths) {
			name := fmt.Sprintf("%s, %+v", way, c)
			label := squareLabel(t, r, c.dpi, fmt.Sprint("/Rotate ", c.rotate), fmt.Sprintf("3 3 210 210 re S %f 0 0 40 30.1 90.1 cm %s", c.mils*0.072, content))
			got := spans(3*c.dpi-60, func(i int) bool {
				if c.rotate != 0 {
					return label.GrayAt(3*c.dpi/2, 30+i).Y == 0
				}
				return label.GrayAt(30+i, 3*c.dpi/2).Y == 0
			})
			if !slices.EqualFunc(got, widths, func(dots, modules int) bool { return dots == modules*c.dots }) {
				t.Errorf("%s: bars and spaces of %v dots", name, got)
			}
			checkScan(t, name, label, oned.NewCode128Reader(), text)
		}
	}
}

// The guard bars of an EAN reach down between its digits, and move with the other bars.
func TestGuardBars(t *testing.T) {
	const text = "4006381333931"
	code, _ := oned.NewEAN13Writer().Encode(text, gozxing.BarcodeFormat_EAN_13, 0, 1, nil)
	widths := spans(code.GetWidth(), func(x int) bool { return code.Get(x, 0) })
	label := squareLabel(t, rendertest.Borrow(t), 203, "", ".8 0 0 .8 50 90 cm q 1 0 0 50 0 0 cm "+waysToDraw(widths)["rectangles"]+
		"Q 1 g 3 -1 42 6 re 50 -1 42 6 re f 0 g BT /F 11 Tf -9 -5 Td (4) Tj 15 0 Td (006381) Tj 46 0 Td (333931) Tj ET")
	checkScan(t, "EAN", label, oned.NewEAN13Reader(), text)
	row := func(y int) image.Rectangle {
		return rendertest.Ink(label.SubImage(image.Rect(138, y, 600, y+1)).(*image.Gray))
	}
	if bars, guards := row(300), row(352); bars.Dx() != 2*95 || max(bars.Max.X-guards.Max.X, guards.Max.X-bars.Max.X) > 1 {
		t.Errorf("bars at %v, guards at %v", bars, guards)
	}
}

// The modules of a two-dimensional code do not grow into the spaces between them.
func TestSquareModules(t *testing.T) {
	const text, module = "PRINTQ-4711", 1.1 // points
	code, _ := qrcode.NewQRCodeWriter().Encode(text, gozxing.BarcodeFormat_QR_CODE, 0, 0, nil)
	content, area := fmt.Sprintf("%g 0 0 -%[1]g 50 150 cm ", module), 0.0
	for i := range code.GetWidth() * code.GetHeight() {
		if x, y := i%code.GetWidth(), i/code.GetWidth(); code.Get(x, y) {
			content += fmt.Sprintf("%d %d 1 1 re f ", x, y)
			area += module * module * 203 / 72 * 203 / 72
		}
	}
	r := rendertest.Borrow(t)
	for rotate := 0; rotate < 360; rotate += 90 {
		label := squareLabel(t, r, 203, fmt.Sprint("/CropBox [7.3 9.1 200 216] /Rotate ", rotate), content)
		checkScan(t, fmt.Sprint(rotate), label, qrcode.NewQRCodeReader(), text)
		if gain := float64(bytes.Count(label.Pix, []byte{0})) / area; gain < 0.95 || gain > 1.05 {
			t.Errorf("rotated by %d: %.2f times the ink", rotate, gain)
		}
	}
}
