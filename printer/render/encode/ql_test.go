package encode_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/integration/emulator"
	"printq/internal/device/language"
	"printq/internal/device/ql"
	"printq/printer/device"
	"printq/printer/internal/testrenderer"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// qlPage returns a PDF of 62 x 29 mm with some content.
func qlPage(content string) []byte {
	return rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 175.75 82.2] /Contents 4 0 R >>",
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
func renderQL(t *testing.T, r *render.Renderer, document []byte, printer string) ([]byte, bool) {
	d, _ := device.Drawing{Setup: encode.Setup{Format: language.QL, DPI: ql.DPI, QL: printer}}.Loaded(ql.Parse(printer).Roll.Media())
	doc, sheet := r.Document(bytes.NewReader(document), int64(len(document))), render.Sheet{Setup: d.Setup, Margin: d.Margin, Pages: []int{1}, PerSide: 1}
	var label bytes.Buffer
	if err := doc.Print(t.Context(), sheet, &label); err != nil {
		t.Fatal(err)
	}
	misfits, err := doc.Misfits(t.Context(), sheet)
	if err != nil {
		t.Fatal(err)
	}
	return label.Bytes(), len(misfits) > 0
}

func TestQLPages(t *testing.T) {
	r := testrenderer.Borrow(t)
	for printer, shift := range map[string]image.Point{
		"QL-700 62x29": {}, "QL-820NWB 62x0": {0, 35}, "QL-820NWB 62x0 red=true": {0, 35}, "QL-1100 62x29": {1296 - 720 - 44, 0},
	} {
		label, warns := renderQL(t, r, qlPage(markedBarcode(t, "re f")), printer)
		if wantMarkedBarcode(t, label, squareOnLabel.Add(shift)); warns {
			t.Errorf("%s: the page gets a warning", printer)
		}
	}
	if _, warns := renderQL(t, r, qlPage("20 2 50 50 re f"), "QL-700 62x29"); !warns {
		t.Error("ink outside the printable area gets no warning")
	}
}

// An image with the dots of the printable area fills it exactly, even if it has to be turned.
func TestQLImages(t *testing.T) {
	r := testrenderer.Borrow(t)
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
