package render_test

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"io"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/failure"
	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
)

// printSheet returns the pictures of a sheet's sides.
func printSheet(t *testing.T, d *render.Document, s render.Sheet) (sides []image.Image) {
	t.Helper()
	s.Format = document.PWG
	framed := s.Setup
	framed.Height = max(1, framed.Height)
	encoder, err := encode.New(framed)
	if err != nil {
		t.Fatal(err)
	}
	b := bytes.NewBuffer(encoder.Header())
	if err := d.Print(t.Context(), s, b); err != nil {
		t.Fatal(err)
	}
	r, err := raster.NewReader(b, 1<<24)
	if err != nil {
		t.Fatal(err)
	}
	for {
		page, err := r.Next()
		if errors.Is(err, io.EOF) {
			return sides
		}
		if err != nil {
			t.Fatal(err)
		}
		sides = append(sides, page.Picture)
	}
}

// A document's pages are 200 by 100 points, and their left half is black. Each case prints some of them on a sheet of 200 by
// 100 or 100 by 200 points, and says where it expects ink.
func TestArrange(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), rendertest.PDF(black, black, black, black, black))
	high, wide := encode.Setup{DPI: 72, Width: 3528, Height: 7056}, encode.Setup{DPI: 72, Width: 7056, Height: 3528}
	for name, c := range map[string]struct {
		render.Sheet
		want []image.Rectangle
	}{
		"same way":    {render.Sheet{Setup: wide, Pages: []int{1}, PerSide: 1}, []image.Rectangle{image.Rect(0, 0, 100, 100)}},
		"turned":      {render.Sheet{Setup: high, Pages: []int{1}, PerSide: 1}, []image.Rectangle{image.Rect(0, 100, 100, 200)}},
		"upside down": {render.Sheet{Setup: high, Pages: []int{1}, PerSide: 1, Orientation: "5"}, []image.Rectangle{image.Rect(0, 0, 100, 100)}},
		"portrait":    {render.Sheet{Setup: high, Pages: []int{1}, PerSide: 1, Orientation: "3"}, []image.Rectangle{image.Rect(0, 75, 50, 125)}},
		"two":         {render.Sheet{Setup: high, Pages: []int{1, 2}, PerSide: 2}, []image.Rectangle{image.Rect(0, 25, 50, 75), image.Rect(0, 125, 50, 175)}},
		"one of two":  {render.Sheet{Setup: high, Pages: []int{1}, PerSide: 2}, []image.Rectangle{image.Rect(0, 25, 50, 75)}},
		"four": {render.Sheet{Setup: wide, Pages: []int{1, 2, 3, 4}, PerSide: 4}, []image.Rectangle{
			image.Rect(0, 0, 50, 50), image.Rect(100, 0, 150, 50), image.Rect(0, 50, 50, 100), image.Rect(100, 50, 150, 100),
		}},
		"margin": {render.Sheet{Setup: wide, Pages: []int{1}, PerSide: 1, Margin: 353}, []image.Rectangle{image.Rect(10, 10, 100, 90)}},
		"margin, to fit": {render.Sheet{Setup: wide, Pages: []int{1}, PerSide: 1, Margin: 353, Scaling: "fit"}, []image.Rectangle{
			image.Rect(20, 10, 100, 90),
		}},
	} {
		sides := printSheet(t, d, c.Sheet)
		if len(sides) != 1 {
			t.Errorf("%s: %d sides", name, len(sides))
			continue
		}
		checkInk(t, name, sides[0], c.want)
	}
}

// black is a page whose left half is black.
const black = "0 0 100 100 re f"

func checkInk(t *testing.T, name string, side image.Image, want []image.Rectangle) {
	t.Helper()
	size := side.Bounds().Size()
	for y := range size.Y {
		for x := range size.X {
			expected, sure := false, true
			for _, r := range want {
				expected = expected || image.Pt(x, y).In(r)
				sure = sure && image.Pt(x, y).In(r.Inset(-2)) == image.Pt(x, y).In(r.Inset(2)) // edges are rounded
			}
			if ink := side.At(x, y) != side.ColorModel().Convert(color.White); sure && ink != expected {
				t.Errorf("%s: at %d,%d of %v: ink %v", name, x, y, size, ink)
				return
			}
		}
	}
}

func TestTwoSides(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), rendertest.PDF(black, "", black))
	setup := encode.Setup{DPI: 72, Width: 7056, Height: 3528, Sides: "two-sided-long-edge"}
	left := []image.Rectangle{image.Rect(0, 0, 100, 100)}
	for _, c := range []struct {
		pages       []int
		front, back []image.Rectangle
	}{
		{[]int{1, 2}, left, nil},
		{[]int{2, 3}, nil, left},
		{[]int{3}, left, nil}, // with a blank back
	} {
		sides := printSheet(t, d, render.Sheet{Setup: setup, Pages: c.pages, PerSide: 1, Backs: true})
		if len(sides) != 2 {
			t.Fatalf("%v: %d sides", c.pages, len(sides))
		}
		checkInk(t, "front", sides[0], c.front)
		checkInk(t, "back", sides[1], c.back)
	}
}

