package render_test

import (
	"bytes"
	"fmt"
	"image"
	"slices"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func TestPatternKeepsItsPitch(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	draw := func(step float64, cell string) *image.Gray {
		entries := fmt.Sprintf("/PatternType 1 /PaintType 1 /BBox 8 0 R /XStep 1 /YStep 1 /Matrix [%f 0 0 %[1]f .125 .125]", step)
		return grayPage(t, open(r, sample{
			page: "/Resources << /Pattern << /P 7 0 R >> >>", content: "/Pattern cs /P scn 0 0 200 100 re f",
			objects: []string{pdfStream(entries, cell), "[0 0 1 1]"},
		}.pdf()), render.Look{DPI: 288, Gray: true})
	}
	for _, lines := range []int{50, 64, 71} {
		step := 200 / float64(lines)
		for _, cell := range []string{".4 0 .2 1 re f", "0 0 .05 1 re f", ".95 0 .05 1 re f"} {
			if got := len(marks(draw(step, cell))); got < lines || got > lines+1 {
				t.Errorf("%s: %d lines, want %d", cell, got, lines)
			}
		}
		if got := len(marks(draw(step, "1 g 0 0 1 1 re f 0 g .95 0 .05 1 re f"))); got < lines*9/10 {
			t.Errorf("backgrounds hide all but %d of %d lines", got, lines)
		}
		if p := draw(step, "0 0 .7 1 re f .3 0 .7 1 re f"); slices.Max(p.Pix) > 0 {
			t.Errorf("%d tiles have seams, with %d white dots", lines, bytes.Count(p.Pix, []byte{0xff}))
		}
	}
}

func wantIncomplete(t *testing.T, r *render.Renderer, s sample, want int) {
	t.Helper()
	if _, got, err := inspect(t, open(r, s.pdf())); got != want || err != nil {
		t.Errorf("the incomplete page is %d, want %d: %v in %q", got, want, err, s)
	}
}

func TestStretchedGraphPaper(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for step, want := range map[float64]int{72 / 25.4: 1, 8: 0} {
		entries := fmt.Sprintf("/PatternType 1 /PaintType 1 /BBox [0 0 1 1] /XStep 1 /YStep 1 /Matrix [%f 0 0 %[1]f 0 0]", step)
		wantIncomplete(t, r, sample{
			page: "/Resources << /Pattern << /P 7 0 R >> >>", content: "/Pattern cs /P scn 0 0 200 100 re f",
			objects: []string{pdfStream(entries, ".9 g 0 0 1 1 re f 0 g .95 0 .05 1 re f")},
		}, want)
	}
}

func TestStampWithoutAppearance(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for entries, want := range map[string]int{"/Stamp /F 4": 1, "/Stamp /F 0": 0, "/Stamp /F 4 /AP << /N 4 0 R >>": 0, "/Widget /F 4": 0} {
		wantIncomplete(t, r, sample{page: "/Annots [<< /Name /NotApproved /Rect [5 5 95 95] /Subtype " + entries + " >>]"}, want)
	}
}

func TestFarPathsInStreams(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	const entries = "/Subtype /Form /PatternType 1 /PaintType 1 /XStep 20 /YStep 10 /BBox [0 0 20 10] /Matrix [10 0 0 10 0 0]"
	for content, want := range map[string]int{
		"0 0 m 2000 900 l S":                                 1,
		"0 0 m 2000 0 l 2000 900 l W n 0 0 9 9 re f":         1,
		"0 0 m 20 9 l S":                                     0,
		"-9000 -9000 18000 18000 re f":                       0,
		"/G gs 0 0 9 9 re f /Pattern cs /P scn 0 0 9 9 re f": 0, // it uses itself
	} {
		for _, s := range []sample{
			{page: "/Resources << /Pattern << /P 7 0 R >> /ExtGState << /G << >> >> >> /Annots [<< /Subtype /Stamp /F 4 /Rect [0 0 200 100] /AP << /N 7 0 R >> >>]"},
			{page: "/Resources << /Pattern << /P 7 0 R >> /ExtGState << /G << >> >> >>", content: "/Pattern cs /P scn 0 0 200 100 re f"},
			{page: "/Resources << /Pattern << /P 7 0 R >> /ExtGState << /G << /SMask << /S /Alpha /G 7 0 R >> >> >> >>", content: "/G gs 0 0 200 100 re f"},
		} {
			s.objects = []string{pdfStream(entries, content)}
			wantIncomplete(t, r, s, want)
		}
	}
}

func TestAlphaMaskWithBackdrop(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for entries, want := range map[string]int{"/Alpha /BC [1]": 1, "/Alpha /BC [0]": 0, "/Alpha": 0, "/Luminosity /BC [1]": 0} {
		wantIncomplete(t, r, sample{
			page: "/Resources << /ExtGState << /G << /SMask << /G 7 0 R /S " + entries + " >> >> >> >>", content: "/G gs 0 0 200 100 re f",
			objects: []string{pdfStream("/Subtype /Form /BBox [0 0 50 50]", "0 0 50 50 re f")},
		}, want)
	}
}
