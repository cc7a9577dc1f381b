package render_test

import (
	"errors"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// TestCorpusMarks looks on first pages for single letters and other marks that poppler and Ghostscript both draw, and printq does
// not, and for documents that are held for want of a font. Without PRINTQ_LONG=1 it takes a sample.
//
// testdata/lost-marks.txt lists the known ones, with what a language model saw in the pictures.
func TestCorpusMarks(t *testing.T) {
	testsize.NeedFull(t, "it renders many documents")
	files, _ := filepath.Glob(filepath.Join(outside.Path(t, "pdfs"), "*.pdf"))
	known, err := os.ReadFile(filepath.Join("testdata", "lost-marks.txt"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	r := rendertest.New(t, render.Options{Children: 1})
	counts := map[string]int{}
	for i, file := range files {
		if !testsize.Long() && i%70 != 0 {
			continue
		}
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		verdict, detail := judgeMarks(t, open(r, data), data)
		counts[verdict]++
		if line := filepath.Base(file) + " " + verdict; detail != nil && !strings.Contains("\n"+string(known), "\n"+line) {
			t.Errorf("%s: %v", line, detail)
		}
	}
	if t.Log(counts); counts["complete"] == 0 {
		t.Error("nothing was compared")
	}
}

func judgeMarks(t *testing.T, d *render.Document, data []byte) (verdict string, detail any) {
	_, _, inspected := inspect(t, d)
	if missing, is := errors.AsType[failure.NoFont](inspected); is {
		return "held", missing.Values()
	}
	size, err := d.Size(t.Context(), 1)
	if err != nil {
		return "refused", nil
	}
	dpi := max(1, min(144, int(2000*72/max(size.Width, size.Height))))
	drawn, err := d.Draw(t.Context(), 1, render.Look{DPI: dpi, Gray: true})
	if err != nil {
		return "refused", nil
	}
	reference := shownByPoppler(t, data, dpi)
	if reference == nil {
		return "no reference", nil
	}
	missing := lost(drawn.(*image.Gray), reference)
	if len(missing) > 0 { // poppler also shows what is only for the screen
		if printed := printedByGS(t, data, 1, dpi); printed != nil {
			missing = slices.DeleteFunc(missing, func(m image.Rectangle) bool { return !shows(printed, reference, m) })
		}
	}
	if len(missing) > 0 {
		return "lost", missing[:min(len(missing), 3)]
	}
	return "complete", nil
}
