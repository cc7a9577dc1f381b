package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/boombuler/barcode/datamatrix"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// officePDF returns a PDF whose pages have the given size and contents.
func officePDF(size string, pages ...string) []byte { return pdfWithInfo("", size, pages...) }

// pdfWithInfo is like officePDF, with entries for the information dictionary.
func pdfWithInfo(info, size string, pages ...string) []byte {
	objects, kids := []string{"<< /Type /Catalog /Pages 2 0 R >>", ""}, ""
	for _, content := range pages {
		kids += fmt.Sprint(len(objects)+1, " 0 R ")
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R /MediaBox [0 0 %s] "+
			"/Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica-Bold >> >> >> >>", len(objects)+2, size),
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] >>", len(pages), kids)
	return rendertest.Assemble(fmt.Sprintf("/Root 1 0 R /Info %d 0 R", len(objects)+1), append(objects, "<< "+info+" >>")...)
}

func placed(matrix, content string) string { return "q " + matrix + " cm " + content + " Q " }

func lineOfText(size, x, y int, text string) string {
	return fmt.Sprintf("BT /F %d Tf %d %d Td (%s) Tj ET ", size, x, y, text)
}

// someBars returns a barcode at the origin that is the given number of points wide and high.
func someBars(width, height int) (content string) {
	random := rand.New(rand.NewPCG(1, 2))
	for x := 0; x < width-4; {
		bar := 1 + random.IntN(3)
		content += fmt.Sprintf("%d 0 %d %d re ", x, bar, height)
		x += bar + 1 + random.IntN(3)
	}
	return content + "f "
}

// someSquares returns a two-dimensional code of 25 by 25 modules at the origin.
func someSquares(module int) (content string) {
	random := rand.New(rand.NewPCG(3, 4))
	for i := range 25 * 25 {
		if random.IntN(2) == 0 {
			content += fmt.Sprintf("%d %d %d %[3]d re ", i%25*module, i/25*module, module)
		}
	}
	return content + "f "
}

// The ink of both labels covers 270 by 410 points. The gaps inside bareLabel are wider than those around it.
var (
	bareLabel = "0 0 270 3 re 0 407 30 3 re f " + lineOfText(9, 0, 392, "Returns Department") + lineOfText(14, 30, 300, "1 Example Street") +
		placed("1 0 0 1 10 170", someSquares(2)) + placed("1 0 0 1 25 30", someBars(220, 70))
	framedLabel  = bareLabel + "0.5 0.5 269 409 re S "
	instructions = "q [4 3] 0 d 10 0 m 585 0 l S Q " + lineOfText(28, 40, -50, "RETURN INSTRUCTIONS") +
		lineOfText(11, 40, -80, strings.Repeat("Fold the page here. ", 5)) + lineOfText(11, 40, -93, strings.Repeat("Keep this receipt. ", 5))
)

func cropToLabel() render.Sheet {
	s := thermal(document.ZPL, 10160, 15240)
	s.Label = true
	return s
}

func checkLabel(t *testing.T, d *render.Document, tolerance int) {
	t.Helper()
	p, _, err := d.Preview(t.Context(), cropToLabel(), 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	want := image.Pt(270*203/72, 410*203/72)
	if ink := rendertest.Ink(p.(*image.Gray)).Size(); !ink.Sub(want).In(image.Rect(-tolerance, -tolerance, tolerance, tolerance)) {
		t.Errorf("the ink covers %v dots, want %v", ink, want)
	}
	if misfits, err := d.Misfits(t.Context(), cropToLabel()); len(misfits) != 0 || err != nil {
		t.Errorf("misfits: %+v, %v", misfits, err)
	}
}

func TestCropToLabel(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for name, label := range map[string]string{"framed": framedLabel, "bare": bareLabel} {
		for layout, content := range map[string]string{
			"upright":  placed("1 0 0 1 60 350", label) + placed("1 0 0 1 0 330", instructions),
			"sideways": placed("0 1 -1 0 500 450", label) + placed("1 0 0 1 0 435", instructions),
			"bordered": placed("1 0 0 1 60 300", label) + "10 10 575 770 re S",
		} {
			for _, size := range []string{"612 792", "595 842"} {
				t.Run(name+" "+layout+" "+size, func(t *testing.T) { checkLabel(t, open(r, officePDF(size, content)), 4) })
			}
		}
	}
}

func TestCropImageToLabel(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	pdf := officePDF("612 792", placed("0 1 -1 0 500 450", framedLabel)+placed("1 0 0 1 0 425", instructions))
	page, err := open(r, pdf).Draw(t.Context(), 1, render.Look{DPI: 100, Gray: true})
	if err != nil {
		t.Fatal(err)
	}
	for name, encode := range map[string]func(io.Writer) error{
		"PNG":  func(w io.Writer) error { return png.Encode(w, page) },
		"GIF":  func(w io.Writer) error { return gif.Encode(w, page, nil) },
		"JPEG": func(w io.Writer) error { return jpeg.Encode(w, page, nil) },
	} {
		var b bytes.Buffer
		if err := encode(&b); err != nil {
			t.Fatal(err)
		}
		t.Run(name, func(t *testing.T) { checkLabel(t, open(r, b.Bytes()), 70) }) // without a resolution, the label is scaled to the paper
		if name == "JPEG" {
			const draw = "612 0 0 792 0 0 cm /I Do"
			scan := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
				"<< /Type /Page /Parent 2 0 R /Contents 4 0 R /MediaBox [0 0 612 792] /Resources << /XObject << /I 5 0 R >> >> >>",
				fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(draw), draw),
				fmt.Sprintf("<< /Subtype /Image /Width 850 /Height 1100 /ColorSpace /DeviceGray /BitsPerComponent 8 /Filter /DCTDecode "+
					"/Length %d >>\nstream\n%s\nendstream", b.Len(), b.Bytes()))
			t.Run("scanned PDF", func(t *testing.T) { checkLabel(t, open(r, scan), 8) })
		}
	}
}

