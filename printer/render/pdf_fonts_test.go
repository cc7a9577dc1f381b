package render_test

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/draw"
	"io"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"printq/integration/field"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// A sample is a PDF with a page of 200 by 100 points, which inherits the font /F, the hidden layer /Off and the XObject /X.
type sample struct {
	font, content, catalog, page string
	objects                      []string // from number 7, which is /X
}

func (s sample) pdf() []byte {
	return rendertest.Assemble("/Root 1 0 R", append([]string{
		"<< /Type /Catalog /Pages 2 0 R " + cmp.Or(s.catalog, "/OCProperties << /OCGs [6 0 R] /D << /OFF [6 0 R] >> >>") + " >>",
		"<< /Type /Pages /Count 1 /Kids [3 0 R] /MediaBox [0 0 200 100] /Resources << /Font << /F 5 0 R >> /Properties << /Off 6 0 R >> /XObject << /X 7 0 R >> >> >>",
		"<< /Type /Page /Parent 2 0 R /Contents 4 0 R " + s.page + " >>",
		pdfStream("", s.content), "<< /Type /Font " + s.font + " >>", "<< /Type /OCG /Name (off) >>",
	}, s.objects...)...)
}

func pdfStream(entries, data string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
}

func hex16(s string) string {
	return "<" + strings.Trim(fmt.Sprintf("%04x", utf16.Encode([]rune(s))), "[]") + ">"
}

// simpleFont has the named glyphs from code A on.
func simpleFont(subtype, name, glyphs string) string {
	return fmt.Sprintf(`/Subtype /%s /BaseFont /%s /FirstChar 64 /LastChar 69 /Widths [500 900 900 900 900 900]
/Encoding << /BaseEncoding /WinAnsiEncoding /Differences [65 %s] >> /FontDescriptor << /FontName /%[2]s /Flags 32 >>`, subtype, name, glyphs)
}

func compositeFont(name, encoding, ordering string) string {
	return fmt.Sprintf(`/Subtype /Type0 /BaseFont /%s /Encoding /%s /DescendantFonts [<< /Type /Font /Subtype /CIDFontType2 /BaseFont /%[1]s
/DW 900 /CIDSystemInfo << /Registry (Adobe) /Ordering (%[3]s) /Supplement 2 >> >>]`, name, encoding, ordering)
}

func showText(operand string) string { return "BT /F 30 Tf 10 40 Td " + operand + " Tj ET" }

func grayPage(t *testing.T, d *render.Document, l render.Look) *image.Gray {
	t.Helper()
	p, err := d.Draw(t.Context(), 1, l)
	if err != nil {
		t.Fatal(err)
	}
	gray := image.NewGray(p.Bounds())
	draw.Draw(gray, gray.Rect, p, image.Point{}, draw.Src)
	return gray
}

var gray144 = render.Look{DPI: 144, Gray: true}

// checkMarks checks that two pictures have the same marks, whatever their fonts.
func checkMarks(t *testing.T, name string, got, want *image.Gray) {
	t.Helper()
	if got == nil || want == nil || len(marks(want)) == 0 {
		t.Errorf("%s: nothing to compare", name)
	} else if less, more := lost(got, want), lost(want, got); len(less)+len(more) > 0 {
		t.Errorf("%s: marks are missing at %v, and extra at %v", name, less, more)
	}
}

// The tests share a child, which takes longer to start than they do to run.
func TestPDFFonts(t *testing.T) {
	testsize.NeedFull(t, "it compares many pixels")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	t.Run("LettersAsGhostscript", func(t *testing.T) { testLettersAsGhostscript(t, r) })
	t.Run("Substitutes", func(t *testing.T) { testSubstitutes(t, r) })
	t.Run("GlyphNumbers", func(t *testing.T) { testGlyphNumbers(t, r) })
	t.Run("HiddenLettersStayHidden", func(t *testing.T) { testHiddenLettersStayHidden(t, r) })
	t.Run("LetterWithoutFont", func(t *testing.T) { testLetterWithoutFont(t, r) })
	t.Run("MachineReadable", func(t *testing.T) { testMachineReadable(t, r) })
}

