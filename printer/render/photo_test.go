package render_test

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"io"
	"os"
	"slices"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

func TestPhoto(t *testing.T) {
	t.Parallel()
	photo := image.NewNRGBA(image.Rect(0, 0, 200, 100))
	for y := range 100 {
		for x := range 100 {
			photo.Set(x, y, color.NRGBA{0, 0, 255, 255}) // the right half is transparent
		}
	}
	var b bytes.Buffer
	if err := png.Encode(&b, photo); err != nil {
		t.Fatal(err)
	}
	d := open(rendertest.Borrow(t), b.Bytes())
	if s, err := d.Size(t.Context(), 1); s != (render.Size{Width: 48, Height: 24}) || err != nil {
		t.Errorf("size %v, %v", s, err)
	}
	for _, l := range []render.Look{{DPI: 150}, {Fit: image.Pt(100, 0)}, {Fit: image.Pt(0, 50)}, {Fit: image.Pt(900, 50)}, {Fit: image.Pt(100, 900)}} {
		p, err := d.Draw(t.Context(), 1, l)
		if err != nil {
			t.Errorf("%+v: %v", l, err)
			continue
		}
		if p.Bounds().Size() != image.Pt(100, 50) || p.At(1, 1) != (color.RGBA{0, 0, 255, 255}) || p.At(98, 1) != (color.RGBA{255, 255, 255, 255}) {
			t.Errorf("%+v: %v, %v, %v", l, p.Bounds(), p.At(1, 1), p.At(98, 1))
		}
	}
}

// Cameras store a picture as they were held, and say how that was.
func TestPhotoUpright(t *testing.T) {
	t.Parallel()
	stored := image.NewGray(image.Rect(0, 0, 160, 80))
	draw.Draw(stored, stored.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(stored, image.Rect(0, 0, 80, 40), image.Black, image.Point{}, draw.Src)
	var b bytes.Buffer
	if err := jpeg.Encode(&b, stored, nil); err != nil {
		t.Fatal(err)
	}
	progressive, err := os.ReadFile("testdata/progressive.jpg") // the same picture
	if err != nil {
		t.Fatal(err)
	}
	r := rendertest.Borrow(t)
	for name, photo := range map[string][]byte{"baseline": b.Bytes(), "progressive": progressive} {
		t.Run(name, func(t *testing.T) { testUpright(t, r, photo) })
	}
}

func testUpright(t *testing.T, r *render.Renderer, photo []byte) {
	// The corner that is black when the picture is upright.
	for orientation, corner := range map[byte]image.Point{
		0: {0, 0}, 1: {0, 0}, 2: {1, 0}, 3: {1, 1}, 4: {0, 1}, 5: {0, 0}, 6: {1, 0}, 7: {1, 1}, 8: {0, 1}, 99: {0, 0},
	} {
		exif := "\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00" + string(orientation) + "\x00\x00\x00\x00\x00\x00"
		d := open(r, slices.Insert(bytes.Clone(photo), 2, []byte(exif)...))
		size := image.Pt(160, 80)
		if 5 <= orientation && orientation <= 8 {
			size = image.Pt(80, 160)
		}
		p, err := d.Draw(t.Context(), 1, render.Look{DPI: 300, Gray: true})
		if err != nil || p.Bounds().Size() != size {
			t.Errorf("orientation %d: %v, %v", orientation, p, err)
			continue
		}
		for _, at := range []image.Point{{0, 0}, {1, 0}, {0, 1}, {1, 1}} {
			y := p.At(size.X/4+at.X*size.X/2, size.Y/4+at.Y*size.Y/2).(color.Gray).Y
			if black := y < 50; black != (at == corner) {
				t.Errorf("orientation %d: the gray at %v is %d", orientation, at, y)
			}
		}
	}
}

// TestLargePhoto draws photos whose left half is black on a whole sheet at 600 dpi.
func TestLargePhoto(t *testing.T) {
	testsize.NeedFull(t, "with the race detector, the child needs more memory than it may have")
	t.Parallel()
	asJPEG := func(w io.Writer, p image.Image) error { return jpeg.Encode(w, p, nil) }
	for _, c := range []struct {
		name          string
		width, height int
		encode        func(io.Writer, image.Image) error
	}{
		{"a phone's photo of 200 megapixels", 16320, 12240, asJPEG},
		{"a picture of 12 megapixels", 4000, 3000, png.Encode},
	} {
		line := append(make([]byte, c.width/2), bytes.Repeat([]byte{0xff}, c.width/2)...)
		var b bytes.Buffer
		if err := c.encode(&b, &image.Gray{Pix: line, Stride: 0, Rect: image.Rect(0, 0, c.width, c.height)}); err != nil {
			t.Fatal(err)
		}
		r := rendertest.New(t, render.Options{})
		p, err := open(r, b.Bytes()).Draw(t.Context(), 1, render.Look{Fit: image.Pt(6600, 4950), Gray: true})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		checkMemory(t, r, c.name)
		for _, at := range []image.Point{{0, 0}, {3290, 64}, {0, 4949}, {3310, 0}, {6599, 64}, {6599, 4949}} {
			if black := p.At(at.X, at.Y) == (color.Gray{}); black != (at.X < 3300) {
				t.Errorf("%s: %v is %v", c.name, at, p.At(at.X, at.Y))
			}
		}
	}
}

func TestDamagedPhoto(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, 100, 100)), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := open(rendertest.Borrow(t), b.Bytes()[:b.Len()-10]).Pages(t.Context()); !errors.Is(err, failure.Damaged) {
		t.Error(err)
	}
}
