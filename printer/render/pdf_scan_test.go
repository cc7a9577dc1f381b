package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"math/rand/v2"
	"testing"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/internal/display"
	"printq/printer/render/rendertest"
)

// jpegPages returns a PDF with a page of 288 by 288 points for each picture, which the content calls I.
func jpegPages(pageEntries, imageEntries, content string, pictures ...image.Image) []byte {
	objects, kids := []string{"<< /Type /Catalog /Pages 2 0 R >>", "", fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content)}, ""
	for _, m := range pictures {
		var file bytes.Buffer
		_ = jpeg.Encode(&file, m, &jpeg.Options{Quality: 90}) // a Buffer takes everything
		kids += fmt.Sprintf("%d 0 R ", len(objects)+1)
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents 3 0 R /Resources << /XObject << /I %d 0 R >> >> %s >>", len(objects)+2, pageEntries),
			fmt.Sprintf("<< /Subtype /Image /Width %d /Height %d /ColorSpace /DeviceGray /BitsPerComponent 8 /Filter /DCTDecode %s /Length %d >>\nstream\n%s\nendstream",
				m.Bounds().Dx(), m.Bounds().Dy(), imageEntries, file.Len(), &file))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] /MediaBox [0 0 288 288] >>", len(pictures), kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

const wholePage = "q 288 0 0 288 0 0 cm /I Do Q "

// Each page has its own pixels, and they are those that PDFium decodes. The two decoders round differently, by at most one shade.
// An inverted image is left to PDFium.
func TestListedJPEG(t *testing.T) {
	t.Parallel()
	a, b := image.NewGray(image.Rect(0, 0, 61, 45)), image.NewGray(image.Rect(0, 0, 61, 45))
	_, _ = rand.NewChaCha8([32]byte{1}).Read(a.Pix)
	_, _ = rand.NewChaCha8([32]byte{2}).Read(b.Pix)
	s := newStamper(t)
	pixels := func(entries string) (all []byte) {
		if _, err := s.Open(jpegPages("", entries, wholePage, a, b)); err != nil {
			t.Fatal(err)
		}
		for _, page := range []int{1, 1, 2, 1} {
			items, _ := s.List(page, true)
			all = append(all, items[0].Image.Data...)
		}
		return all
	}
	got, inverted := pixels(""), pixels("/Decode [1 0]")
	for i := range 4 * len(a.Pix) {
		if want := ^inverted[i]; max(got[i], want)-min(got[i], want) > 1 {
			t.Fatalf("pixel %d is %d, want %d", i, got[i], want)
		}
	}
}

// The gray of a color JPEG is at least as close to the original picture as the gray that PDFium computes from red, green and blue.
func TestGrayOfColorJPEG(t *testing.T) {
	t.Parallel()
	const side = 64
	original := image.NewRGBA(image.Rect(0, 0, side, side))
	for i := range side * side { // stripes of saturated colors
		c := byte(i%side/3 + i/side/5*3)
		original.Set(i%side, i/side, color.RGBA{-(c & 1), -(c >> 1 & 1), -(c >> 2 & 1), 0xff})
	}
	s := newStamper(t)
	meanError := func(entries string) (mean float64) {
		if _, err := s.Open(jpegPages("", "/ColorSpace /DeviceRGB "+entries, wholePage, original)); err != nil {
			t.Fatal(err)
		}
		items, _ := s.List(1, true)
		for i, got := range items[0].Image.Data {
			want := display.Luma(original.Pix[4*i:])
			mean += float64(max(got, want)-min(got, want)) / (side * side)
		}
		return mean
	}
	if native, pdfium := meanError(""), meanError("/DecodeParms << /ColorTransform 1 >>"); native > min(pdfium, 4) {
		t.Errorf("the mean error is %.1f shades, and %.1f with PDFium", native, pdfium)
	}
}

// The margins of a scan are checked without rendering it. The result is that of a page with a second object, which is rendered.
func TestMarginsOfScans(t *testing.T) {
	t.Parallel()
	const side = 690 // pixels, of which about 25 are cut off at each edge
	s := newStamper(t)
	sheet := render.Sheet{Setup: encode.Setup{Format: document.PCLXL, DPI: 600, Width: 10160, Height: 10160}, Pages: []int{1}, PerSide: 1, Margin: 423}
	sheet.Mode.Inspect = true
	const shifted = "q 288 0 0 288 0 100 cm /I Do Q "
	for _, c := range []struct {
		name, page, image, content string
		mark                       image.Rectangle
		shade                      byte
		cut                        bool
	}{
		{name: "ink in the middle", content: wholePage, mark: image.Rect(50, 50, 640, 640)},
		{name: "a speck in the corner", content: wholePage, mark: image.Rect(689, 689, 690, 690), cut: true},
		{name: "a faint mark at the top", content: wholePage, mark: image.Rect(300, 8, 316, 16), shade: 0xec, cut: true},
		{name: "just beyond the left edge", content: wholePage, mark: image.Rect(22, 300, 60, 310), cut: true},
		{name: "on a rotated page", page: "/Rotate 90", content: shifted, mark: image.Rect(300, 245, 310, 255), cut: true},
		{name: "inverted", image: "/Decode [1 0]", content: wholePage, cut: true},
		{name: "a box", content: wholePage + "2 2 4 4 re f ", cut: true},
		{name: "an annotation", page: "/Annots [<< /Subtype /Square /F 4 /Rect [2 2 8 8] /IC [0] >>]", content: wholePage, cut: true},
	} {
		scan := &image.Gray{Pix: bytes.Repeat([]byte{0xf8}, side*side), Stride: side, Rect: image.Rect(0, 0, side, side)}
		draw.Draw(scan, c.mark, image.NewUniform(color.Gray{c.shade}), image.Point{}, draw.Src)
		for _, second := range []string{"", "1 g 100 100 1 1 re f"} {
			var misfits bytes.Buffer
			_, err := s.Open(jpegPages(c.page, c.image, c.content+second, scan))
			if err == nil {
				err = s.Print(sheet, &misfits)
			}
			if err != nil || bytes.Contains(misfits.Bytes(), []byte(`"Percent":100`)) != c.cut {
				t.Errorf("%s, with %q: %s, %v", c.name, second, &misfits, err)
			}
		}
	}
}
