package encode_test

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"testing"

	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/render/encode"
)

func testName(format string, color bool) string {
	if color {
		return document.Ext(format) + "/color"
	}
	return document.Ext(format)
}

func a4(format string, dpi int, color bool) encode.Setup {
	return encode.Setup{Format: format, DPI: dpi, Color: color, Width: 21000, Height: 29700, Media: "iso_a4_210x297mm", Pages: 2}
}

// chart returns a picture of a whole sheet. From top to bottom: a white page with marks in its corners, all shades, thick and
// thin lines, noise.
func chart(s encode.Setup, seed int) image.Image {
	bounds := image.Rect(0, 0, (s.Width*s.DPI+1270)/2540, (s.Height*s.DPI+1270)/2540)
	right, bottom := bounds.Max.X-1, bounds.Max.Y-1
	at := func(x, y int) color.RGBA {
		switch stripe := y * 8 / bounds.Dy(); {
		case x < 9 && y < 9, right-x < 5 && y < 5, x < 3 && bottom-y < 3, right-x < 2 && bottom-y < 2:
			return color.RGBA{0, 0, 0, 255}
		case stripe == 1:
			return color.RGBA{uint8(x / 2), uint8(x / 5), uint8(y), 255}
		case stripe == 2 && x/4%3 == 0, stripe == 3 && y/5%2 == 0 && x > 100:
			return color.RGBA{0, 0, uint8(40 * seed), 255}
		case stripe == 4:
			return color.RGBA{uint8(x * x * 7 >> 4), uint8(x*y + seed), uint8(x ^ y*5), 255}
		}
		return color.RGBA{255, 255, 255, 255}
	}
	gray, rgba := image.NewGray(bounds), image.NewRGBA(bounds)
	for y := range bounds.Dy() {
		for x := range bounds.Dx() {
			c := at(x, y)
			rgba.SetRGBA(x, y, c)
			gray.SetGray(x, y, color.Gray{c.G})
		}
	}
	if s.Color {
		return rgba
	}
	return gray
}

// write returns a document. Every second page is on the back of a sheet if it is printed on both sides.
func write(t testing.TB, s encode.Setup, pages ...image.Image) []byte {
	t.Helper()
	e, err := encode.New(s)
	if err != nil {
		t.Fatal(err)
	}
	b := bytes.NewBuffer(e.Header())
	for i, p := range pages {
		if err := e.Page(b, p, i%2 == 1 && s.Sides != "" && s.Sides != "one-sided"); err != nil {
			t.Fatal(err)
		}
	}
	b.Write(e.Footer())
	return b.Bytes()
}

// everything returns setups in all formats, gray and in color.
func everything(dpi int) (setups []encode.Setup) {
	for _, f := range encode.Formats() {
		setups = append(setups, a4(f, dpi, false))
		if encode.Color(f) {
			setups = append(setups, a4(f, dpi, true))
		}
	}
	return setups
}

// The spooler recognizes what is written here, and finds its pages.
func TestDocument(t *testing.T) {
	for _, s := range everything(75) {
		t.Run(testName(s.Format, s.Color), func(t *testing.T) {
			p := chart(s, 0)
			got := document.Describe(write(t, s, p, p, p), "")
			want := document.Info{Format: s.Format, Pages: 3, Units: 3}
			switch s.Format {
			case document.PCL:
				want.Units = 1
			case document.PCLXL:
				want.Pages, want.Units = 0, 1
			case document.EPL, document.TSPL, document.ESCPOS, language.Star, language.StarPRNT, language.QL:
				t.Skip("the spooler does not know its pages")
			}
			if got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}
		})
	}
}

// A page is written in blocks, and the first error ends the page.
func TestWriteError(t *testing.T) {
	for _, s := range everything(75) {
		e, err := encode.New(s)
		if err != nil {
			t.Fatal(err)
		}
		w := &full{free: 100}
		if err := e.Page(w, chart(s, 0), false); !errors.Is(err, errFull) || w.largest > 64<<10 {
			t.Errorf("%s: %v, with %d bytes at once", s.Format, err, w.largest)
		}
	}
}

var errFull = errors.New("full")

// full takes some bytes.
type full struct{ free, largest int }

func (f *full) Write(p []byte) (int, error) {
	f.largest = max(f.largest, len(p))
	n := min(f.free, len(p))
	if f.free -= n; n < len(p) {
		return n, errFull
	}
	return n, nil
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		change func(*encode.Setup)
		format string
	}{
		{func(s *encode.Setup) { s.Format = "image/tiff" }, document.PCL},
		{func(s *encode.Setup) { s.DPI = 0 }, document.PWG},
		{func(s *encode.Setup) { s.DPI = 203 }, document.PCL},
		{func(s *encode.Setup) { s.Color = true }, document.PCL},
		{func(s *encode.Setup) { s.Width = 12345 }, document.PCL},
		{func(s *encode.Setup) { s.Cut = true }, document.PCL},
		{func(s *encode.Setup) { s.Source = "tray-9" }, document.PCL},
		{func(s *encode.Setup) { s.Source = "tray-9" }, document.PCLXL},
		{func(s *encode.Setup) { s.Source = "tray-9" }, document.PostScript},
		{func(s *encode.Setup) { s.Type = "disc" }, document.PCLXL},
	} {
		s := a4(c.format, 300, false)
		if _, err := encode.New(s); err != nil {
			t.Errorf("%+v: %v", s, err)
		}
		c.change(&s)
		if _, err := encode.New(s); err == nil {
			t.Errorf("%+v is accepted", s)
		}
	}
	e, err := encode.New(a4(document.PWG, 300, false))
	if err != nil {
		t.Fatal(err)
	}
	sheet := image.Rect(0, 0, 2480, 3508)
	for _, p := range []image.Image{image.NewRGBA(sheet), image.NewNRGBA(sheet), image.NewGray(image.Rect(0, 0, 2480, 3000))} {
		if err := e.Page(new(bytes.Buffer), p, false); err == nil {
			t.Errorf("%T is accepted", p)
		}
	}
}
