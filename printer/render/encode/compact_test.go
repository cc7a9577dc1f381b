package encode_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"printq/integration/outside"
	"printq/integration/paper"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// pixels has the bytes of a picture: 1 for each pixel, or 4.
type pixels struct {
	pix          []byte
	stride, size int
	image.Rectangle
}

func pixelsOf(i image.Image) pixels {
	if gray, is := i.(*image.Gray); is {
		return pixels{gray.Pix, gray.Stride, 1, gray.Rect}
	}
	rgba := i.(*image.RGBA)
	return pixels{rgba.Pix, rgba.Stride, 4, rgba.Rect}
}

// at returns one color of a pixel. There is paper all around the picture.
func (p pixels) at(x, y, color int) int {
	if !image.Pt(x, y).In(p.Rectangle) {
		return 0xff
	}
	return int(p.pix[y*p.stride+x*p.size+color%p.size])
}

// unlike returns the first place where a print differs from its picture by more than a tolerance. A gray print is compared with green.
func unlike(picture, printed image.Image, tolerance int) error {
	want, got := pixelsOf(picture), pixelsOf(printed)
	colors := []int{1}
	if got.size > 1 {
		colors = []int{0, 1, 2}
	}
	for y := range want.Dy() - 1 { // GhostPCL rounds the height of a sheet down
		if n := want.Dx() * want.size; got.size == want.size && y < got.Dy() && got.Dx() >= want.Dx() &&
			bytes.Equal(want.pix[y*want.stride:][:n], got.pix[y*got.stride:][:n]) {
			continue
		}
		for x := range want.Dx() {
			for _, c := range colors {
				if a, b := want.at(x, y, c), got.at(x, y, c); max(a-b, b-a) > tolerance {
					return fmt.Errorf("at %d, %d: got %#x, want %#x", x, y, b, a)
				}
			}
		}
	}
	return nil
}

// setupFor returns a sheet of the size of a picture.
func setupFor(format string, dpi int, picture image.Image) encode.Setup {
	_, color := picture.(*image.RGBA)
	size := picture.Bounds().Size().Mul(2540).Div(dpi)
	return encode.Setup{Format: format, DPI: dpi, Color: color, Width: size.X, Height: size.Y}
}

// printed returns what becomes of a picture in a language, and the bytes that it takes.
func printed(t *testing.T, s encode.Setup, picture image.Image) (image.Image, int) {
	t.Helper()
	data := write(t, s, picture)
	return decoded(t, s, data, data, 1), len(data)
}

// decoded returns page n of a document, as Ghostscript or GhostPCL prints it. Without GhostPCL, and for PCL 5, package paper reads
// data, which has only that page.
func decoded(t *testing.T, s encode.Setup, data, all []byte, n int) image.Image {
	t.Helper()
	size := image.Pt(s.Width, s.Height).Mul(s.DPI).Add(image.Pt(1270, 1270)).Div(2540)
	program, device := "gs", "pgmraw"
	if s.Format != document.PostScript {
		program = "gpcl6"
		if _, err := exec.LookPath(program); err != nil || s.Format == document.PCL {
			got, err := paper.Picture(data)
			if err != nil {
				t.Fatal(err)
			}
			return got
		}
	}
	if s.Color {
		device = "ppmraw"
	}
	file := saved(t, all)
	args := []string{"-q", "-dNOPAUSE", fmt.Sprint("-r", s.DPI), "-sDEVICE=" + device, "-o", file + "%d", file}
	if program == "gs" {
		args = append([]string{fmt.Sprintf("-g%dx%d", size.X, size.Y), "-dFIXEDMEDIA"}, args...)
	}
	run(t, program, args...)
	page, err := os.ReadFile(fmt.Sprint(file, n))
	if err != nil {
		t.Fatal(err)
	}
	header, dots, _ := bytes.Cut(page, []byte("\n255\n"))
	if _, err := fmt.Sscan(string(header[bytes.LastIndexByte(header, '\n')+1:]), &size.X, &size.Y); err != nil {
		t.Fatalf("%s wrote %.200q", program, header)
	}
	return imageOf(dots, image.Rectangle{Max: size})
}

