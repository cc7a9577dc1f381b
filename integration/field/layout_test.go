package field

import (
	"bytes"
	"cmp"
	"image"
	"slices"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/oned"

	"printq/http/api"
	"printq/printer/render/rendertest"
)

// closeTo reports whether two points differ by at most two dots, and one more for each 500.
func closeTo(a, b image.Point) bool {
	d := a.Sub(b)
	return max(d.X, -d.X) <= 2+b.X/500 && max(d.Y, -d.Y) <= 2+b.Y/500
}

// checkLayoutWarning checks that a job has one warning for each line of want, which contains that line.
func checkLayoutWarning(t *testing.T, job *api.Job, want string) {
	t.Helper()
	lines := strings.FieldsFunc(want, func(r rune) bool { return r == '\n' })
	if !slices.EqualFunc(job.Warnings, lines, func(w api.Warning, line string) bool { return strings.Contains(w.Message, line) }) {
		t.Errorf("job %d has the warnings %+v, want %q", job.ID, job.Warnings, want)
	}
}

// readCode128 returns the text of a label's barcode, or "".
func readCode128(label image.Image) string {
	bitmap, _ := gozxing.NewBinaryBitmapFromImage(label)
	code, err := oned.NewCode128Reader().Decode(bitmap, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_TRY_HARDER: true})
	if err != nil {
		return ""
	}
	return code.GetText()
}

func TestLabelLayout(t *testing.T) {
	s := newSite(t)
	band := s.addFile(t, "band", "speaks=zpl&media=279x25mm&dpi=300", nil)
	parcel, roll := s.addFile(t, "parcel", "speaks=ZPL&media=4x6", nil), s.addFile(t, "roll", "speaks=zpl", nil)
	const tracking = "PQ7K3M9X20481"
	cases := []struct {
		printer              *queue
		input, options, size string
		ink                  image.Point
		barcode, warning     string
	}{
		{band, "wristband.pdf", "", "^PW295^LL3295", image.Pt(210, 712), "", ""}, // as Ghostscript draws it
		{roll, "label-2x1-203dpi.png", "", "^PW406^LL203", image.Pt(406, 203), "", ""},
		{parcel, "label-2x1-203dpi.png", "print-scaling=none", "^PW812^LL1218", image.Pt(406, 203), "", ""},
		{parcel, "label-on-letter.pdf", "", "^PW812^LL1218", image.Pt(784, 1190), tracking, ""},
		{parcel, "label-on-letter.pdf", "crop=ink", "^PW812^LL1218", image.Pt(784, 1190), tracking, ""},
		{parcel, "carrier-1400x800.gif", "", "^PW812^LL1218", image.Pt(772, 1172), tracking, ""},
		{parcel, "label-4x6.pdf", "media=A4", "^PW812^LL1218", image.Pt(784, 1190), tracking, "media"},
		{roll, "label-4x6.pdf", "media=6x4in&print-darkness=30", "^PW812^LL1218", image.Pt(784, 1190), tracking, ""},
	}
	var all []byte
	for _, c := range cases {
		job, out := c.printer.print(t, Input(t, "labels/"+c.input), c.options)
		checkLayoutWarning(t, job, c.warning)
		if !bytes.HasPrefix(out, []byte("^XA"+c.size+"^")) {
			t.Errorf("%s %s begins with %.24q, want %s", c.input, c.options, out, c.size)
		}
		all = append(all, out...)
	}
	labels := zebra(t, all, 832, 2200)
	if len(labels) != len(cases) {
		t.Fatalf("%d labels, want %d", len(labels), len(cases))
	}
	for i, c := range cases {
		if ink := rendertest.Ink(labels[i]).Size(); !closeTo(ink, c.ink) {
			t.Errorf("%s %s covers %v dots, want %v", c.input, c.options, ink, c.ink)
		}
		if c.barcode != "" && readCode128(labels[i]) != c.barcode {
			t.Errorf("%s %s: the barcode does not scan", c.input, c.options)
		}
	}
}

// cutReceipts returns the pieces of paper that ESC/POS raster images and cuts make.
func cutReceipts(t *testing.T, data []byte) (receipts []*image.Gray) {
	t.Helper()
	var pixels []byte
	for width := 1; len(data) > 0; {
		switch {
		case bytes.HasPrefix(data, []byte("\x1b@")):
			data = data[2:]
		case bytes.HasPrefix(data, []byte("\x1dVB\x00")):
			receipts = append(receipts, &image.Gray{Pix: pixels, Stride: width, Rect: image.Rect(0, 0, width, len(pixels)/width)})
			pixels, data = nil, data[4:]
		case bytes.HasPrefix(data, []byte("\x1dv0\x00")):
			width = 8 * (int(data[4]) | int(data[5])<<8)
			dots := width * (int(data[6]) | int(data[7])<<8)
			for i := range dots {
				pixels = append(pixels, data[8+i/8]>>(7-i%8)&1-1)
			}
			data = data[8+dots/8:]
		default:
			t.Fatalf("unknown command %.8q", data)
		}
	}
	if pixels != nil {
		t.Error("the last receipt is not cut")
	}
	return receipts
}