func TestRoll(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), rendertest.PDF(black))
	for width, want := range map[int]image.Point{
		10000: {200, 100}, // the page fits: 200 by 100 points
		5000:  {100, 200}, // only if it is turned
		2540:  {72, 36},   // only if it is made smaller
	} {
		sides := printSheet(t, d, render.Sheet{Setup: encode.Setup{DPI: 72, Width: width}, Pages: []int{1}, PerSide: 1})
		if len(sides) != 1 || sides[0].Bounds().Size() != want {
			t.Errorf("on a roll of %d: %d sides, the first of %v, want %v", width, len(sides), sides[0].Bounds(), want)
		}
	}
}

// A raster document comes out as it is, page by page in any order.
func TestRaster(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	setup := encode.Setup{Format: document.PWG, DPI: 72, Width: 7056, Height: 3528}
	encoder, err := encode.New(setup)
	if err != nil {
		t.Fatal(err)
	}
	b := bytes.NewBuffer(encoder.Header())
	for _, page := range []int{1, 2} {
		if err := open(r, rendertest.PDF(black, "")).Print(t.Context(), render.Sheet{Setup: setup, Pages: []int{page}, PerSide: 1}, b); err != nil {
			t.Fatal(err)
		}
	}
	d := open(r, b.Bytes())
	if n, err := d.Pages(t.Context()); n != 2 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
	for _, page := range []int{2, 1, 2} {
		sides := printSheet(t, d, render.Sheet{Setup: setup, Pages: []int{page}, PerSide: 1})
		checkInk(t, fmt.Sprint("page ", page), sides[0], []image.Rectangle{image.Rect(0, 0, 100, 100)}[:2-page])
	}
}

func TestExtract(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	d := open(r, rendertest.PDF("", black, half))
	look := func(d *render.Document, page int) []byte {
		picture, err := d.Draw(t.Context(), page, render.Look{DPI: 72, Gray: true})
		if err != nil {
			t.Fatal(err)
		}
		return picture.(*image.Gray).Pix
	}
	for _, pages := range [][]int{{2}, {1, 3}, {1, 2, 3}, {3, 1, 2, 3}, {2, 2}, {3, 0, 2, 0, 0}} {
		var b bytes.Buffer
		if err := d.Extract(t.Context(), pages, &b); err != nil {
			t.Errorf("%v: %v", pages, err)
			continue
		}
		extract := open(r, b.Bytes())
		if n, err := extract.Pages(t.Context()); n != len(pages) || err != nil {
			t.Errorf("%v: %d pages, %v", pages, n, err)
			continue
		}
		for i, page := range pages {
			if !bytes.Equal(look(extract, i+1), look(d, max(1, page))) { // the first one is blank
				t.Errorf("%v: page %d looks different", pages, i+1)
			}
		}
	}
	if err := d.Extract(t.Context(), []int{4}, io.Discard); !errors.Is(err, failure.NoPage) {
		t.Errorf("a page too much: %v", err)
	}
}

// An extract may have many pages, and takes the time that it needs.
func TestLongExtract(t *testing.T) {
	testsize.NeedFull(t, "its document is long")
	t.Parallel()
	const pages = 20_000
	d := open(rendertest.New(t, render.Options{PageTimeout: 300 * time.Millisecond}), rendertest.PDF(make([]string, pages)...))
	var rest []int
	for page := 2; page <= pages; page++ {
		rest = append(rest, page)
	}
	var b bytes.Buffer
	if err := d.Extract(t.Context(), rest, &b); err != nil {
		t.Fatal(err)
	}
	if n, err := open(rendertest.Borrow(t), b.Bytes()).Pages(t.Context()); n != len(rest) || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
}