// A picture loses nothing, but it is sent without its margins, and with no more bits than its shades need.
func TestCompact(t *testing.T) {
	testsize.SkipQuick(t, "it compares many pixels")
	for name, c := range map[string]struct {
		ink  color.Color
		bits int
	}{"blank": {color.White, 0}, "black": {color.Black, 1}, "gray": {color.Gray{0xfe}, 8}, "color": {color.RGBA{0xff, 0x80, 0xff, 0xff}, 8}} {
		t.Run(name, func(t *testing.T) {
			forLanguages(t, func(t *testing.T, s encode.Setup) {
				var picture draw.Image = image.NewGray(card)
				if s.Color {
					picture = image.NewRGBA(card)
				}
				draw.Draw(picture, card, image.White, image.Point{}, draw.Src)
				const side = 123
				random := rand.New(rand.NewPCG(1, 2))
				for range side * side {
					picture.Set(card.Dx()-1-random.IntN(side), 77+random.IntN(side), c.ink)
				}
				got, size := printed(t, s, picture)
				if err := unlike(picture, got, 0); err != nil {
					t.Error(err)
				}
				if limit := 1000 + side*side*c.bits/4; size > limit {
					t.Errorf("it takes %d bytes, want at most %d", size, limit)
				}
			})
		})
	}
}

// PCL 5 has the dots of the preview, with delta rows and without.
func TestDeltaRows(t *testing.T) {
	s := a4(document.PCL, 300, false)
	picture := chart(s, 1).(*image.Gray)
	picture.Pix[picture.PixOffset(2400, 3000)], picture.Pix[picture.PixOffset(2390, 3001)] = 0, 0 // far from the left
	var sizes []int
	for _, s.Plain = range []bool{false, true} {
		got, size := printed(t, s, picture)
		if err := unlikeProof(t, s, picture, got); err != nil {
			t.Errorf("plain: %t: %v", s.Plain, err)
		}
		sizes = append(sizes, size)
	}
	if sizes[0] >= sizes[1] {
		t.Errorf("it takes %d bytes, and %d without delta rows", sizes[0], sizes[1])
	}
}

// prove changes a picture into its preview.
func prove(t *testing.T, s encode.Setup, picture image.Image) {
	e, err := encode.New(s)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Proof(picture); err != nil {
		t.Fatal(err)
	}
}

func unlikeProof(t *testing.T, s encode.Setup, picture *image.Gray, printed image.Image) error {
	proof := &image.Gray{Pix: bytes.Clone(picture.Pix), Stride: picture.Stride, Rect: picture.Rect}
	prove(t, s, proof)
	got, left := pixelsOf(printed), 71*s.DPI/300 // where the logical page of A4 begins
	for y := range proof.Rect.Dy() {
		for x, want := range proof.Pix[y*proof.Stride:][left:proof.Rect.Dx()] {
			if got.at(x, y, 0) != int(want) {
				return fmt.Errorf("the dot at %d, %d is not %#x", left+x, y, want)
			}
		}
	}
	return nil
}

// TestCorpusCompact prints first pages on A4 in each language, in turns at 600 and 300 dpi, in gray and in color. Without
// PRINTQ_LONG=1 it takes a sample.
func TestCorpusCompact(t *testing.T) {
	testsize.NeedFull(t, "it compares many pixels")
	files, _ := filepath.Glob(filepath.Join(outside.Path(t, "pdfs"), "*.pdf"))
	r := rendertest.New(t, render.Options{Children: 1})
	compared := 0
	for i, file := range files {
		if !testsize.Long() && i%350 != 1 {
			continue
		}
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s := a4(document.PostScript, 600>>(i%2), i%4 == 1 || i%8 == 2)
			sheet := render.Sheet{Setup: s, Pages: []int{1}, PerSide: 1, Margin: 423}
			sheet.Plain = true // the preview is then the picture as it was rendered
			picture, _, err := r.Document(bytes.NewReader(data), int64(len(data))).Preview(t.Context(), sheet, 0, 0)
			if err != nil {
				t.Skip(err)
			}
			compared++
			for _, s.Format = range []string{document.PostScript, document.PCLXL} {
				got, _ := printed(t, s, picture)
				if err := unlike(picture, got, 1); err != nil { // Ghostscript rounds some grays down in RGB
					t.Errorf("%s: %v", s.Format, err)
				}
			}
			if s.Format = document.PCL; !s.Color {
				got, _ := printed(t, s, picture)
				if err := unlikeProof(t, s, picture.(*image.Gray), got); err != nil {
					t.Errorf("%s: %v", s.Format, err)
				}
			}
		})
	}
	if t.Log(compared, "pages"); compared == 0 {
		t.Error("nothing was compared")
	}
}
