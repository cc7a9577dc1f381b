package encode_test

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"
	"github.com/makiuchi-d/gozxing/qrcode"

	"printq/integration/emulator"
	"printq/printer/codec/ql"
	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// qlPage returns a PDF of 62 x 29 mm with some content.
func qlPage(content string) []byte { return qlPageOf(175.75, 82.2, content) }

func qlPageOf(width, height float64, content string) []byte {
	return rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		fmt.Sprintf("<< /Type /Page /Parent 2 0 R /MediaBox [0 0 %.2f %.2f] /Contents 4 0 R >>", width, height),
		fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content))
}

// markedBarcode draws a barcode, and a square above its left end. fill is the operator that fills a rectangle.
func markedBarcode(t *testing.T, fill string) string {
	code, err := oned.NewCode128Writer().Encode("PQ-4711", gozxing.BarcodeFormat_CODE_128, 0, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	content := "12 60 10 10 " + fill
	for x := range code.GetWidth() {
		if code.Get(x, 0) {
			content += fmt.Sprintf(" %.2f 15 0.96 35 %s", 24+0.96*float64(x), fill)
		}
	}
	return content
}

// wantMarkedBarcode checks that the barcode scans, and that the square has its top left corner within two dots of a point.
func wantMarkedBarcode(t *testing.T, label []byte, corner image.Point) {
	t.Helper()
	picture := emulator.QLPicture(label)
	bitmap, _ := gozxing.NewBinaryBitmapFromImage(picture)
	if got, err := oned.NewCode128Reader().Decode(bitmap, nil); err != nil || got.GetText() != "PQ-4711" {
		t.Errorf("the barcode is %v: %v", got, err)
	}
	if at := rendertest.Ink(picture).Min; !at.Sub(corner).In(image.Rect(-2, -2, 3, 3)) || picture.GrayAt(at.X+5, at.Y+5).Y != 0 {
		t.Errorf("the ink begins at %v, want a square at %v", at, corner)
	}
}

// squareOnLabel is that corner on a label of 62 x 29 mm, from the left of the print head and from the first row.
var squareOnLabel = image.Pt(44, 15)

// The emulator and the scanner read what Debian's printer-driver-ptouch writes.
func TestQLReadersOnPtouch(t *testing.T) {
	const filter = "/usr/lib/cups/filter/rastertoptch"
	if _, err := os.Stat(filter); err != nil {
		t.Skip("it needs printer-driver-ptouch")
	} else if _, err := exec.LookPath("gs"); err != nil {
		t.Skip("it needs Ghostscript")
	}
	pipe := func(input []byte, name string, args ...string) []byte {
		c := exec.CommandContext(t.Context(), name, args...)
		c.Stdin = bytes.NewReader(input)
		out, err := c.Output()
		if err != nil {
			t.Fatal(name, err)
		}
		return out
	}
	page := "<</PageSize[176 82]/.HWMargins[4.32 8.4 4.32 8.4]>>setpagedevice " + markedBarcode(t, "rectfill") + " showpage"
	raster := pipe([]byte(page), "gs", strings.Fields("-q -dBATCH -dNOPAUSE -sDEVICE=cups -r300 -dcupsColorSpace=3 -dcupsBitsPerColor=1 -sOutputFile=- -")...)
	label := pipe(raster, filter, "QL Align=Right BytesPerLine=90 PixelXfer=ULP TransferMode=1 LabelPreamble MediaType=Labels AutoCut")
	wantMarkedBarcode(t, label, squareOnLabel.Sub(image.Pt(7, 0))) // this driver leaves 18 dots unused instead of 12, and its page is a dot wider
	s := ql.Scanner{Loaded: ql.Roll{Width: 62}}
	if s.Scan(label); !ql.Begins(label) || s.Labels != 1 || s.Finish() != nil || s.Needed != (ql.Roll{Width: 62, Length: 29}) {
		t.Errorf("the scanner has found %+v", s)
	}

	// Each label of a job keeps its dots when it is sent alone.
	raster = append(raster, raster[len("RaS3"):]...)
	for _, transfer := range []string{"ULP", "RLE"} {
		job := pipe(raster, filter, "QL Align=Right BytesPerLine=90 TransferMode=1 LabelPreamble MediaType=Labels PrintDensity=3 PixelXfer="+transfer)
		pages := new(ql.Scanner).Scan(job)
		if len(pages) != 2 {
			t.Fatalf("%s: %d labels, want 2", transfer, len(pages))
		}
		for _, p := range pages {
			before, after := ql.Printer{}.Around(p)
			if alone := slices.Concat(before, job[p.Off:p.Off+p.Len], after); !bytes.Equal(emulator.QLPicture(alone).Pix, emulator.QLPicture(label).Pix) {
				t.Errorf("%s: label %d has other dots", transfer, p.Number)
			}
		}
	}
}

// renderQL returns the label of a document, and whether it gets a warning.
func renderQL(t *testing.T, r *render.Renderer, document []byte, printer string, scaling ...string) ([]byte, bool) {
	d, _ := device.Drawing{Setup: encode.Setup{Format: language.QL, DPI: ql.DPI, QL: printer}}.Loaded(ql.Parse(printer).Roll.Media())
	doc, sheet := r.Document(bytes.NewReader(document), int64(len(document))), render.Sheet{Setup: d.Setup, Margin: d.Margin, Pages: []int{1}, PerSide: 1}
	sheet.Scaling = cmp.Or(scaling...)
	var label bytes.Buffer
	if err := doc.Print(t.Context(), sheet, &label); err != nil {
		t.Fatal(err)
	}
	preview, _, err := doc.Preview(t.Context(), sheet, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	if shown, printed := rendertest.Ink(preview.(*image.Gray)), rendertest.Ink(emulator.QLPicture(label.Bytes())); shown.Size() != printed.Size() {
		t.Errorf("%s: the preview has ink at %v, and the label at %v", printer, shown, printed)
	}
	misfits, err := doc.Misfits(t.Context(), sheet)
	if err != nil {
		t.Fatal(err)
	}
	return label.Bytes(), len(misfits) > 0
}

func TestQLPages(t *testing.T) {
	r := rendertest.Borrow(t)
	for printer, shift := range map[string]image.Point{
		"QL-700 62x29": {}, "QL-820NWB 62x0": {0, 35}, "QL-820NWB 62x0 red=true": {0, 35}, "QL-1100 62x29": {1296 - 720 - 44, 0},
	} {
		label, warns := renderQL(t, r, qlPage(markedBarcode(t, "re f")), printer)
		if wantMarkedBarcode(t, label, squareOnLabel.Add(shift)); warns {
			t.Errorf("%s: the page gets a warning", printer)
		}
	}
}

// Each page has the size of its label, and a QR code that reaches into the printer's margins.
func TestQLKeepsInk(t *testing.T) {
	const text, mm = "https://example.com/part/4711", 72 / 25.4
	r := rendertest.Borrow(t)
	code, err := qrcode.NewQRCodeWriter().Encode(text, gozxing.BarcodeFormat_QR_CODE, 0, 0, map[gozxing.EncodeHintType]any{gozxing.EncodeHintType_MARGIN: 0})
	if err != nil {
		t.Fatal(err)
	}
	for printer, c := range map[string]struct {
		width, height, side float64 // of the page and of the code, in millimeters
		dots                int     // of the printed code
	}{
		"QL-700 62x29":    {62, 29, 28, 269},
		"QL-700 17x54":    {54, 17, 16, 163},
		"QL-700 29x90":    {90, 29, 20, 236}, // it is only moved
		"QL-700 23x23":    {23, 23, 22, 200},
		"QL-700 29x0":     {29, 40, 28, 304},
		"QL-1100 104x164": {103, 164, 50, 591},
	} {
		content, module := "", c.side*mm/float64(code.GetWidth())
		for i := range code.GetWidth() * code.GetWidth() {
			if x, y := i%code.GetWidth(), i/code.GetWidth(); code.Get(x, y) {
				content += fmt.Sprintf("%.3f %.3f %.3f %.3[3]f re ", mm/2+float64(x)*module, mm/2+c.side*mm-float64(y+1)*module, module)
			}
		}
		label, warns := renderQL(t, r, qlPageOf(c.width*mm, c.height*mm, content+"f"), printer)
		picture := emulator.QLPicture(label)
		ink := rendertest.Ink(picture)
		if off := ink.Size().Sub(image.Pt(c.dots, c.dots)); warns || !off.In(image.Rect(-3, -3, 4, 4)) {
			t.Errorf("%s: the code has %v dots, want %d; warning: %t", printer, ink.Size(), c.dots, warns)
		}
		paper := image.NewGray(image.Rectangle{Max: ink.Size().Add(image.Pt(36, 36))}) // with the narrowest margins
		draw.Draw(paper, paper.Rect, image.White, image.Point{}, draw.Src)
		draw.Draw(paper, paper.Rect.Inset(18), picture, ink.Min, draw.Src)
		bitmap, _ := gozxing.NewBinaryBitmapFromImage(paper)
		if got, err := qrcode.NewQRCodeReader().Decode(bitmap, nil); err != nil || got.GetText() != text {
			t.Errorf("%s: the code is %v: %v", printer, got, err)
		}
	}
	if _, warns := renderQL(t, r, qlPage("20 2 50 50 re f"), "QL-700 62x29", "none"); !warns {
		t.Error("ink that print-scaling=none cuts off gets no warning")
	}
	if _, warns := renderQL(t, r, qlPageOf(100*mm, 50*mm, "2 2 50 50 re f"), "QL-700 62x29"); !warns {
		t.Error("a page that is larger than the label gets no warning")
	}
}

// An image with the dots of the printable area fills it exactly, even if it has to be turned.
func TestQLImages(t *testing.T) {
	r := rendertest.Borrow(t)
	for printer, c := range map[string]struct{ image, ink image.Rectangle }{
		"QL-700 62x29": {image.Rect(0, 0, 696, 271), image.Rect(12, 0, 708, 271)},
		"QL-700 29x90": {image.Rect(0, 0, 991, 306), image.Rect(408, 0, 714, 991)},
		"QL-700 62x0":  {image.Rect(0, 0, 696, 200), image.Rect(12, 0, 708, 200)},
		"QL-700 29x0":  {image.Rect(0, 0, 306, 400), image.Rect(408, 0, 714, 400)},
	} {
		var file bytes.Buffer
		png.Encode(&file, image.NewGray(c.image))
		label, warns := renderQL(t, r, file.Bytes(), printer)
		if got := rendertest.Ink(emulator.QLPicture(label)); got != c.ink || warns {
			t.Errorf("%s: the ink is at %v, want %v; warning: %t", printer, got, c.ink, warns)
		}
	}
}