// Pages of a long document are right, in whatever order they are extracted. They keep hidden what is on a hidden layer, and
// what was filled into a form.
func TestExtractFromLong(t *testing.T) {
	testsize.NeedFull(t, "its document is long")
	t.Parallel()
	r, keeper := rendertest.New(t, render.Options{}), rendertest.New(t, render.Options{Children: 1}) // its child keeps the document open
	without := func(data []byte, entry string) []byte {                                              // the offsets stay right
		return bytes.ReplaceAll(data, []byte(entry), bytes.Repeat([]byte(" "), len(entry)))
	}
	const fields, layer = "/Annots [4 0 R]", "/Layer 3 0 R"
	field := image.Rect(180, 0, 200, 20)
	near := [][]int{{20}, {21}, {118, 119}, {119, 120}, {150}, {110, 109}, {11}, {3, 140}, {1}}
	far := [][]int{{901}, {1000, 1001}, {1049, 1050}}
	for name, c := range map[string]struct {
		data     []byte
		extracts [][]int
		others   []image.Rectangle
	}{
		"both":               {layered(150), near, []image.Rectangle{field}},
		"very long, a layer": {without(layered(1050), fields), far, nil},
		"very long, a field": {without(without(layered(1050), layer), "0 50 200 50 re f"), far, []image.Rectangle{field}},
		"very long, neither": {without(without(without(layered(1050), fields), layer), "0 50 200 50 re f"), far, nil},
	} {
		d := open(keeper, c.data)
		for _, pages := range c.extracts {
			var b bytes.Buffer
			if err := d.Extract(t.Context(), pages, &b); err != nil {
				t.Fatalf("%s, %v: %v", name, pages, err)
			}
			extract := open(r, b.Bytes())
			if n, err := extract.Pages(t.Context()); n != len(pages) || err != nil {
				t.Errorf("%s, %v: %d pages, %v", name, pages, n, err)
			}
			if hasForm := bytes.Contains(b.Bytes(), []byte("/AcroForm")); hasForm == (name == "very long, neither") {
				t.Errorf("%s, %v: cut and not copied: %t", name, pages, hasForm)
			}
			for i, page := range pages {
				picture, err := extract.Draw(t.Context(), i+1, render.Look{DPI: 72})
				if err != nil {
					t.Fatalf("%s, %v: %v", name, pages, err)
				}
				checkInk(t, fmt.Sprint(name, pages, ": page ", page), picture, append(c.others, image.Rect(0, 50, barOf(page), 100)))
			}
		}
	}
}

func barOf(page int) int { return (page-1)%170 + 1 }

// Pages in another order are copies. They keep their size and what was filled into a form.
func TestExtractCopiesForm(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	var b bytes.Buffer
	if err := open(r, layered(2)).Extract(t.Context(), []int{2, 1}, &b); err != nil {
		t.Fatal(err)
	}
	picture, err := open(r, b.Bytes()).Draw(t.Context(), 1, render.Look{DPI: 72, Gray: true})
	if err != nil {
		t.Fatal(err)
	}
	if picture.Bounds().Size() != image.Pt(200, 100) || picture.At(190, 10) != (color.Gray{}) {
		t.Errorf("%v, with %v in the field", picture.Bounds(), picture.At(190, 10))
	}
}

func TestRepeatedPagesKeepTheirLayers(t *testing.T) {
	t.Parallel()
	r, pages := rendertest.Borrow(t), []int{30, 10, 0, 30, 10}
	data := extracted(t, open(r, layered(30)), pages...)
	for i, page := range pages {
		var want []image.Rectangle
		if page != 0 {
			want = []image.Rectangle{image.Rect(180, 0, 200, 20), image.Rect(0, 50, barOf(page), 100)}
		}
		picture, err := open(r, data).Draw(t.Context(), i+1, render.Look{DPI: 72})
		if err != nil {
			t.Fatal(err)
		}
		checkInk(t, fmt.Sprint("page ", i+1), picture, want)
	}
	checkMarks(t, "by Ghostscript", printedByGS(t, data, 4, 144), printedByGS(t, layered(30), 30, 144))
}

// layered returns a PDF of 200 by 100 points. Page n has a bar of barOf(n) points at the bottom, a hidden layer over the upper half, and
// a form's field in the upper right corner.
func layered(pages int) []byte {
	objects := []string{
		"<< /Type /Catalog /Pages 2 0 R /OCProperties << /OCGs [3 0 R] /D << /OFF [3 0 R] >> >> /AcroForm << /Fields [4 0 R] >> >>",
		"", "<< /Type /OCG /Name (hidden) >>",
		"<< /Type /Annot /Subtype /Widget /FT /Btn /Ff 65536 /T (field) /F 4 /Rect [180 80 200 100] /AP << /N 5 0 R >> >>",
		"<< /Type /XObject /Subtype /Form /BBox [0 0 20 20] /Length 16 >>\nstream\n0 0 20 20 re f\n\nendstream",
	}
	var kids strings.Builder
	for n := range pages {
		content := fmt.Sprintf("0 0 %d 50 re f /OC /Layer BDC 0 50 200 50 re f EMC", barOf(n+1))
		fmt.Fprintf(&kids, "%d 0 R ", len(objects)+1)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Annots [4 0 R] /Contents %d 0 R >>", len(objects)+2),
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 200 100] /Resources << /Properties << /Layer 3 0 R >> >> >>", pages, &kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}
