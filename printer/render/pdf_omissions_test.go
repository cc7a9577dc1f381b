package render_test

import (
	"cmp"
	"io"
	"testing"

	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func TestPDFOmissions(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for border, want := range map[string]int{"/Border [0 0 9]": 0, "/BS << /W 9 >>": 1} {
		d := open(r, sample{page: "/Annots [<< /Subtype /Line /F 4 /Rect [5 5 195 95] /L [10 10 190 90] " + border + " >>]"}.pdf())
		if _, got, err := inspect(t, d); got != want || err != nil {
			t.Errorf("%s: the incomplete page is %d, want %d: %v", border, got, want, err)
		}
	}
	for content, want := range map[string]int{
		"0 0 m 20000 0 l 20000 9000 l B":                          1,
		"0 0 m 20000 0 l 20000 9000 l S":                          0,
		"0 0 m 20000 0 l 20000 9000 l b":                          0,
		"-90000 -90000 180000 180000 re W B 9 9 90000 90000 re B": 0,
	} {
		if _, got, err := inspect(t, open(r, sample{content: content}.pdf())); got != want || err != nil {
			t.Errorf("%s: the incomplete page is %d, want %d: %v", content, got, want, err)
		}
	}
	const (
		resources = `/Resources << /Font << /F 5 0 R >> /ColorSpace << /C [/Indexed /DeviceGray 1 <00ff>] >> /Pattern << /P << /PatternType 2
/Shading << /ShadingType 2 /ColorSpace /DeviceGray /Coords [0 0 200 0] /Function << /FunctionType 2 /Domain [0 1] /N 1 >> >> >> >> >>`
		font = `/Subtype /Type3 /FontBBox [0 0 500 500] /FontMatrix [.001 0 0 .001 0 0] /FirstChar 97 /LastChar 100 /Widths [600 600 600 600]
/CharProcs << /a 7 0 R /b 8 0 R >> /Encoding << /Differences [97 /a /b] >>`
		square = " 10 10 20 20 re "
	)
	glyphs := []string{pdfStream("", "600 0 0 0 500 500 d1 0 0 500 500 re f"), pdfStream("", "600 0 0 0 500 500 d1")}
	for content, want := range map[string]int{
		showText("(bcd)"):                   1,
		showText("(bcd) Tj (a)"):            0,
		showText("(bbb)"):                   0,
		showText("3 Tr (bcd)"):              0,
		showText("/C cs 5 sc (a)"):          1,
		"/C cs 5 sc" + square + "f":         1,
		"/C CS 5 SC" + square + "S":         1,
		"/C cs 5 sc" + square + "S":         0,
		"/C cs 1 sc" + square + "f":         0,
		"/Pattern cs /P scn" + square + "f": 0,
	} {
		d := open(r, sample{font: font, page: resources, content: content, objects: glyphs}.pdf())
		if _, got, err := inspect(t, d); got != want || err != nil {
			t.Errorf("%s: the incomplete page is %d, want %d: %v", content, got, want, err)
		}
		if want != 0 && len(marks(grayPage(t, d, gray144))) > 0 {
			t.Errorf("%s is rendered, so it needs no warning", content)
		}
	}
}

// What holds a job is found on every page before the first one prints. What only warns is found on a late page when that prints.
func TestInspectionOfLongPDF(t *testing.T) {
	t.Parallel()
	contents := make([]string, 23)
	contents[20] = "/Absent Do"
	contents[22] = "BI /W 8 /H 8 /BPC 8 /F /AHx /CS /Absent ID 00> EI"
	d, late := open(rendertest.Borrow(t), stampsPDF("", contents...)), defaultLabel()
	late.Pages = []int{21}
	if _, err := d.Inspect(t.Context()); err != nil || d.Flaws() != (render.Flaws{Picture: 23}) {
		t.Errorf("after the inspection: %+v, %v", d.Flaws(), err)
	}
	if err := d.Print(t.Context(), late, io.Discard); err != nil || d.Flaws().Incomplete != 21 {
		t.Errorf("after page 21: %+v, %v", d.Flaws(), err)
	}
}

// flawed returns a page of which a picture or something else is missing, or 0.
func flawed(d *render.Document) int { return cmp.Or(d.Flaws().Picture, d.Flaws().Incomplete) }

func inspect(t *testing.T, d *render.Document) (unscannable string, flawedPage int, err error) {
	unscannable, err = d.Inspect(t.Context())
	return unscannable, flawed(d), err
}
