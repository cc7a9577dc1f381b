package render_test

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"printq/integration/outside"
	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

func newStamper(t *testing.T) *render.Stamper {
	s, err := render.NewStamper(rendertest.Command(t)[2])
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// stampsPDF returns a PDF with a page of 100 by 50 points for each content stream. entries are added to each page.
func stampsPDF(entries string, contents ...string) []byte {
	stream := func(entries, data string) string {
		return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
	}
	objects := []string{
		"<< /Type /Catalog /Pages 2 0 R /OCProperties << /OCGs [3 0 R] /D << /OFF [3 0 R] >> >> >>", "",
		"<< /Type /OCG /Name (hidden) >>",
		stream("/PatternType 1 /PaintType 2 /TilingType 1 /BBox [0 0 2 2] /XStep 2 /YStep 2", "0 0 1 1 re f"),
		stream("/Subtype /Form /BBox [0 0 100 50]", "1 g 0 0 100 50 re f"),
		stream("", "1000 0 d0 1 0 0 rg 0 0 900 900 re f"),
	}
	var kids string
	for _, content := range contents {
		kids += fmt.Sprintf("%d 0 R ", len(objects)+1)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R %s >>", len(objects)+2, entries), stream("", content))
	}
	objects[1] = fmt.Sprintf(`<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 100 50] /Resources <<
/Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Times-Roman >> /B << /Type /Font /Subtype /Type1 /BaseFont /Helvetica-Bold >>
  /V << /Type /Font /Subtype /Type0 /BaseFont /Arial /Encoding /Identity-V /DescendantFonts [<< /Type /Font /Subtype /CIDFontType2 /BaseFont /Arial >>] >>
  /T << /Type /Font /Subtype /Type3 /FontBBox [0 0 1000 1000] /FontMatrix [.001 0 0 .001 0 0] /FirstChar 97 /LastChar 97 /Widths [1000]
    /Encoding << /Differences [97 /a] >> /CharProcs << /a 6 0 R >> >> >>
/Properties << /Hidden 3 0 R >> /ColorSpace << /Tiles [/Pattern /DeviceGray] >> /Pattern << /P 4 0 R >> /XObject << /White 5 0 R >>
/ExtGState << /Half << /ca 0.5 >> /Blend << /BM /Difference >> /Negative << /TR << /FunctionType 2 /Domain [0 1] /N 1 /C0 [1] /C1 [0] >> >> >> >> >>`,
		len(contents), kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

// Plain text is stamped, any other is not, and the page looks the same either way.
func TestStamps(t *testing.T) {
	t.Parallel()
	const word = " BT /F 12 Tf 10.3 20.2 Td (Ward) Tj ET "
	annotation := func(kind, rect string) string {
		return fmt.Sprintf("/Annots [<< /Subtype /%s /F 4 /Rect [%s] /AP << /N 5 0 R >> >>]", kind, rect)
	}
	s := newStamper(t)
	for _, c := range []struct {
		name, entries, content string
		stamps                 int
	}{
		{"plain", "", word, 4},
		{"two fonts and sizes", "", word + "BT /B 12 Tf 10 5 Td (Ward) Tj /B 20 Tf (Ward) Tj ET", 12},
		{"spaced and kerned", "", "BT /F 12 Tf 2 Tc 5 Tw 80 Tz 3 Ts 5 20 Td [(a b) 300 (c) -900 (d)] TJ ET", 4},
		{"slanted", "", ".8 .6 -.6 .8 20 -10 cm" + word, 4},
		{"on a rotated page", "/Rotate 90 /CropBox [5 5 90 45]", word, 4},
		{"over the edge", "", "1 0 0 1 -15 25 cm" + word, 4},
		{"gray", "", "0.5 g" + word, 4},
		{"in color on color", "", "1 1 0 rg 0 0 25 50 re f 0.1 0.4 0.9 rg" + word, 4},
		{"over other text", "", word + "1 0 0 rg 1 0 0 1 0.5 0 cm" + word, 8},
		{"on a transparent page", "", "q /Blend gs 0 1 0 rg 0 0 25 50 re f Q" + word, 4},
		{"under a black line", "", word + "0 24 m 100 24 l S", 4},
		{"in a wide clip", "", "5 5 90 40 re W n" + word, 4},
		{"beside a stamp", annotation("Stamp", "60 0 100 50"), word, 4},
		{"under a stamp", annotation("Stamp", "0 0 25 50"), word, 0},
		{"highlighted", "/Annots [<< /Subtype /Square /F 4 /Rect [0 0 25 50] /IC [1 0 0] >>]", word, 0},
		{"under a box", "", word + "1 g 0 0 25 50 re f", 0},
		{"under a form", "", word + "/White Do", 0},
		{"under a red line", "", word + "1 0 0 RG 0 24 m 100 24 l S", 0},
		{"under a line with a pattern", "", word + "/Tiles CS 0 /P SCN 0 24 m 100 24 l S", 0},
		{"under a Type 3 glyph", "", word + "BT /T 12 Tf 10 20 Td (a) Tj ET", 0},
		{"red under a black line", "", "1 0 0 rg" + word + "0 24 m 100 24 l S", 0},
		{"cut", "", "0 0 25 50 re W n" + word, 0},
		{"cut by a triangle", "", "0 0 m 50 0 l 50 50 l h W n" + word, 0},
		{"cut by text", "", "BT 7 Tr /B 40 Tf 10 10 Td (H) Tj ET 0 Tr" + word, 0},
		{"outlined", "", "1 Tr" + word, 0},
		{"invisible", "", "3 Tr" + word, 0},
		{"transparent", "", "/Half gs" + word, 0},
		{"blended", "", "/Blend gs" + word, 0},
		{"with a transfer function", "", "0 0 100 50 re f /Negative gs" + word, 0},
		{"with a pattern", "", "/Tiles cs 0 /P scn" + word, 0},
		{"in a hidden layer", "", "/OC /Hidden BDC" + word + "EMC", 0},
		{"vertical", "", "BT /V 12 Tf 20 45 Td <002400250026> Tj ET", 0},
		{"small", "", strings.Replace(word, "12", "5", 1), 0},
		{"huge", "", strings.Replace(word, "12", "90", 1), 0},
	} {
		if _, err := s.Open(stampsPDF(c.entries, c.content)); err != nil {
			t.Fatal(c.name, err)
		}
		if stamps, err := s.Stamps(1); stamps != c.stamps || err != nil {
			t.Errorf("%s: %d stamps, want %d; %v", c.name, stamps, c.stamps, err)
		}
		for _, gray := range []bool{true, false} {
			if same, err := compareStamped(s, 1, gray); err != nil || same != (c.stamps == 0) {
				t.Errorf("%s, gray %t: identical %t, %v", c.name, gray, same, err)
			}
		}
	}
}

// A sheet is the same whichever pages its renderer has seen before.
func TestStampsOfOtherPages(t *testing.T) {
	t.Parallel()
	text := func(font string) string { return "BT /" + font + " 12 Tf 10 20 Td (Ward) Tj ET" }
	data, s := stampsPDF("", text("F"), text("B"), ""), newStamper(t)
	var first image.Image
	for _, pages := range [][]int{{1}, {1, 1}, {2, 1}, {1, 2, 1}, {2, 3, 3, 1}} {
		_, err := s.Open(data)
		var last image.Image
		for _, page := range pages {
			if err == nil {
				last, err = s.Draw(page, true, true)
			}
		}
		if first == nil {
			first = last
		}
		if err != nil || !reflect.DeepEqual(first, last) {
			t.Errorf("pages %v: the last one differs; %v", pages, err)
		}
	}
}

// A page with stamps is rendered in narrow bands. Hairlines are wider than their bounds, and must not fade where bands meet.
func TestHairlinesBetweenBands(t *testing.T) {
	t.Parallel()
	content := "BT /F 12 Tf 80 20 Td (I) Tj ET 0.001 w"
	for i := range 190 {
		content += fmt.Sprintf(" %.1f %.3f m %.1f %.3[2]f l S", float64(i)*0.3, 10+float64(i)*0.04, float64(i+1)*0.3)
	}
	s := newStamper(t)
	if _, err := s.Open(stampsPDF("", content)); err != nil {
		t.Fatal(err)
	}
	plain, err := s.Draw(1, false, false)
	stamped, err2 := s.Draw(1, false, true)
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	a, b := samplesOf(plain), samplesOf(stamped)
	for i := range a.pix {
		if x := i % a.stride / 4; x < 600 && max(a.pix[i], b.pix[i])-min(a.pix[i], b.pix[i]) > 4 {
			t.Fatalf("at %d,%d the shade is %d instead of %d", x, i/a.stride, b.pix[i], a.pix[i])
		}
	}
}

// TestStampsInCorpus compares the first pages of a few PDFs with and without stamps. With PRINTQ_LONG=1, it takes all PDFs.
func TestStampsInCorpus(t *testing.T) {
	testsize.NeedFull(t, "it renders many documents")
	t.Parallel()
	files, err := filepath.Glob(filepath.Join(outside.Path(t, "pdfs"), "*.pdf"))
	if err != nil {
		t.Fatal(err)
	}
	s, compared := newStamper(t), 0
	for i, file := range files {
		if !testsize.Long() && i%100 != 0 {
			continue
		}
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pages, _ := s.Open(data) // TestCorpus judges what is refused
		for page := 1; page <= min(pages, 10); page++ {
			if stamps, _ := s.Stamps(page); stamps == 0 {
				continue
			}
			switch _, err := compareStamped(s, page, i%8 != 1); {
			case err == nil:
				compared++
			case !errors.Is(err, errNotDrawn) && !errors.As(err, new(failure.NoFont)):
				t.Errorf("%s, page %d: %v", filepath.Base(file), page, err)
			}
		}
	}
	if t.Logf("%d pages with stamps", compared); compared == 0 {
		t.Fail()
	}
}

var errNotDrawn = errors.New("the page cannot be rendered without stamps")

// compareStamped returns an error unless a page with stamps is within a dot of the page without.
func compareStamped(s *render.Stamper, page int, gray bool) (identical bool, err error) {
	plain, err := s.Draw(page, gray, false)
	if err != nil {
		return false, errors.Join(errNotDrawn, err)
	}
	stamped, err := s.Draw(page, gray, true)
	if err != nil {
		return false, err
	}
	a, b := samplesOf(plain), samplesOf(stamped)
	if bytes.Equal(a.pix, b.pix) {
		return true, nil
	}
	for i := range a.pix {
		if a.pix[i] == b.pix[i] {
			continue
		}
		// A hairline may be dark in one row or half as dark in two. Inside of strokes, the shade has to be the same.
		lowA, highA := a.around(i)
		lowB, highB := b.around(i)
		va, vb := int(a.pix[i]), int(b.pix[i])
		if max(lowA-vb, vb-highA, lowB-va, va-highB) > 0x80 || lowA == highA && lowB == highB && max(va-vb, vb-va) > 2 {
			return false, fmt.Errorf("at %d,%d the shade is %d instead of %d", i%a.stride/a.depth, i/a.stride, vb, va)
		}
	}
	return false, nil
}

type samples struct {
	pix           []byte
	stride, depth int
}

func samplesOf(i image.Image) samples {
	if gray, is := i.(*image.Gray); is {
		return samples{gray.Pix, gray.Stride, 1}
	}
	return samples{i.(*image.RGBA).Pix, i.(*image.RGBA).Stride, 4}
}

// around returns the range of a sample and its eight neighbors. Beyond the edge there may be anything.
func (s samples) around(i int) (low, high int) {
	if x := i % s.stride; x < s.depth || x >= s.stride-s.depth || i < s.stride || i >= len(s.pix)-s.stride {
		return 0, 0xff
	}
	low = 0xff
	for _, row := range [...]int{i - s.stride, i, i + s.stride} {
		for _, v := range [...]byte{s.pix[row-s.depth], s.pix[row], s.pix[row+s.depth]} {
			low, high = min(low, int(v)), max(high, int(v))
		}
	}
	return low, high
}