// No other font can stand in for the code line of a cheque, or for a barcode.
func testMachineReadable(t *testing.T, r *render.Renderer) {
	for name, want := range map[string]bool{"GnuMICR": true, "MICREncoding": true, "Free3of9": true, "Code#20128": true, "MicrosoftSansSerif": false, "SourceCodePro": false} {
		got, _, err := inspect(t, open(r, sample{font: simpleFont("TrueType", name, ""), content: showText("(123)")}.pdf()))
		if err != nil || (got != "") != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func testLettersAsGhostscript(t *testing.T, r *render.Renderer) {
	data := field.Input(t, "office/font-helvetica-latin2.pdf")
	want := printedByGS(t, data, 1, 144)
	checkMarks(t, "Latin-2", grayPage(t, open(r, data), gray144), want)

	without := grayPage(t, open(r, bytes.Replace(data, []byte("rcaron"), []byte("space "), 1)), gray144)
	if len(lost(without, want)) == 0 {
		t.Error("the comparison does not see a missing letter")
	}
}

// Every letter has ink in its place, and looks unlike the others: it is neither a blank nor a box.
func testSubstitutes(t *testing.T, r *render.Renderer) {
	const european, asian = "/rcaron /afii10024 /beta /lessequal /uni20B9", "/uni0E01 /uni10D0 /uni0915 /uni6771 /uniCC98"
	toUnicode := []string{pdfStream("", "begincmap 5 beginbfchar <41> <0159> <42> <0416> <43> <6771> <44> <CC98> <45> <D83DDC8A> endbfchar endcmap")}
	samples := map[string]sample{
		"Korean":     {font: compositeFont("Absent", "UniKS-UCS2-H", "Korea1"), content: showText(hex16("처방전中7"))},
		"identity":   {font: compositeFont("Absent", "Identity-H", "Identity") + " /ToUnicode 7 0 R", content: showText(hex16("ABCDE")), objects: toUnicode},
		"one by one": {font: simpleFont("Type1", "Absent", asian), content: showText("(A) Tj (B) Tj (C) Tj (D) Tj (E)")},
		"tagged":     {font: simpleFont("Type1", "Absent", asian), content: "/Span << /ActualText (x) >> BDC " + showText("(ABCDE)") + " EMC"},
		"in an XObject": {font: simpleFont("Type1", "Absent", asian), content: "2 0 0 2 0 0 cm /X Do", objects: []string{
			pdfStream("/Subtype /Form /BBox [0 0 200 100] /Matrix [.5 0 0 .5 0 0]", showText("(ABCDE)")),
		}},
	}
	for _, subtype := range []string{"Type1", "TrueType"} {
		for _, name := range []string{"Helvetica-Bold", "Times-Italic", "CourierNew", "Absent"} {
			for _, glyphs := range []string{european, asian} {
				samples[subtype+name+glyphs] = sample{font: simpleFont(subtype, name, glyphs), content: showText("(ABCDE)")}
			}
		}
	}
	for name, s := range samples {
		d := open(r, s.pdf())
		if _, _, err := inspect(t, d); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		page, seen := grayPage(t, d, gray144), map[int]bool{}
		for i := range 5 {
			ink := inkIn(page, image.Rect(22, 60, 72, 135).Add(image.Pt(54*i, 0)))
			if ink < 100*0xff || seen[ink] {
				t.Errorf("%s: letter %d is blank or a box", name, i+1)
			}
			seen[ink] = true
		}
	}
}

// Some programs write only the numbers that the glyphs have in Arial.
func testGlyphNumbers(t *testing.T, r *render.Renderer) {
	numbered := open(r, sample{font: compositeFont("ArialMT", "Identity-H", "Identity"), content: showText("<002a 0081 0089 00e1 00fe>")}.pdf())
	named := open(r, sample{font: simpleFont("TrueType", "ArialMT", "/G /udieresis /germandbls /lslash /ccaron"), content: showText("(ABCDE)")}.pdf())
	if _, _, err := inspect(t, numbered); err != nil || !bytes.Equal(grayPage(t, numbered, gray144).Pix, grayPage(t, named, gray144).Pix) {
		t.Errorf("other letters, or %v", err)
	}
}

func testHiddenLettersStayHidden(t *testing.T, r *render.Renderer) {
	check := func(content, entries, form string) {
		s := sample{font: simpleFont("Type1", "Absent", "/uniCC98"), content: content, objects: []string{pdfStream("/Subtype /Form /BBox [0 0 200 100] "+entries, form)}}
		if found := marks(grayPage(t, open(r, s.pdf()), gray144)); len(found) > 0 {
			t.Errorf("%s %s %s: marks at %v", content, entries, form, found)
		}
	}
	const corner = "0 0 m 200 0 l 200 100 l 190 5 l W n %s"
	text := showText("(AA)")
	for _, hide := range []string{"3 Tr %s", "1 g %s", "/OC /Off BDC %s EMC", "0 0 5 5 re W n %s", corner, "%s 1 g 0 0 200 100 re f"} {
		check(fmt.Sprintf(hide, text), "", "")
		check("/X Do", "", fmt.Sprintf(hide, text))
	}
	check(fmt.Sprintf(corner, "/X Do"), "", text)
	check("/OC /Off BDC /X Do EMC", "", text)
	check("/X Do", "/OC 6 0 R", text)
}

func printPage(t *testing.T, d *render.Document, page int) error {
	setup := encode.Setup{Format: document.PWG, DPI: 72, Width: 7056, Height: 3528}
	return d.Print(t.Context(), render.Sheet{Setup: setup, Pages: []int{page}, PerSide: 1}, io.Discard)
}

func testLetterWithoutFont(t *testing.T, r *render.Renderer) {
	rare := simpleFont("Type1", "Helvetica", "/uni1B05 /uni2BD1 /uni200B")
	const type3 = `/Subtype /Type3 /FontBBox [0 0 1 1] /FontMatrix [1 0 0 1 0 0] /FirstChar 65 /LastChar 65 /Widths [1]
/Encoding << /Differences [65 /uni1B05] >> /CharProcs << /uni1B05 7 0 R >>`
	for name, c := range map[string]struct {
		sample
		letter rune
	}{
		"a letter":                  {sample{font: rare, content: showText("(A)")}, 0x1b05},
		"a form value":              {formWith("/FT /Tx /V " + hex16("\ufeffa\u1b05")), 0x1b05},
		"glyphs of an absent font":  {sample{font: compositeFont("Absent", "Identity-H", "Identity"), content: showText("<0024 0025>")}, 0xfffd},
		"Hebrew glyphs of Arial":    {sample{font: compositeFont("Arial", "Identity-H", "Identity"), content: showText("<02a0>")}, 0xfffd},
		"a space of an absent font": {sample{font: compositeFont("Absent", "Identity-H", "Identity"), content: showText("<0003>")}, 0},
		"a symbol":                  {sample{font: rare, content: showText("(B)")}, 0},
		"spaces and controls":       {sample{font: simpleFont("Type1", "Absent", "/uni200B"), content: showText(`(@A \t\r\000\240@)`)}, 0},
		"the text of a scan":        {sample{font: rare, content: "3 Tr " + showText("(A)")}, 0},
		"beside the page":           {sample{font: rare, content: "1 0 0 1 500 0 cm " + showText("(A)")}, 0},
		"Type 3":                    {sample{font: type3, content: showText("(A)"), objects: []string{pdfStream("", "1 0 d0 0 0 1 1 re f")}}, 0},
	} {
		var want error
		if c.letter != 0 {
			want = failure.NoFont{Letter: c.letter, Page: 1}
		}
		d := open(r, c.pdf())
		_, _, checked := inspect(t, d)
		if printed := printPage(t, d, 1); checked != want || printed != want {
			t.Errorf("%s: checked: %#v, printed: %#v", name, checked, printed)
		}
		grayPage(t, d, gray144) // a preview shows where the letter is
	}
}

// The search gives up on a long document, and the letter is found when its page is printed.
func TestLetterWithoutFontFarBehind(t *testing.T) {
	testsize.SkipQuick(t, "its document is long")
	t.Parallel()
	const pages = 5000
	page := "<< /Type /Page /Parent 2 0 R /Contents %d 0 R >>"
	objects := []string{"<< /Type /Catalog /Pages 2 0 R >>", "", pdfStream("", showText("(A)")), pdfStream("", showText("("+strings.Repeat("text ", 4000)+")"))}
	var kids strings.Builder
	for i := range pages {
		objects = append(objects, fmt.Sprintf(page, 4-(i+1)/pages))
		fmt.Fprintf(&kids, "%d 0 R ", len(objects))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 200 100] /Resources << /Font << /F << /Type /Font %s >> >> >> >>",
		pages, &kids, simpleFont("Type1", "Helvetica", "/uni1B05"))
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: 3 * time.Second})
	d := open(r, rendertest.Assemble("/Root 1 0 R", objects...))
	if err := printPage(t, d, pages); err != (failure.NoFont{Letter: 0x1b05, Page: pages}) {
		t.Errorf("printed: %v", err)
	}
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	child := r.Processes()[0]
	if _, _, err := inspect(t, d); err != nil || r.Processes()[0] != child {
		t.Errorf("the search ran into the timeout, or %v", err)
	}
}
