package render_test

import (
	"compress/lzw"
	"compress/zlib"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/image/font/gofont/goregular"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

func TestPDFLostContent(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	const (
		square = " 0 0 99 99 re f "
		form   = "/Subtype /Form /BBox [0 0 200 100]"
		tile   = "/PatternType 1 /PaintType 1 /TilingType 1 /BBox [0 0 200 100] /XStep 300 /YStep 300 /Resources << /Font << /F 5 0 R >> /ExtGState << /O << /OP true /op true /OPM 1 >> >> >>"
		tiled  = "/Pattern cs /X scn" + square
		axial  = "<< /ShadingType 2 /ColorSpace /DeviceGray /Coords [0 0 500 0] /Function 8 0 R >>"
		shaded = "<< /PatternType 2 /Shading " + axial + " >>"
	)
	long := "/" + strings.Repeat("x", 200)
	page := func(content string, objects ...string) sample {
		return sample{font: simpleFont("Type1", "Absent", "/uniCC98"), content: content, objects: objects, page: `/Resources << /Font << /F 5 0 R >>
/XObject << /X 7 0 R ` + long + ` 7 0 R >> /Shading << /X 7 0 R >> /Pattern << /X 7 0 R >> /ExtGState << /X << /SMask << /S /Alpha /G 7 0 R >> >> >> >>`}
	}
	contents := func(filter, data string) sample {
		return sample{page: "/Contents [4 0 R 7 0 R]", objects: []string{pdfStream("/Filter "+filter, data)}}
	}
	stamp := func(content string) sample {
		return sample{page: "/Annots [<< /Subtype /Stamp /F 4 /Rect [0 0 200 100] /AP << /N 7 0 R >> >>]", objects: []string{pdfStream(tile, content)}}
	}
	glyph := func(content string) sample {
		return sample{
			font:    "/Subtype /Type3 /FontBBox [0 0 0 0] /FontMatrix [.01 0 0 .01 0 0] /CharProcs << /a 7 0 R >> /Encoding << /Differences [97 /a] >>",
			content: showText("(a)"), objects: []string{pdfStream("", content)},
		}
	}
	composite := strings.Replace(compositeFont("Go", "Identity-H", "Identity"), "/DW", "/FontDescriptor << /FontFile2 7 0 R >> /DW", 1) + " /ToUnicode 8 0 R"
	embedded := func(content string) sample {
		return sample{font: composite, content: content, objects: []string{
			pdfStream("", string(goregular.TTF)), pdfStream("", "begincmap 2 beginbfchar <0024> <0041> <7000> <0037> endbfchar endcmap"),
		}}
	}
	code := func(code string) string { return pdfStream("/FunctionType 4 /Domain [0 1] /Range [0 1]", code) }
	box, deflated := pdfStream(form, square), encodedBy(zlib.NewWriter, square)
	packed := encodedBy(func(w io.Writer) io.WriteCloser { return lzw.NewWriter(w, lzw.MSB, 8) }, square)
	font := func(entries string, objects ...string) sample {
		return sample{font: "/Subtype /TrueType /BaseFont /Go " + entries, content: showText("(A)"), objects: objects}
	}
	fontFile := func(entries, data string) sample {
		return font("/FontDescriptor << /Flags 32 /FontFile2 7 0 R >>", pdfStream(entries, data))
	}
	zeros, ttf := strings.Repeat("\x00", 512), string(goregular.TTF)
	overwrite := func(data, with string) string { return data[:len(data)/2] + with + data[len(data)/2+len(with):] }
	deflatedFont := encodedBy(zlib.NewWriter, ttf)
	resource := func(category, content string, objects ...string) sample {
		return sample{page: "/Resources << /" + category + " << /X 7 0 R >> >>", content: content + square, objects: objects}
	}
	inline := func(entries, data string) string { return " BI /W 200 /H 1 /BPC 8 " + entries + " ID " + data }
	black := inline("/CS /RGB", " EI BT "+zeros+zeros[:81])
	named := inline("/CS /X", zeros+zeros[:88]+"EI")
	stored := inline("/CS /RGB /F /Fl", encodedBy(func(w io.Writer) *zlib.Writer {
		z, _ := zlib.NewWriterLevel(w, zlib.NoCompression)
		return z
	}, " EI \x80("+zeros+zeros[:82]))
	ascii := inline("/CS /G /F /A85", "\nEI\n(!!"+strings.Repeat("z", 49)+"~> EI")

	r := rendertest.New(t, render.Options{Children: 1})
	for name, pair := range map[string][2]sample{ // complete and incomplete
		"XObject":                 {page("/X Do", box), page("/X Do")},
		"subtype":                 {page("/#58 Do", box), page("/X Do", pdfStream("", square))},
		"long name":               {page(long+" Do", box), page(long+"0 Do", box)},
		"string and comment":      {page(showText(`(() \) /X Do )`) + "% /X Do"), page(showText(`(\()`) + "% (\n/X Do")},
		"after an inline image":   {page("BI /W 1 /H 1 /BPC 8 /CS /G ID ( EI"), page("BI /W 1 /H 1 /BPC 8 /CS /G ID ( EI /X Do")},
		"in a form":               {page("", pdfStream(form, "/Y Do")), page("/X Do", pdfStream(form, "/Y Do"))},
		"in a stamp":              {stamp(square), stamp("/Y Do")},
		"in a glyph":              {glyph("99 0 d0" + square), glyph("99 0 d0 /Y Do")},
		"mask":                    {page("/X gs"+square, box), page("/X gs" + square)},
		"function":                {page("/X sh", axial, code("{}")), page("/X sh", axial)},
		"function of a pattern":   {page(tiled, shaded, code("{}")), page(tiled, shaded, code("{"))},
		"pattern":                 {page(tiled, pdfStream(tile, square)), page(tiled)},
		"contents":                {{page: "/Contents []"}, {page: "/Contents 9 0 R"}},
		"Flate":                   {contents("/FlateDecode", deflated[:len(deflated)-4]), contents("/FlateDecode", deflated[:12])},
		"only a Flate header":     {contents("/FlateDecode", encodedBy(zlib.NewWriter, "")), contents("/FlateDecode", deflated[:3])},
		"two filters":             {contents("[/AHx /Fl]", fmt.Sprintf("%x>", deflated)), contents("[/AHx /Fl]", fmt.Sprintf("%x>", deflated[:12]))},
		"LZW":                     {contents("/LZWDecode", packed), contents("/LZWDecode", packed[:9])},
		"ASCII85":                 {contents("/ASCII85Decode", "+<VdL~>"), contents("/ASCII85Decode", "+<VdL")},
		"unknown filter":          {contents("[]", square), contents("/Unknown", square)},
		"overprinting stamp":      {stamp("/O gs 0 0 0 1 k" + square), stamp("/O gs 0 0 1 0 k" + square)},
		"overprinting pattern":    {page(tiled, pdfStream(tile, "0 0 1 0 k"+square)), page(tiled, pdfStream(tile, "/O gs 0 0 1 0 k"+square))},
		"distant part of a glyph": {glyph("9 0 0 0 50 50 d1" + square), glyph("9 0 0 0 9 9 d1 0 0 9 9 re 200 0 50 50 re f")},
		"far path in a glyph":     {glyph("9 0 d0 0 0 m 900 300 l S"), glyph("9 0 d0 0 0 m 90000 30000 l S")},
		"invisible letter":        {embedded("3 Tr " + showText("<7000>")), embedded("1 Tr " + showText("<7000>"))},
		"embedded glyph number":   {embedded(showText("<0024 0003>")), embedded(showText("<0024 7000>"))},
		"letter in a pattern":     {page(tiled, pdfStream(tile, showText("(B)"))), page(tiled, pdfStream(tile, showText("(A)")))},
		"font":                    {resource("Font", ""), resource("Font", "BT /X 9 Tf (A) Tj ET")},
		"graphics state":          {resource("ExtGState", "/X gs", "<< >>"), resource("ExtGState", "/X gs")},
		"color space":             {resource("ColorSpace", "/DeviceRGB cs /X cs", "/DeviceGray"), resource("ColorSpace", "/X cs")},
		"part of a font":          {font("/ToUnicode 9 0 R /Cycle 5 0 R"), font("/Encoding 9 0 R")},
		"element of an array":     {font("/Widths [7 0 R]", "500"), font("/Widths [7 0 R]")},
		"compressed font":         {fontFile("/Filter /FlateDecode", deflatedFont), fontFile("/Filter /FlateDecode", overwrite(deflatedFont, zeros))},
		"after named colors":      {resource("ColorSpace", named, "/DeviceRGB"), resource("ColorSpace", named+" /X Do", "/DeviceRGB")},
		"after Flate":             {page(stored + " EI"), page(stored + " EI /X Do")},
		"after ASCII85":           {page(ascii + " % /X Do"), page(ascii + " /X Do")},
		"name after EI":           {page(black+" EI/X Do", box), page(black + " EI/X Do")},
		"letter as a clip":        {page("7 Tr " + showText("(B)") + square), page("7 Tr " + showText("(A)") + square)},
	} {
		for want, s := range pair {
			if _, got, err := inspect(t, open(r, s.pdf())); got != want || err != nil {
				t.Errorf("%s: the incomplete page is %d, want %d: %v", name, got, want, err)
			}
		}
	}
}

// A resource is checked only once, but each job that uses it must get the warning.
func TestPDFLostResourceWarnsEveryJob(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	const page = "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 200 100] /Contents 5 0 R /Resources << /Font << /F 6 0 R >> >> >>"
	file := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] >>",
		page, page, pdfStream("", showText("(A)")), "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding 9 0 R >>")
	r := rendertest.New(t, render.Options{Children: 1})
	sheet := func(page int) render.Sheet {
		return render.Sheet{Setup: encode.Setup{Format: document.PWG, DPI: 72, Width: 2000, Height: 2000}, PerSide: 1, Pages: []int{page}}
	}
	for name, first := range map[string]func(*render.Document) error{
		"a failover": func(*render.Document) error { return nil }, // the new leader neither inspects nor renders page 1
		"page 1":     func(d *render.Document) error { return d.Print(t.Context(), sheet(1), io.Discard) },
		"an inspection": func(d *render.Document) error {
			_, _, err := inspect(t, d)
			return err
		},
		"a preview": func(d *render.Document) error {
			_, _, err := d.Preview(t.Context(), sheet(1), 0, 0)
			return err
		},
	} {
		same := open(r, file)
		if err := first(same); err != nil {
			t.Fatal(err)
		}
		for job, d := range []*render.Document{same, open(r, file)} {
			if err := d.Print(t.Context(), sheet(2), io.Discard); err != nil || flawed(d) == 0 {
				t.Errorf("after %s, job %d prints page 2 without a warning: %v", name, job+1, err)
			}
		}
	}
}