func TestReceiptLayout(t *testing.T) {
	s := newSite(t)
	for name, c := range map[string]struct {
		device, input string
		width         int
		ink           image.Point
		warning       string
	}{
		"short":       {"", "receipt-80-short.pdf", 576, image.Pt(555, 251), ""},
		"180dpi":      {"media=80mm&dpi=180", "receipt-80-short.pdf", 512, image.Pt(492, 223), ""},
		"narrow":      {"media=58mm", "receipt-58.pdf", 384, image.Pt(380, 454), ""},
		"with-length": {"media=58x297mm", "receipt-58.pdf", 384, image.Pt(380, 454), ""},
		"long":        {"media=80x100mm", "receipt-80-long.pdf", 576, image.Pt(555, 4615), ""},
		"too-wide":    {"media=58mm", "receipt-80-long.pdf", 384, image.Pt(384, 3187), "69%"},
	} {
		job, out := s.addFile(t, name, "speaks=ESC/POS&"+c.device, nil).print(t, Input(t, "labels/"+c.input), "")
		checkLayoutWarning(t, job, c.warning)
		receipt := cutReceipts(t, out)[0]
		if ink := rendertest.Ink(receipt); receipt.Stride != c.width || !closeTo(ink.Size(), c.ink) || ink.Min.Y > 40 {
			t.Errorf("%s: ink at %v on %d dots, want %v at the top of %d", name, ink, receipt.Stride, c.ink, c.width)
		}
	}
}

// Lengths are in points. The cheque's frame begins half an inch from the top left corner.
func TestFormLayout(t *testing.T) {
	s := newSite(t)
	laser, american := s.addFile(t, "laser", "speaks=ps&dpi=72", nil), s.addFile(t, "american", "speaks=PostScript&dpi=72&media=Letter", nil)
	a4, letter, frame := image.Pt(595, 842), image.Pt(612, 792), image.Rect(36, 36, 540, 180)
	for _, c := range []struct {
		printer        *queue
		input, options string
		paper          image.Point
		ink            image.Rectangle
		warning        string
	}{
		{american, "cheque-letter.pdf", "", letter, frame, ""},
		{laser, "cheque-letter.pdf", "media=Letter", letter, frame, ""},
		{laser, "cheque-letter.pdf", "", a4, frame.Add(image.Pt(-8, 25)), ""},
		{laser, "cheque-letter.pdf", "print-scaling=fit", a4, image.Rect(45, 85, 516, 219), ""},
		{laser, "cheque-letter.pdf", "media=A5&position=top-left&print-scaling=none", image.Pt(420, 595), image.Rect(36, 36, 408, 180), "cut off"},
		{laser, "cheque-strip.pdf", "print-scaling=none&position=top-left", a4, frame, ""},
		{laser, "cheque-strip.pdf", "media=Custom.8.5x3.5in", image.Pt(612, 252), frame, ""},
	} {
		job, out := c.printer.print(t, Input(t, "office/"+c.input), c.options)
		checkLayoutWarning(t, job, c.warning)
		page := ghostscript(t, out, 72)[0]
		for i, v := range page.Pix { // thin lines are gray
			page.Pix[i] = v / 0xf0 * 0xff
		}
		if ink := rendertest.Ink(page); page.Rect.Max != c.paper || !closeTo(ink.Min, c.ink.Min) || !closeTo(ink.Max, c.ink.Max) {
			t.Errorf("%s %s: ink at %v on %v, want %v on %v", c.input, c.options, ink, page.Rect.Max, c.ink, c.paper)
		}
	}
}

func TestMixedPageSizes(t *testing.T) {
	laser := newSite(t).addFile(t, "laser", "speaks=ps&dpi=72", nil)
	a3, a4, a5, legal := image.Pt(842, 1191), image.Pt(595, 842), image.Pt(420, 595), image.Pt(612, 1008)
	for options, c := range map[string]struct {
		papers  []image.Point
		warning string
	}{
		"":                                     {[]image.Point{a4, a4, a4, a4, a4}, "page 2 (420 x 297 mm) is scaled down to 68%: media=auto"},
		"media=auto":                           {[]image.Point{a4, a3, a5, legal, a4}, ""},
		"media=auto&sides=two-sided-long-edge": {[]image.Point{a4, a4, a5, a5, a4, a4}, "page 2"},
	} {
		job, out := laser.print(t, Input(t, "office/mixed.pdf"), options)
		checkLayoutWarning(t, job, c.warning)
		var papers []image.Point
		for _, page := range ghostscript(t, out, 72) {
			papers = append(papers, page.Rect.Max)
		}
		if !slices.Equal(papers, c.papers) {
			t.Errorf("%s: printed on %v, want %v", cmp.Or(options, "by default"), papers, c.papers)
		}
	}
}