func TestInkOutsideLabel(t *testing.T) {
	t.Parallel()
	r, first := rendertest.Borrow(t), placed("0 1 -1 0 500 450", framedLabel)
	var stacked string // as in a PDF417, a space and a bar run through all rows after every 17 modules
	random := rand.New(rand.NewPCG(5, 6))
	for i := range 10 * 102 {
		if x := i % 102; x%17 == 0 || x%17 < 16 && random.IntN(2) == 0 {
			stacked += fmt.Sprintf("%d %d 1 3 re f ", x, i/102*3)
		}
	}
	for name, other := range map[string]string{
		"a second label": placed("0 1 -1 0 500 100", framedLabel),
		"small bars":     placed("1 0 0 1 100 100", someBars(70, 18)),
		"small squares":  placed("1 0 0 1 100 100", someSquares(1)),
		"stacked bars":   placed("1 0 0 1 100 100", stacked),
		"a signature":    "20 330 570 0.7 re f " + lineOfText(11, 50, 80, "Signature"),
		"large squares":  placed("1 0 0 1 100 100", someSquares(4)),
	} {
		d, s := open(r, officePDF("612 792", first, first+other)), cropToLabel()
		for page, want := range []int{0, 2} {
			s.Pages = []int{page + 1}
			if err := d.Print(t.Context(), s, io.Discard); err != nil || d.Flaws().Cropped != want {
				t.Errorf("%s: after page %d, the cropped page is %d, want %d: %v", name, page+1, d.Flaws().Cropped, want, err)
			}
		}
	}
}

func TestDataMatrixOutsideLabel(t *testing.T) {
	t.Parallel()
	symbol, err := datamatrix.Encode("ORD-112-4471193")
	if err != nil {
		t.Fatal(err)
	}
	r, side, modules := rendertest.Borrow(t), symbol.Bounds().Dx(), ""
	for i := range side * side {
		if red, _, _, _ := symbol.At(i%side, i/side).RGBA(); red == 0 {
			modules += fmt.Sprintf("%d %d 1 1 re ", i%side, -i/side)
		}
	}
	for offset := range 4 {
		matrix := fmt.Sprintf("%f 0 0 %[1]f %d %d", 34/float64(side), 100+offset, 100+2*offset) // 12 mm
		d := open(r, officePDF("612 792", placed("0 1 -1 0 500 450", framedLabel)+placed("1 0 0 1 0 420", instructions)+placed(matrix, modules+"f")))
		if err := d.Print(t.Context(), cropToLabel(), io.Discard); err != nil || d.Flaws().Cropped != 1 {
			t.Errorf("%s: the cropped page is %d: %v", matrix, d.Flaws().Cropped, err)
		}
	}
}

// Two close lines of bold capitals, as in a carrier's logo, are as dark as a two-dimensional code.
func TestBoldTextOutsideLabel(t *testing.T) {
	t.Parallel()
	r, page := rendertest.Borrow(t), placed("0 1 -1 0 500 450", framedLabel)
	logo := lineOfText(12, 0, 11, "EXPRESS MEMBER") + lineOfText(12, 0, 0, "PARCEL SERVICES")
	for _, matrix := range []string{"1 0 0 1 100 100", "1 0 0 1 101 103", "0 1 -1 0 100 100"} {
		d := open(r, officePDF("612 792", page+placed("1 0 0 1 0 420", instructions)+placed(matrix, logo)))
		if err := d.Print(t.Context(), cropToLabel(), io.Discard); err != nil || d.Flaws().Cropped != 0 {
			t.Errorf("%s: the cropped page is %d: %v", matrix, d.Flaws().Cropped, err)
		}
	}
}

