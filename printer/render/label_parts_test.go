package render_test

import (
	"bytes"
	"fmt"
	"image"
	"testing"

	"github.com/boombuler/barcode"
	"github.com/boombuler/barcode/aztec"
	"github.com/boombuler/barcode/datamatrix"
	"github.com/boombuler/barcode/qr"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func defaultLabel() render.Sheet {
	s := thermal(document.ZPL, 10160, 15240)
	s.FitsLabels, s.TrimsMargins = true, true
	return s
}

// defaultLabels returns the dots of the labels that the first page of a document prints on 4 x 6 in, with no option.
func defaultLabels(t *testing.T, d *render.Document) (labels []*image.Gray) {
	t.Helper()
	s := defaultLabel()
	counts, err := d.Divide(t.Context(), s, 1)
	if err != nil {
		t.Fatal(err)
	}
	for i := range counts[0] {
		if counts[0] > 1 {
			s.Part = i + 1
		}
		dots, _, err := d.Preview(t.Context(), s, 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		labels = append(labels, dots.(*image.Gray))
	}
	return labels
}

// squaresOf returns a two-dimensional code at the origin, whose modules are so many millimeters wide.
func squaresOf(code barcode.Barcode, module float64) string {
	side, content := code.Bounds().Dx(), ""
	for i := range side * side {
		if red, _, _, _ := code.At(i%side, i/side).RGBA(); red == 0 {
			content += fmt.Sprintf("%d %d 1 1 re ", i%side, side-1-i/side)
		}
	}
	return placed(fmt.Sprintf("%f 0 0 %[1]f 0 0", module*72/25.4), content+"f")
}

var labelAboveCutLine = placed("0 1 -1 0 500 450", framedLabel) + placed("1 0 0 1 0 420", instructions)

func TestSmallCodeBeyondCutLine(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	alone := defaultLabels(t, open(r, officePDF("612 792", labelAboveCutLine)))[0]
	must := func(code barcode.Barcode, err error) barcode.Barcode {
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	for name, code := range map[string]barcode.Barcode{
		"QR":                must(qr.Encode("R17", qr.M, qr.Auto)),
		"Aztec":             must(aztec.Encode([]byte("R17"), 23, 0)),
		"Data Matrix":       must(datamatrix.Encode("ORD-112-4471193")),
		"short Data Matrix": must(datamatrix.Encode("17")),
	} {
		for matrix, module := range map[string]float64{
			"1 0 0 1 100 100":      0.25,
			"0 1 -1 0 301.1 200.2": 0.33,
			"0 -1 1 0 80.3 200.1":  0.5,
			"-1 0 0 -1 560.2 416":  0.25, // so close to the line that both are one block
		} {
			labels := defaultLabels(t, open(r, officePDF("612 792", labelAboveCutLine+placed(matrix, squaresOf(code, module)))))
			if len(labels) == 1 && bytes.Equal(labels[0].Pix, alone.Pix) {
				t.Errorf("%s with modules of %g mm at %s is left out", name, module, matrix)
			}
		}
	}
}

func TestIconsBeyondCutLine(t *testing.T) {
	t.Parallel()
	icons := placed("1 0 0 1 50 100", "1 1 12 12 re 2 w S 4 4 6 6 re f") + // like the corner of a QR code
		placed("1 0 0 1 100 100", "0 0 20 20 re 0 10 m 20 10 l 10 0 m 10 20 l S") + // a parcel
		placed("1 0 0 1 150 100", "0 0 30 2 re 0 0 2 30 re 8 0 3 10 re 16 0 3 20 re 24 0 3 30 re f") + // a chart
		placed("1 0 0 1 200 100", "0 0 60 24 re f 1 g "+lineOfText(16, 4, 6, "POST"))
	for size := 5; size < 14; size += 2 {
		icons += lineOfText(size, 40, 20*size+40, `ABCDEFGHIJKLMNOPQRSTUVWXYZ 0123456789 #@%&\251\256 weekly mailbox`)
	}
	if labels := defaultLabels(t, open(rendertest.Borrow(t), officePDF("612 792", labelAboveCutLine+icons))); len(labels) != 1 {
		t.Errorf("%d labels, want 1", len(labels))
	}
}

// A dark picture and its caption together have as many dark pixels and edges as a two-dimensional code.
func TestCaptionedPictureIsNoBarcode(t *testing.T) {
	t.Parallel()
	figure := "0 0 250 350 re 0 322 250 0 re S " + lineOfText(10, 5, 330, "Figure 1: shades of the night sky in winter")
	for i := range 32 {
		figure += fmt.Sprintf("0 0 %f rg 2 %d 246 10 re f ", float64(i)/32, 10*i)
	}
	page := lineOfText(14, 40, 760, "Color samples") + placed("1 0 0 1 30 390", figure) + placed("1 0 0 1 320 30", figure)
	if labels := defaultLabels(t, open(rendertest.Borrow(t), officePDF("612 792", page))); len(labels) != 1 {
		t.Errorf("%d labels, want 1", len(labels))
	}
}

func TestBrowserHeaderAndFooter(t *testing.T) {
	t.Parallel()
	const (
		skia    = "/Producer (Skia/PDF m156) /Title (Your label)"
		safari  = "/Creator (Safari) /Title (Your label)"
		firefox = "/Creator (Mozilla Firefox 115.14.0)"
		url     = "https://shop.example/label?id=17"
	)
	chrome := func(date, title, footer string) string {
		return lineOfText(8, 24, 770, date) + lineOfText(8, 290, 770, title) + lineOfText(8, 24, 17, footer) + lineOfText(8, 575, 17, "1/1")
	}
	usual := chrome("1/8/27, 2:13 PM", "Your label", url)
	corners := lineOfText(10, 18, 764, "Your label") + lineOfText(10, 430, 764, url) + lineOfText(10, 18, 42, "1 of 1") + lineOfText(10, 520, 42, "1/8/27, 14:15")
	titleFirst := func(title, date string) string {
		return lineOfText(8, 18, 766, title) + lineOfText(8, 520, 766, date) + lineOfText(8, 18, 20, url) + lineOfText(8, 545, 20, "Page 1 of 1")
	}
	r := rendertest.Borrow(t)
	printed := func(info, content string) []*image.Gray {
		return defaultLabels(t, open(r, pdfWithInfo(info, "612 792", content)))
	}
	framed, bare := placed("1 0 0 1 34 345", framedLabel), placed("1 0 0 1 34 345", bareLabel)
	for _, c := range []struct {
		name, info, margins, body string
		kept                      bool
	}{
		{"Chrome", skia, usual, framed, false},
		{"no frame", skia, usual, bare, false},
		{"German", skia, chrome("08.01.27, 14:13", "Your label", url), framed, false},
		{"Firefox", firefox, corners, framed, false},
		{"Safari", safari, titleFirst("Your label", "1/8/27, 2:13 PM"), framed, false},
		{"Safari's colon", safari, titleFirst("Your label", `1/8/27, 2\)13 PM`), framed, false},
		{"a name instead of Safari's title", safari, titleFirst("Jane Doe", "1/8/27, 2:13 PM"), framed, true},
		{"another program", "/Title (Your label)", usual, framed, true},
		{"Firefox's layout from another program", skia, corners, framed, true},
		{"a name instead of the title", skia, chrome("1/8/27, 2:13 PM", "Jane Doe", url), framed, true},
		{"a name instead of the date", skia, chrome("Jane Doe", "Your label", url), framed, true},
		{"a note in the footer", skia, chrome("1/8/27, 2:13 PM", "Your label", url+" Keep cool"), framed, true},
		{"a note on the page", skia, usual + lineOfText(11, 400, 60, "ALLERGY: PENICILLIN"), framed, true},
	} {
		labels := printed(c.info, c.margins+c.body)
		switch {
		case c.kept && len(labels) != 2:
			t.Errorf("%s: %d labels, want 2", c.name, len(labels))
		case !c.kept && (len(labels) != 1 || !bytes.Equal(labels[0].Pix, printed(c.info, c.body)[0].Pix)):
			t.Errorf("%s: the %d labels differ from the label of a page without header and footer", c.name, len(labels))
		}
	}
	labels := printed(skia, usual+placed("1 0 0 1 34 280", framedLabel)+lineOfText(11, 34, 745, "ALLERGY: PENICILLIN"))
	if ink := rendertest.Ink(labels[0]); len(labels) != 1 || ink.Dx()*470 > ink.Dy()*272 {
		t.Errorf("text near the label: %d labels, and the ink of the first covers %v", len(labels), ink.Size())
	}
	for last, want := range map[string]int{usual: 1, usual + lineOfText(11, 34, 700, "Keep cool"): 2} {
		d := open(r, pdfWithInfo(skia, "612 792", usual+framed, last))
		if pages, err := d.Divide(t.Context(), defaultLabel(), 2); len(pages) != want || err != nil {
			t.Errorf("the pages print %v labels, want %d pages: %v", pages, want, err)
		}
	}
}

func TestFineCodeGrowsBelowBoldText(t *testing.T) {
	t.Parallel()
	code, err := qr.Encode("R17", qr.M, qr.Auto)
	if err != nil {
		t.Fatal(err)
	}
	page := placed("1 0 0 1 130 20", squaresOf(code, 0.19))
	for line := range 4 {
		page += lineOfText(8, 10, 130-12*line, "Fold the page here. Keep this receipt. B 8 S e a g B 8 S e a g")
	}
	dots := labelDots(t, open(rendertest.Borrow(t), officePDF("288 144", page)))
	lower := dots.SubImage(image.Rect(0, dots.Rect.Dy()/2, dots.Rect.Dx(), dots.Rect.Dy())).(*image.Gray)
	if got, want := rendertest.Ink(lower).Size(), code.Bounds().Size().Mul(2); got != want {
		t.Errorf("the code has %v dots, want %v", got, want)
	}
}

// Only so many patches of ink are examined, the largest first. Known letters are not among them, even on a page with paper around it.
func TestFineCodeGrowsBelowLargeText(t *testing.T) {
	t.Parallel()
	code, err := datamatrix.Encode("R17")
	if err != nil {
		t.Fatal(err)
	}
	page := placed("1 0 0 1 130 20", squaresOf(code, 0.19))
	for line := range 3 {
		page += lineOfText(14, 10, 120-18*line, "e a s e a s e a s e a s e a s e a s")
	}
	dots := labelDots(t, open(rendertest.Borrow(t), officePDF("270 140", page)))
	lower := dots.SubImage(image.Rect(0, dots.Rect.Dy()/2, dots.Rect.Dx(), dots.Rect.Dy())).(*image.Gray)
	if got, want := rendertest.Ink(lower).Size(), code.Bounds().Size().Mul(2); got != want {
		t.Errorf("the code has %v dots, want %v", got, want)
	}
}

// A freight carrier prints a label for each pallet, on sheets with six labels of 4 by 3 1/3 inches.
func TestSheetOfSmallLabels(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	pallet := func(n int) string {
		return lineOfText(12, 0, 150, "FROM: Example Works") + lineOfText(12, 0, 120, "TO: Jane Doe") + lineOfText(12, 0, 62, fmt.Sprint("Pallet ", n+1)) +
			placed("1.5 0 0 1 0 20", someBars(170, 36)) + lineOfText(12, 0, 0, "NOTES:")
	}
	at := func(n int) string { return fmt.Sprintf("1 0 0 1 %d %d", 20+306*(n%2), 570-240*(n/2)) }
	sheet := placed(at(0), pallet(0))
	for n := 1; n < 6; n++ {
		sheet += placed(at(n), pallet(n))
		labels := defaultLabels(t, open(r, officePDF("612 792", sheet)))
		if len(labels) != n+1 {
			t.Fatalf("a sheet of %d prints %d labels", n+1, len(labels))
		}
		// The label is turned and enlarged. Its ink is as long as its barcode, which has 170 modules.
		if ink := rendertest.Ink(labels[n]); min(ink.Min.Y, labels[n].Rect.Dy()-ink.Max.Y) < 10*ink.Dy()/170 {
			t.Errorf("the ink of label %d covers %v, which leaves no quiet zones", n+1, ink)
		}
	}

	other := lineOfText(12, 0, 150, "Customs") + placed("1 0 0 1 0 90", someBars(250, 36)) + lineOfText(12, 0, 0, "Signature")
	if labels := defaultLabels(t, open(r, officePDF("612 792", placed(at(0), pallet(0))+placed(at(1), other)))); len(labels) != 1 {
		t.Errorf("two different parts of a form print %d labels, want 1", len(labels))
	}
	if labels := defaultLabels(t, open(r, officePDF("612 792", placed(at(0), pallet(0))+placed(at(2), pallet(0))))); len(labels) != 1 {
		t.Errorf("a label with two equal halves prints %d labels, want 1", len(labels))
	}
}

func TestLegiblePagePrintsWhole(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), officePDF("612 792", lineOfText(11, 50, 740, "Take one tablet with water")+lineOfText(11, 480, 50, "Do not drive")))
	labels := defaultLabels(t, d)
	if ink := rendertest.Ink(labels[0]); len(labels) != 1 || ink.Dy() < 1000 || d.Flaws().TooSmall != 0 {
		t.Errorf("%d labels, and the ink of the first covers %v; too small: page %d", len(labels), ink, d.Flaws().TooSmall)
	}
}
