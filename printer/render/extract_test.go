package render_test

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func TestExtractKeepsOnlyUsedResources(t *testing.T) {
	testsize.NeedFull(t, "it opens many documents")
	t.Parallel()
	const form, annotation = "/Subtype /Form /BBox [0 0 50 50] ", "/Annots [<< /F 4 /Rect [0 0 50 50] /Subtype "
	user, r := pdfStream(form, "/X Do"), rendertest.Borrow(t)
	// Object 7 is the XObject X, 8 the font F, and 9 the other object of a case.
	for name, c := range map[string]struct{ content, filter, page, catalog, resources, other, want string }{
		"nothing":               {content: "0 0 9 9 re f"},
		"XObject":               {content: "/X Do", want: "X"},
		"font":                  {content: "BT/F 9 Tf(a)Tj ET", want: "F"},
		"longer name":           {content: "/X1 Do"},
		"escaped name":          {content: "/#58 Do", want: "X"},
		"name beyond ASCII":     {content: "/\xc3#a4 Do", want: "X"},
		"after an inline image": {content: "BI /W 6 /H 1 /BPC 8 /CS /G ID  BT (% EI /X Do", want: "X"},
		"encoded content":       {content: "2f5820446f>", filter: "/Filter /ASCIIHexDecode", want: "X"},
		"unreadable content":    {content: "damaged", filter: "/Filter /FlateDecode", want: "XF"},
		"name in two streams":   {content: "/", page: "/Contents [5 0 R 9 0 R]", other: pdfStream("", "X Do"), want: "XF"},
		"form":                  {content: "/O Do", other: user, want: "X"},
		"unused form":           {other: user},
		"form that shares":      {content: "/O Do", other: pdfStream(form+"/Resources 6 0 R", "/X Do"), want: "X"},
		"appearance":            {page: annotation + "/Stamp /AS /Thumb /AP << /N << /Thumb 9 0 R >> >> >>]", other: user, want: "X"},
		"free text":             {page: annotation + "/FreeText /DA (/F 9 Tf) /Contents (a) >>]", want: "F"},
		"default resources":     {catalog: "/AcroForm << /Fields [] /DR 6 0 R >>", want: "F"},
		"unknown use":           {catalog: "/Other 6 0 R", want: "XF"},
		"default color space":   {resources: "/ColorSpace << /DefaultCMYK 9 0 R >>", other: "[/CalGray << /Kept (C) >>]", want: "C"},
		"color space of an image": {
			content: "/O Do", resources: "/ColorSpace << /C [/CalGray << /WhitePoint [1 1 1] /Kept (C) >>] >>",
			other: pdfStream("/Subtype /Image /Width 1 /Height 1 /BitsPerComponent 8 /ColorSpace /C", "a"), want: "C",
		},
		"soft mask": {
			content: "/M gs 0 0 99 99 re f", resources: "/ExtGState << /M << /SMask << /S /Alpha /G 9 0 R >> >> >>", other: user, want: "X",
		},
		"pattern": {
			content: "/Pattern cs /P scn 0 0 99 99 re f", resources: "/Pattern << /P 9 0 R >>", want: "X",
			other: pdfStream("/PatternType 1 /PaintType 1 /TilingType 1 /BBox [0 0 50 50] /XStep 50 /YStep 50 /Resources 6 0 R", "/X Do"),
		},
		"Type 3 glyph": {content: "BT /T 1 Tf (a) Tj ET", other: pdfStream("", "9 0 d0 /X Do"), want: "X"},
		"structure tree": {
			catalog: "/StructTreeRoot 9 0 R", page: annotation + "/Link /A << /S /GoTo /SD [9 0 R /Fit] >> >>]", other: "<< /Kept (S) >>",
		},
	} {
		d := open(r, rendertest.Assemble("/Root 1 0 R",
			"<< /Type /Catalog /Pages 2 0 R "+c.catalog+" >>",
			"<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] /MediaBox [0 0 200 100] /Resources 6 0 R >>",
			"<< /Type /Page /Parent 2 0 R /Contents 5 0 R "+c.page+" >>", "<< /Type /Page /Parent 2 0 R >>", pdfStream(c.filter, c.content),
			"<< /XObject << /X 7 0 R /#c3#a4 7 0 R /O 9 0 R >> /Font << /F 8 0 R /T 10 0 R >> "+c.resources+" >>",
			pdfStream(form+"/Kept (X)", "9 9 20 20 re f"), "<< /Type /Font "+helvetica+" /Kept (F) >>", cmp.Or(c.other, "null"),
			"<< /Type /Font /Subtype /Type3 /FontMatrix [1 0 0 1 0 0] /Encoding << /Differences [97 /a] >> /CharProcs << /a 9 0 R >> >>"))
		want, data := grayPage(t, d, render.Look{DPI: 72, Gray: true}), extracted(t, d, 1)
		for _, object := range "XFCS" {
			if kept := bytes.Contains(data, fmt.Appendf(nil, "/Kept(%c)", object)); kept != strings.ContainsRune(c.want, object) {
				t.Errorf("%s: %c is kept: %t", name, object, kept)
			}
		}
		if !bytes.Equal(grayPage(t, open(r, data), render.Look{DPI: 72, Gray: true}).Pix, want.Pix) {
			t.Errorf("%s: the page looks different", name)
		}
	}
}

func TestExtractedSizeDoesNotDependOnOtherPages(t *testing.T) {
	testsize.NeedFull(t, "its document is long")
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, length := range []int{60, 600} {
		data := illustrated(length)
		d := open(r, data)
		for _, pages := range [][]int{{1}, {2}, {length - 2, length - 1, length}} {
			share := len(data) * len(pages) / length
			if size := len(extracted(t, d, pages...)); size < share*9/10 || size > share*11/10 {
				t.Errorf("pages %v of %d have %d bytes, want about %d", pages, length, size, share)
			}
		}
	}
}

// illustrated returns a PDF with an image, a tag and a bookmark for each page. All pages share one resource dictionary.
func illustrated(pages int) []byte {
	objects := make([]string, 2)
	var kids, images, tags strings.Builder
	for i := range pages {
		n := len(objects) + 1
		fmt.Fprintf(&kids, "%d 0 R ", n)
		fmt.Fprintf(&images, "/I%d %d 0 R ", i, n+2)
		fmt.Fprintf(&tags, "%d 0 R ", n+3)
		objects = append(objects,
			fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R >>", n+1), pdfStream("", fmt.Sprintf("99 0 0 99 0 0 cm /I%d Do", i)),
			pdfStream("/Subtype /Image /Width 64 /Height 64 /BitsPerComponent 8 /ColorSpace /DeviceGray /Filter /ASCIIHexDecode", strings.Repeat("80", 64*64)+">"),
			fmt.Sprintf("<< /S /Figure /Pg %d 0 R >>", n), fmt.Sprintf("<< /Title (a) /Dest [%d 0 R /Fit] /Next %d 0 R >>", n, n+9))
	}
	objects[0] = fmt.Sprintf("<< /Type /Catalog /Pages 2 0 R /StructTreeRoot << /K [%s] >> /Outlines << /First 7 0 R >> >>", &tags)
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 200 100] /Resources << /XObject << %s>> >> >>", pages, &kids, &images)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}