func TestPagesWithoutLabelStayWhole(t *testing.T) {
	t.Parallel()
	r, ink := rendertest.Borrow(t), thermal(document.TSPL, 10160, 15240)
	label := ink
	ink.Crop, label.Label = true, true
	heading := lineOfText(20, 50, 740, "Packing slip") + placed("1 0 0 1 380 705", someBars(170, 40)) + lineOfText(11, 50, 625, "Jane Doe")
	items := lineOfText(11, 50, 400, "2 blue mugs") + lineOfText(11, 500, 400, "12.00") + lineOfText(11, 50, 80, "Thank you")
	upper, terms := placed("1 0 0 1 60 350", bareLabel), lineOfText(7, 40, 325, strings.Repeat("Received subject to the terms. ", 5))
	for name, content := range map[string]string{
		"a packing slip":          heading + "50 464 512 0.7 re f " + items,
		"a framed heading":        heading + "40 480 530 290 re S " + items,
		"a slip with a coupon":    heading + lineOfText(11, 50, 480, "Portland") + placed("1 0 0 1 0 450", instructions),
		"a column of a form":      upper + lineOfText(11, 480, 600, "12.00"),
		"a form with small print": upper + terms + lineOfText(11, 50, 80, "Signature"),
		"a bill of lading": "40 160 530 600 re S " + placed("1 0 0 1 50 70", someBars(200, 50)) +
			lineOfText(11, 300, 90, "Driver's signature"),
		"a label of half a page": lineOfText(11, 30, 765, "Sender") + lineOfText(20, 400, 760, "EXPEDITED") +
			placed("1 0 0 1 340 480", someBars(220, 70)) + lineOfText(11, 30, 430, "Recipient") + lineOfText(20, 30, 380, "RECEIPT") + items,
		"instructions": placed("1 0 0 1 0 435", instructions),
		"an invoice":   "40 300 520 440 re S " + placed("1 0 0 1 300 650", someBars(200, 50)) + lineOfText(11, 40, 100, "Total"),
	} {
		d := open(r, officePDF("612 792", content))
		if !bytes.Equal(tsplDots(t, d, label).Pix, tsplDots(t, d, ink).Pix) {
			t.Errorf("%s: a part of the page is left out", name)
		}
		misfits, err := d.Misfits(t.Context(), thermal(document.TSPL, 10160, 15240))
		if err != nil || len(misfits) != 1 {
			t.Errorf("%s: misfits without cropping: %+v, %v", name, misfits, err)
		}
	}
}

// A long label prints as large as fits. Only paper that is much too small causes a warning.
func TestLongLabelOnOfficePage(t *testing.T) {
	t.Parallel()
	label := "0 0 280 560 re S " + placed("1 0 0 1 20 30", someBars(240, 90)) + placed("1 0 0 1 20 160", someBars(240, 90))
	d := open(rendertest.Borrow(t), officePDF("595 842", placed("1 0 0 1 60 250", label)+placed("1 0 0 1 0 200", instructions)))
	for length, want := range map[int]int{15240: 0, 7620: 1} {
		s := thermal(document.ZPL, 10160, length)
		s.Label = true
		if misfits, err := d.Misfits(t.Context(), s); len(misfits) != want || err != nil {
			t.Errorf("on a length of %d: misfits: %+v, %v", length, misfits, err)
		}
	}
}

func TestA6OnLabel(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, c := range []struct {
		size, content string
		trims         bool
		width         int // of the ink, in dots
		warnings      int
	}{
		{"298 420", "2 10 270 400 re f", true, 761, 0},
		{"420 298", "10 26 400 270 re f", true, 761, 0},
		{"298 420", "0 0 298 420 re f", true, 799, 1},
		{"298 420", "2 10 270 400 re f", false, 724, 1}, // as for a job from an older release
	} {
		d, s := open(r, officePDF(c.size, c.content)), thermal(document.TSPL, 10000, 15000)
		s.TrimsMargins = c.trims
		misfits, err := d.Misfits(t.Context(), s)
		width := rendertest.Ink(tsplDots(t, d, s)).Dx()
		if err != nil || len(misfits) != c.warnings || width < c.width-2 || width > c.width+2 {
			t.Errorf("%+v: the ink is %d dots wide, misfits: %+v, %v", c, width, misfits, err)
		}
	}
}
