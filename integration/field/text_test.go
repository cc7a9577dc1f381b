package field

import (
	"bytes"
	"image"
	"reflect"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/emulator"
)

func TestTextAndFax(t *testing.T) {
	s := newSite(t)
	for name, test := range map[string]func(*testing.T, *site){
		"spellings": testTextSpellings, "report": testWideReport, "overstrike": testOverstrike, "wristband": testTextOnWristband,
		"receipt": testTextOnReceipt, "pcl": testTextOnPCL, "fax": testFaxWithFillBits,
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

// textLines returns the box around each run of pixel rows with ink, and the box around all of them.
func textLines(p *image.Gray) (lines []image.Rectangle, all image.Rectangle) {
	for y := range p.Rect.Dy() {
		var row image.Rectangle
		for x := range p.Rect.Dx() {
			if p.GrayAt(x, y).Y < 0x80 {
				row = row.Union(image.Rect(x, y, x+1, y+1))
			}
		}
		if last := len(lines) - 1; last >= 0 && lines[last].Max.Y == y {
			lines[last] = lines[last].Union(row)
		} else if !row.Empty() {
			lines = append(lines, row)
		}
		all = all.Union(row)
	}
	return lines, all
}

// wantWarningsOn checks which options the warnings of a job name.
func wantWarningsOn(t *testing.T, job *api.Job, options ...string) {
	t.Helper()
	var got []string
	for _, w := range job.Warnings {
		got = append(got, w.Option)
	}
	if !slices.Equal(got, options) {
		t.Errorf("job %d has the warnings %+v, want them on %q", job.ID, job.Warnings, options)
	}
}

// Each text gives the same output as its plain spelling in UTF-8.
func testTextSpellings(t *testing.T, s *site) {
	const device = "speaks=ps&pjl=off&media=iso_a6_105x148mm"
	q := s.addFile(t, "spellings", device, nil)
	file := func(name string) string { return string(Input(t, "office/"+name+".txt")) }
	const polish, dose = "Invoice 2024-001 (cp1250)\nŁódź, ilość 5, příjem", "Invoice 2024-001 (cp850)\nGröße 5 µg ┌──┐"
	for _, c := range []struct{ text, options, plain, warning string }{
		{file("enc-cp1250"), "charset=CP-1250", polish, ""},
		{file("enc-cp1251"), "charset=windows-1251", "Invoice 2024-001 (cp1251)\nСумма к оплате", ""},
		{file("enc-shift_jis"), "charset=sjis", "Invoice 2024-001 (shift_jis)\n請求書 合計金額", ""},
		{file("enc-cp850"), "charset=850", dose, ""},
		{file("enc-cp1251-dense"), "charset=1251", "Сумма к оплате за месяц", ""},
		{file("asa"), "carriage-control=asa", "HEADING PAGE 1\n100.00 first\n\n200.00 second\fHEADING PAGE 2\n300.00", ""},
		{file("nul-bytes"), "", "STOCK LIST\nITEM 1 12", ""},
		{file("condensed"), "", "STOCK LIST\nITEM 1  12", ""},
		{"\xe3\xd6\xe3\xc1\xd3\x40\xf1\x15", "charset=ebcdic", "TOTAL 1", ""},
		{"\x1b[32;1mName\x1b[0m  Value\r\n", "", "N\bNa\bam\bme\be  Value", ""},
		{"\x1b@\x1bx1\x1bEDue\x1bF 12.50\r\n\f\x1b@", "", "Due\rDue 12.50\n", ""},
		{"Привет\x00\n", "", "Привет", ""},
	} {
		job, got := q.print(t, []byte(c.text), c.options)
		wantWarningsOn(t, job, strings.Fields(c.warning)...)
		if _, want := q.print(t, []byte(c.plain), ""); !bytes.Equal(got, want) {
			t.Errorf("%q with %q does not print as %q", c.text, c.options, c.plain)
		}
	}

	legacy := s.addFile(t, "legacy", device, map[string]string{"charset": "cp1250"})
	job, got := legacy.print(t, Input(t, "office/enc-cp1250.txt"), "")
	wantWarningsOn(t, job)
	job, want := legacy.print(t, []byte(polish), "charset=utf-8")
	wantWarningsOn(t, job)
	if !reflect.DeepEqual(ghostscript(t, got, 72), ghostscript(t, want, 72)) {
		t.Error("the printer's default charset and UTF-8 give different pages")
	}
}

func testWideReport(t *testing.T, s *site) {
	q := s.addFile(t, "reports", "speaks=ps&pjl=off", nil)
	// The ink of 132 columns and 60 lines on A4, in hundredths of an inch.
	for options, want := range map[string]image.Point{
		"orientation-requested=landscape": {793 * 60 / 66, 1136},
		"columns=132":                     {793, 1136 * 60 / 66},
		"cpi=17&lpi=8":                    {13200 / 17, 6000 / 8},
	} {
		job, out := q.print(t, Input(t, "office/report132.txt"), options)
		wantWarningsOn(t, job)
		pages := ghostscript(t, out, 100)
		if len(pages) != 2 {
			t.Fatalf("%s: %d pages, want 2", options, len(pages))
		}
		if _, ink := textLines(pages[1]); !ink.Size().Sub(want).In(image.Rect(-6, -6, 3, 3)) {
			t.Errorf("%s: the text takes %v, want %v", options, ink.Size(), want)
		}
	}
}

func testOverstrike(t *testing.T, s *site) {
	q := s.addFile(t, "overstrike", "speaks=ps&pjl=off", nil)
	_, out := q.print(t, append(Input(t, "office/overstrike.txt"), "BOLD LINE\r\n"...), "lpi=3&cpi=10")
	page := ghostscript(t, out, 300)[0]
	lines, _ := textLines(page)
	if len(lines) != 8 {
		t.Fatalf("got %v, want 6 lines and 2 underlines", lines)
	}
	const column = 30
	for i, columns := range map[int]int{1: len("due"), 3: len("AMOUNT DUE"), 4: 26} {
		if got := (lines[i].Dx() + column/2) / column; got != columns {
			t.Errorf("%v is %d columns wide, want %d", lines[i], got, columns)
		}
	}
	black := func(r image.Rectangle) int {
		return bytes.Count(page.Pix[r.Min.Y*page.Stride:r.Max.Y*page.Stride], []byte{0})
	}
	if bold, plain := black(lines[5]), black(lines[7]); bold < plain*5/4 {
		t.Errorf("the bold line has %d dots, and the plain one %d", bold, plain)
	}
}

func testTextOnWristband(t *testing.T, s *site) {
	for media, options := range map[string]string{"25x279mm": "orientation-requested=landscape", "279x25mm": "", "25mm": "orientation-requested=landscape"} {
		job, out := s.addFile(t, "band"+media, "speaks=zpl&media="+media, nil).print(t, Input(t, "labels/wristband.txt"), options)
		wantWarningsOn(t, job)
		labels := zebra(t, out, 200, 2232)
		if len(labels) != 1 {
			t.Fatalf("%s: %d labels", media, len(labels))
		}
		if _, ink := textLines(labels[0]); ink.Dx() < 18*8 || ink.Dy() < 65*8 {
			t.Errorf("%s: the text takes %v dots, want at least 18 mm across and 65 mm along", media, ink.Size())
		}
	}
}

func testFaxWithFillBits(t *testing.T, s *site) {
	_, out := s.addFile(t, "fax", "speaks=ps&pjl=off", nil).print(t, Input(t, "office/fax-tiffg3.tif"), "")
	pages := ghostscript(t, out, 100)
	if len(pages) != 3 {
		t.Fatalf("%d pages, want 3", len(pages))
	}
	for i, page := range pages {
		// libtiff finds ink in 1576 by 1094 dots of 204 by 98 dpi, which is 0.69 times as wide as high.
		if _, ink := textLines(page); ink.Dy() < 1000 || (100*ink.Dx()+ink.Dy()/2)/ink.Dy() != 69 {
			t.Errorf("page %d has ink in %v", i+1, ink)
		}
	}
}

func testTextOnReceipt(t *testing.T, s *site) {
	_, out := s.addFile(t, "till", "speaks=escpos", nil).print(t, Input(t, "labels/receipt-48col.txt"), "")
	if lines, ink := textLines(cutReceipts(t, out)[0]); len(lines) != 6 || ink.Dx() < 570 {
		t.Errorf("got %v, want 6 lines across 576 dots", lines)
	}
	for media, columns := range map[string]int{"58mm": 32, "64mm": 42, "80mm": 48} {
		job, out := s.addFile(t, "till"+media, "speaks=escpos&media="+media, nil).print(t, bytes.Repeat([]byte("H"), 2*columns+1), "")
		wantWarningsOn(t, job, "columns")
		if lines, _ := textLines(cutReceipts(t, out)[0]); len(lines) != 3 || lines[2].Dx() > 12 {
			t.Errorf("%s: got %v, want two lines of %d letters and one more letter", media, lines, columns)
		}
	}
}

// pclPages adds an emulated PCL printer, and returns a function that prints on it.
func pclPages(t *testing.T, s *site, name string, o emulator.Options) func(text []byte, options string) []emulator.Page {
	printer := emulator.NewJetDirect(o)
	addr, err := printer.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = printer.Close() })
	q := s.add(t, name, api.PrinterSettings{Device: "socket://" + addr + "?speaks=pcl&window=2"})
	return func(text []byte, options string) []emulator.Page {
		before := len(printer.Pages())
		q.print(t, text, options)
		return printer.Pages()[before:]
	}
}

