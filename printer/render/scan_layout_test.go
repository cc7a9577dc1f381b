package render_test

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"os"
	"testing"

	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

// The pages of layouts.tif show the same picture of 50 by 37 pixels, whose quarters are red, green, blue and white. libtiff has
// written them as named here.
func TestTIFFLayouts(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/layouts.tif")
	if err != nil {
		t.Fatal(err)
	}
	r, look := rendertest.Borrow(t), render.Look{DPI: 72}
	d := open(r, file)
	quarters := map[image.Point]color.Color{
		{2, 2}: color.RGBA{255, 0, 0, 255}, {47, 2}: color.RGBA{0, 160, 0, 255}, {2, 35}: color.RGBA{0, 0, 255, 255}, {47, 35}: color.White,
	}
	const gray = "gray JPEG"
	printable := []string{
		"Deflate", "JPEG", "JPEG in strips", "JPEG in RGB", "JPEG in tiles", gray,
		"planes with a predictor", "planes in strips", "planes in tiles", "planes in JPEG", "planes, one of them of no stated use",
	}
	for i, name := range printable {
		p, err := d.Draw(t.Context(), i+1, look)
		if err != nil || p.Bounds().Size() != image.Pt(50, 37) {
			t.Errorf("%s: %v", name, err)
			continue
		}
		for at, want := range quarters {
			if name == gray {
				want = color.GrayModel.Convert(want)
			}
			if got := p.At(at.X, at.Y); !alike(got, want) {
				t.Errorf("%s has %v at %v, want %v", name, got, at, want)
			}
		}
	}
	for i, name := range []string{"planes in CMYK", "JPEG in CMYK", "a sample of no stated use", "LZW with the low bit first"} {
		if _, err := d.Draw(t.Context(), len(printable)+i+1, look); !errors.Is(err, failure.Unknown) {
			t.Errorf("%s: %v, want it to be unsupported", name, err)
		}
	}

	// The JPEG on page 2 claims to be far larger than its page.
	const frame = "\xff\xc0\x00\x11\x08"
	lying := bytes.Replace(file, []byte(frame+"\x00\x25\x00\x32"), []byte(frame+"\xff\x00\xff\x00"), 1)
	if _, err := open(r, lying).Draw(t.Context(), 2, look); !errors.Is(err, failure.Damaged) {
		t.Errorf("a JPEG of another size: %v", err)
	}
}

func alike(a, b color.Color) bool {
	x, y := color.RGBAModel.Convert(a).(color.RGBA), color.RGBAModel.Convert(b).(color.RGBA)
	near := func(m, n uint8) bool { return max(m, n)-min(m, n) < 12 }
	return near(x.R, y.R) && near(x.G, y.G) && near(x.B, y.B)
}
