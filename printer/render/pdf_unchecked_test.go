package render_test

import (
	"compress/lzw"
	"compress/zlib"
	"fmt"
	"io"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// A busy page is checked to its end, and a page beyond a limit gets the warning.
func TestPDFCheckLimits(t *testing.T) {
	testsize.NeedFull(t, "it checks pages with thousands of objects")
	t.Parallel()
	masks := func(n int, each, last string) []byte {
		const form = "/Subtype /Form /BBox [0 0 200 100]"
		return sample{
			page:    "/Resources << /ExtGState << /G << /SMask << /S /Alpha /G 7 0 R >> >> /H << /SMask << /S /Alpha /G 8 0 R >> >> >> >>",
			content: strings.Repeat("1 0 0 1 .01 0 cm /G gs 0 0 9 9 re f ", n) + "/H gs 0 0 99 99 re f",
			objects: []string{pdfStream(form, each), pdfStream(form, last)},
		}.pdf()
	}
	spaces := func(n int, last string) []byte {
		return sample{
			font:    "/Subtype /Type3 /FontMatrix [.01 0 0 .01 0 0] /CharProcs << /a 7 0 R >> /Encoding << /Differences [97 /a] >>",
			content: showText(strings.Repeat("(b) Tj ", n) + last), objects: []string{pdfStream("", "60 0 0 0 50 50 d1 0 0 50 50 re f")},
		}.pdf()
	}
	overprints := func(n int, textColor, last string) []byte {
		return inkPDF(textColor+strings.Repeat(" "+showText("(D)"), n)+" /O gs 0 0 1 0 k "+strings.Repeat("0 0 5 5 re f ", n)+last, "")
	}
	const square = "0 0 99 99 re f"
	const masked = "/Resources << /ExtGState << /G << /SMask << /S /Alpha /G %d 0 R >> >> >> >>"
	chain := sample{page: fmt.Sprintf(masked, 7), content: "/G gs " + square}
	for i := range 17 {
		chain.objects = append(chain.objects, pdfStream("/Subtype /Form /BBox [0 0 200 100] "+fmt.Sprintf(masked, 8+i), chain.content))
	}
	r := rendertest.New(t, render.Options{Children: 1})
	for _, c := range []struct {
		name string
		file []byte
		want int
	}{
		{"many masks", masks(300, square, square), 0},
		{"far path after many masks", masks(300, square, "0 0 m 20000 9000 l S"), 1},
		{"masks nested too deeply", chain.pdf(), 1},
		{"too many points", masks(1, "0 0 m "+strings.Repeat("9 1 l 1 9 l ", 2000)+"W n "+strings.Repeat(square+" ", 2100), square), 1},
		{"letter after many spaces", spaces(300, "(acd)"), 0},
		{"only spaces", spaces(5000, "(b)"), 0},
		{"blank letters after many spaces", spaces(300, "(cd)"), 1},
		{"letter after too many spaces", spaces(5000, "(acd)"), 1},
		{"much overprinting", overprints(2500, "", ""), 0},
		{"much overprinting in one ink", overprints(7500, "0 0 1 0 k", ""), 0},
		{"hidden text after much overprinting", overprints(2500, "", square), 1},
		{"too much overprinting", overprints(7500, "", ""), 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, got, err := inspect(t, open(r, c.file)); got != c.want || err != nil {
				t.Errorf("the incomplete page is %d, want %d: %v", got, c.want, err)
			}
		})
	}
}

func TestPDFNamedColorSpaces(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	const (
		place = "50 0 0 50 9 9 cm "
		own   = " /BBox [0 0 99 99] /Resources << /ColorSpace << /C 8 0 R >> >>"
	)
	newLZW := func(w io.Writer) io.WriteCloser { return lzw.NewWriter(w, lzw.MSB, 8) }
	r := rendertest.New(t, render.Options{Children: 1})
	for want, data := range []string{strings.Repeat("a", 192), strings.Repeat("a", 191)} {
		inline := place + "BI /W 8 /H 8 /BPC 8 /CS /C /F /Fl ID " + encodedBy(zlib.NewWriter, data) + " EI"
		for name, c := range map[string]struct{ content, entries, data string }{
			"uncompressed": {place + "/X Do", smallImage + "/ColorSpace /C", data},
			"LZW":          {place + "/X Do", smallImage + "/ColorSpace /C /Filter /LZWDecode", encodedBy(newLZW, data)},
			"in an array":  {place + "/X Do", smallImage + "/ColorSpace [/C]", data},
			"abbreviated":  {place + "/X Do", smallImage + "/ColorSpace /RGB", data},
			"inline":       {content: inline},
			"form":         {"/X Do", "/Subtype /Form" + own, inline},
			"pattern":      {"/Pattern cs /P scn 0 0 70 70 re f", "/PatternType 1 /PaintType 1 /XStep 300 /YStep 300" + own, inline},
			"glyph":        {showText("(a)"), own, "99 0 d0 " + inline},
		} {
			onPage := "8 0 R"
			if strings.HasSuffix(c.entries, own) {
				onPage = "/DeviceCMYK"
			}
			file := sample{
				page:    "/Resources << /ColorSpace << /C " + onPage + " >> /XObject << /X 7 0 R >> /Pattern << /P 7 0 R >> /Font << /F 5 0 R >> >>",
				font:    "/Subtype /Type3 /FontMatrix [.01 0 0 .01 0 0] /CharProcs << /a 7 0 R >> /Encoding << /Differences [97 /a] >>",
				content: c.content, objects: []string{pdfStream(c.entries, c.data), "[/CalRGB << /WhitePoint [1 1 1] >>]"},
			}.pdf()
			if got := incompletePage(t, r, file, 1, document.PWG); got != want {
				t.Errorf("%s: the incomplete page is %d, want %d", name, got, want)
			}
		}
	}
}

func TestPDFUnappliedUnit(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for second, want := range map[string]int{"/UserUnit 1.1": 0, "/UserUnit 3 /MediaBox [0 0 50 50]": 0, "/UserUnit 3": 2, "": 2} {
		d := open(r, rendertest.Assemble("/Root 1 0 R",
			"<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] /MediaBox [0 0 200 100] >>",
			"<< /Type /Page /Parent 2 0 R /UserUnit 1.1 >>", "<< /Type /Page /Parent 2 0 R "+second+" >>"))
		if _, got, err := inspect(t, d); got != want || err != nil {
			t.Errorf("%q: the incomplete page is %d, want %d: %v", second, got, want, err)
		}
	}
}