func testTextOnPCL(t *testing.T, s *site) {
	pagesOf := pclPages(t, s, "simplex", emulator.Options{})
	if pages := pagesOf(Input(t, "office/dos-eof.txt"), ""); len(pages) != 2 {
		t.Errorf("Ctrl-Z after the last form feed: %d pages, want 2", len(pages))
	}
	cr := Input(t, "office/cr.txt")
	got, want := pagesOf(cr, ""), pagesOf(bytes.ReplaceAll(cr, []byte("\r"), []byte("\n")), "columns=80")
	if len(got) != 1 || !bytes.Equal(got[0].Data, want[0].Data) {
		t.Error("CR alone does not print as LF does")
	}
	const withPCL = "Total \x1b(s3B12.50\x1b(s0B\r\n"
	if pages := pagesOf([]byte(withPCL), ""); len(pages) != 1 || !bytes.Contains(pages[0].Data, []byte(withPCL)) {
		t.Error("the printer did not get the PCL commands of a text")
	}
	pagesOf = pclPages(t, s, "duplex", emulator.Options{Duplex: true})
	pages := pagesOf(Input(t, "office/three.txt"), "copies=2&sides=two-sided-long-edge")
	var sheets []int
	for _, p := range pages {
		sheets = append(sheets, p.Sheet-pages[0].Sheet)
	}
	if !slices.Equal(sheets, []int{0, 0, 1, 1, 2, 2, 3, 3}) {
		t.Errorf("two copies of three pages and a blank back are on the sheets %v", sheets)
	}
}
