package render_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// A page of a long form has the same size as a page of a short form, and shows the same values as in the whole document.
func TestExtractOmitsFieldsOfOtherPages(t *testing.T) {
	testsize.NeedFull(t, "its document is long")
	t.Parallel()
	r, look := rendertest.Borrow(t), render.Look{DPI: 72, Gray: true}
	whole := open(r, longForm(60))
	short, long := extracted(t, whole, 55), extracted(t, open(r, longForm(600)), 55)
	if len(long) > len(short)*11/10 {
		t.Errorf("a page of 60 has %d bytes, and a page of 600 has %d", len(short), len(long))
	}
	want, err := whole.Draw(t.Context(), 55, look)
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range [][]byte{short, long} {
		if !bytes.Equal(grayPage(t, open(r, data), look).Pix, samplesOf(want).pix) {
			t.Error("the page looks different")
		}
	}
}

func TestExtractKeepsFieldsThatMayPrint(t *testing.T) {
	testsize.NeedFull(t, "it opens many documents")
	t.Parallel()
	r := rendertest.Borrow(t)
	// Object 5 is on the extracted page, and 6 is not. Object 7 is a parent, and 8 is always the first field.
	for name, c := range map[string]struct {
		form, shown, other, parent string
		kept                       bool
	}{
		"another name":     {"/Fields [8 0 R 6 0 R 5 0 R]", "/T (a)", "/T (b)", "", false},
		"the same name":    {"/Fields [8 0 R 6 0 R 5 0 R]", "/T (a)", "/T <feff0061>", "", true},
		"a dotted name":    {"/Fields [8 0 R 6 0 R 7 0 R]", "/T (b) /Parent 7 0 R", "/T (a.b)", "/T (a) /Kids [5 0 R]", true},
		"names the page":   {"/Fields [8 0 R 6 0 R 5 0 R]", "/T (a)", "/T (b) /P 3 0 R", "", true},
		"a calculation":    {"/Fields [8 0 R 6 0 R 5 0 R] /CO [5 0 R]", "/T (a)", "/T (b)", "", true},
		"numbered buttons": {"/Fields [7 0 R]", "/T (a)", "/T (b)", "/Opt [(x) (y) (z)] /Kids [8 0 R 6 0 R 5 0 R]", true},
		"a loop":           {"/Fields [7 0 R]", "/Parent 7 0 R", "/T (b)", "/Parent 7 0 R /Kids [8 0 R 6 0 R 5 0 R 7 0 R]", false},
	} {
		const widget = "<< /Subtype /Widget /FT /Tx /F 4 /Rect [0 0 50 20] "
		data := extracted(t, open(r, rendertest.Assemble("/Root 1 0 R",
			"<< /Type /Catalog /Pages 2 0 R /AcroForm << "+c.form+" >> >>", "<< /Type /Pages /Count 2 /Kids [3 0 R 4 0 R] /MediaBox [0 0 200 100] >>",
			"<< /Type /Page /Parent 2 0 R /Annots [5 0 R] >>", "<< /Type /Page /Parent 2 0 R /Annots [6 0 R 8 0 R] >>",
			widget+c.shown+" >>", widget+c.other+" /Kept true >>", "<< "+c.parent+" >>", widget+"/T (first) >>")), 1)
		if kept := bytes.Contains(data, []byte("/Kept")); kept != c.kept {
			t.Errorf("%s: the other field is kept: %t", name, kept)
		}
	}
}

// longForm returns a PDF whose fields have no appearances. Each page has a field of its own in a group, a widget of a field that is on
// all pages, and a separate field that has the same name on all pages.
func longForm(pages int) []byte {
	objects := make([]string, 4)
	var kids, own, shared, namesakes strings.Builder
	for i := range pages {
		n := len(objects) + 1
		for j, list := range []*strings.Builder{&kids, &own, &shared, &namesakes} {
			fmt.Fprintf(list, "%d 0 R ", n+j)
		}
		widget := fmt.Sprintf("<< /Type /Annot /Subtype /Widget /F 4 /P %d 0 R", n)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Annots [%d 0 R %d 0 R %d 0 R] >>", n+1, n+2, n+3),
			fmt.Sprintf("%s /Rect [0 0 99 20] /Parent 3 0 R /FT /Tx /T (f%d) /V (own %[2]d) >>", widget, i),
			widget+" /Rect [0 30 99 50] /Parent 4 0 R >>",
			fmt.Sprintf("%s /Rect [0 60 99 80] /FT /Tx /T (same) /V (same %d) >>", widget, i))
	}
	objects[0] = fmt.Sprintf("<< /Type /Catalog /Pages 2 0 R /AcroForm << /NeedAppearances true /DA (/F 9 Tf) "+
		"/DR << /Font << /F << /Type /Font %s >> >> >> /Fields [3 0 R 4 0 R %s] >> >>", helvetica, &namesakes)
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 200 100] >>", pages, &kids)
	objects[2] = fmt.Sprintf("<< /T (group) /Kids [%s] >>", &own)
	objects[3] = fmt.Sprintf("<< /T (shared) /FT /Tx /V (shared) /Kids [%s] >>", &shared)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}
