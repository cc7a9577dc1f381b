package render_test

import (
	"io"
	"os"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

const eightByEight = "\x00\x00\x00\x08\x00\x00\x00\x08"

func jbig2Segment(kind byte, data string) string {
	return string([]byte{0, 0, 0, 0, kind, 0, 1, 0, 0, 0, byte(len(data))}) + data
}

func jbig2Page() string { return jbig2Segment(48, eightByEight+strings.Repeat("\x00", 11)) }

// incompletePage prints a page of a file, and returns the page for which the job would be warned.
func incompletePage(t *testing.T, r *render.Renderer, file []byte, page int, format string) int {
	t.Helper()
	d := open(r, file)
	sheet := render.Sheet{Setup: encode.Setup{Format: format, DPI: 600, Width: 2000, Height: 2000}, PerSide: 1, Pages: []int{page}}
	if err := d.Print(t.Context(), sheet, io.Discard); err != nil {
		t.Fatal(err)
	}
	return flawed(d)
}

func TestPDFUndecodableImages(t *testing.T) {
	testsize.NeedFull(t, "it starts a renderer")
	t.Parallel()
	tiles, err := os.ReadFile("testdata/tiles.jp2")
	if err != nil {
		t.Fatal(err)
	}
	const (
		stencil   = "/Subtype /Image /Width 8 /Height 8 /ImageMask true "
		paint     = "50 0 0 50 9 9 cm /X Do"
		resources = " /BBox [0 0 99 99] /Resources << /XObject << /X 7 0 R >> >>"
		fill      = " 0 0 99 99 re f"
	)
	region := jbig2Segment(38, eightByEight+strings.Repeat("\x00", 9)+"\x01\xff")
	images := map[string][2]string{ // intact and damaged
		stencil + "/Filter /JBIG2Decode":  {jbig2Page() + region, jbig2Page() + jbig2Segment(0, strings.Repeat("\x7f", 20)) + region},
		smallImage + "/Filter /JPXDecode": {string(tiles), strings.Replace(string(tiles), "\xff\x93", "\x00\x00", 1)},
		smallImage:                        {strings.Repeat("a", 192), "short"},
	}
	form := []string{pdfStream("/Subtype /Form"+resources, paint)}
	places := map[string]sample{
		"page":       {content: paint},
		"65th image": {content: strings.Repeat("q 9 0 0 9 70 70 cm BI /W 1 /H 1 /BPC 8 /CS /G ID a EI Q ", 64) + paint},
		"annotation": {page: "/Annots [<< /Subtype /Stamp /F 4 /Rect [0 0 99 99] /AP << /N 8 0 R >> >>]", objects: form},
		"soft mask": {
			page: "/Resources << /ExtGState << /G << /SMask << /S /Alpha /G 8 0 R >> >> >> >>", content: "/G gs" + fill, objects: form,
		},
		"image's mask": {
			page: "/Resources << /XObject << /X 8 0 R >> >>", content: paint,
			objects: []string{pdfStream(smallImage+"/SMask 7 0 R", strings.Repeat("a", 192))},
		},
		"pattern": {
			page: "/Resources << /Pattern << /P 8 0 R >> >>", content: "/Pattern cs /P scn" + fill,
			objects: []string{pdfStream("/PatternType 1 /PaintType 1 /TilingType 1 /XStep 99 /YStep 99 /Matrix [.2 0 0 .2 0 0]"+resources, paint)},
		},
		"glyph": {
			font:    "/Subtype /Type3 /FontMatrix [.01 0 0 .01 0 0] /CharProcs << /a 8 0 R >> /Encoding << /Differences [97 /a] >>" + resources,
			content: showText("(a)"), objects: []string{pdfStream("", "99 0 0 0 99 99 d1 "+paint)},
		},
	}
	r := rendertest.New(t, render.Options{Children: 1})
	for place, base := range places {
		for entries, versions := range images {
			for want, data := range versions {
				s := base
				s.objects = append([]string{pdfStream(entries, data)}, s.objects...)
				for _, format := range []string{document.PWG, document.PostScript} { // rendered and listed
					if got := incompletePage(t, r, s.pdf(), 1, format); got != want {
						t.Errorf("%s, %s, %s: the incomplete page is %d, want %d", place, entries, format, got, want)
					}
				}
			}
		}
	}
}
