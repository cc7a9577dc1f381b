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
	"strings"
	"testing"

	"printq/integration/outside"
	"printq/integration/paper"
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

// near reports whether green is as asked for in a pixel within some distance.
func (p pixels) near(x, y, distance int, is func(int) bool) bool {
	for dy := -distance; dy <= distance; dy++ {
		for dx := -distance; dx <= distance; dx++ {
			if is(p.at(x+dx, y+dy, 1)) {
				return true
			}
		}
	}
	return false
}

// unlike returns the first place where a print differs from its picture by more than this: an edge may lose its gray, if black
// and white remain next to it, and shades may be averaged a little.
func unlike(picture, printed image.Image) error {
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
				a, b := want.at(x, y, c), got.at(x, y, c)
				change, distance := max(a-b, b-a), 1
				if change < 0x40 {
					distance = 2
				}
				switch {
				case change <= 12:
				case b == 0xff && a >= 0x80 && got.near(x, y, distance, func(v int) bool { return v < 0x80 }):
				case b <= min(a, 0x60) && 0xff*(a-b) < 0x80*(0xff-b) && got.near(x, y, distance, func(v int) bool { return v >= 0x80 }):
				case 0 < b && b < 0xff && change <= 72:
				default:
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

// printed returns what becomes of a picture in a language, and the bytes that it takes. PCL XL is read by GhostPCL if that is there.
// Ghostscript and GhostPCL get other pages before it.
func printed(t *testing.T, s encode.Setup, picture image.Image, before ...image.Image) (image.Image, int) {
	t.Helper()
	data, size := write(t, s, picture), picture.Bounds().Size()
	program, device := "gs", "pgmraw"
	if s.Format != document.PostScript {
		program = "gpcl6"
		if _, err := exec.LookPath(program); err != nil || s.Format == document.PCL {
			got, err := paper.Picture(data)
			if err != nil {
				t.Fatal(err)
			}
			return got, len(data)
		}
	}
	if s.Color {
		device = "ppmraw"
	}
	file := filepath.Join(t.TempDir(), "document")
	if err := os.WriteFile(file, write(t, s, append(before, picture)...), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"-q", "-dNOPAUSE", fmt.Sprint("-r", s.DPI), "-sDEVICE=" + device, "-o", file + "%d", file}
	if program == "gs" {
		args = append([]string{fmt.Sprintf("-g%dx%d", size.X, size.Y), "-dFIXEDMEDIA"}, args...)
	}
	run(t, program, args...)
	page, err := os.ReadFile(fmt.Sprint(file, 1+len(before)))
	if err != nil {
		t.Fatal(err)
	}
	header, dots, _ := bytes.Cut(page, []byte("\n255\n"))
	if _, err := fmt.Sscan(string(header[bytes.LastIndexByte(header, '\n')+1:]), &size.X, &size.Y); err != nil {
		t.Fatalf("%s wrote %.200q", program, header)
	}
	return imageOf(dots, image.Rectangle{Max: size}), len(data)
}

// drawn returns a page of 200 by 100 points. F is Times.
func drawn(t *testing.T, r *render.Renderer, content string, look render.Look) image.Image {
	t.Helper()
	pdf := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 200 100] /Contents 4 0 R /Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Times-Roman >> >> >> >>",
		fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content))
	p, err := r.Document(bytes.NewReader(pdf), int64(len(pdf))).Draw(t.Context(), 1, look)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func lines(size int) string {
	return fmt.Sprintf("BT /F %d Tf 5 85 Td 13 TL %s ET", size, strings.Repeat("(The quick brown fox jumps over 1,234 dogs.) Tj T* ", 7))
}

// Pages take fewer bytes than as plain images, and show the same. The preview has the same dots.
func TestCompact(t *testing.T) {
	if testing.Short() {
		t.Skip("it compares many pixels")
	}
	r := rendertest.New(t, render.Options{Children: 1})
	const ramp = "q 200 0 0 100 0 0 cm BI /W 3 /H 2 /BPC 8 /CS /RGB /I true /F /AHx ID 000000 808080 ff0000 000000 2040f0 ffffff>\nEI Q"
	for _, c := range []struct {
		name, content string
		color, exact  bool
		percent       int // of the plain image's bytes, at most
	}{
		{name: "blank", exact: true, percent: 30},
		{name: "text", content: lines(11), percent: 40},
		{name: "text in color", content: lines(11) + " 0 0 1 rg BT /F 9 Tf 170 2 Td (link) Tj ET", color: true, percent: 30},
		{name: "light gray text", content: ".85 g " + lines(6), exact: true, percent: 130},
		{name: "gray text", content: ".4 g " + lines(6), percent: 130},
		{name: "nearly black text", content: ".14 g " + lines(11), percent: 40},
		{name: "the black of CMYK, with a black line", content: "5 1 90 1 re f 0 0 0 1 k " + lines(11), percent: 50},
		{name: "dark gray text and a link", content: ".2 g " + lines(11) + " 0 0 1 rg BT /F 9 Tf 170 2 Td (link) Tj ET", color: true, percent: 30},
		{name: "white on black", content: "0 0 200 100 re f 1 g " + lines(4), percent: 130},
		{name: "hairlines", content: "0 0 200 .03 re 0 20 200 .03 re f .9 G 0 w 5 30 m 190 90 l S .6 G 100 0 m 100 100 l S", percent: 200},
		{name: "shaded box", content: ".9 g 0 45 200 50 re f 0 g " + lines(11), percent: 90},
		{name: "photo", content: ramp, color: true, percent: 50},
	} {
		look := render.Look{DPI: 600, Gray: !c.color}
		picture := drawn(t, r, c.content, look)
		for _, format := range []string{document.PostScript, document.PCLXL} {
			t.Run(c.name+"/"+document.Ext(format), func(t *testing.T) {
				s := setupFor(format, 600, picture)
				got, size := printed(t, s, picture)
				if err := unlike(picture, got); err != nil {
					t.Error(err)
				}
				if c.exact {
					sheet := image.NewGray(picture.Bounds())
					draw.Draw(sheet, sheet.Rect, image.White, image.Point{}, draw.Src)
					draw.Draw(sheet, sheet.Rect, got, image.Point{}, draw.Src)
					compareWithin(t, picture, sheet, 12)
				}
				if format == document.PostScript {
					proof := drawn(t, r, c.content, look)
					prove(t, s, proof)
					compareWithin(t, proof, got, 1) // Ghostscript rounds some shades down
				}
				s.Plain = true
				if plain := len(write(t, s, picture)); 100*size > c.percent*plain {
					t.Errorf("it takes %d bytes, and %d as a plain image", size, plain)
				}
			})
		}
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

// A page of many small gray marks does not become as many images.
func TestManyImages(t *testing.T) {
	s := a4(document.PostScript, 300, false)
	picture := image.NewGray(image.Rect(0, 0, 2480, 3508))
	draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
	for y := 9; y < 3500; y += 32 {
		for x := 9 + y&32; x < 2480; x += 64 {
			picture.Pix[picture.PixOffset(x, y)] = 0xa0
		}
	}
	if n := bytes.Count(write(t, s, picture), []byte("/ImageType")); n > 2000 {
		t.Errorf("the page has %d images", n)
	}
	got, _ := printed(t, s, picture)
	compare(t, picture, got)
}

// TestCorpusCompact prints first pages on A4 in each language, in turns at 600 and 300 dpi, in gray and in color. Without
// PRINTQ_LONG=1 it takes a sample.
func TestCorpusCompact(t *testing.T) {
	if testing.Short() {
		t.Skip("it compares many pixels")
	}
	files, _ := filepath.Glob(filepath.Join(outside.Path(t, "pdfs"), "*.pdf"))
	r := rendertest.New(t, render.Options{Children: 1})
	compared := 0
	for i, file := range files {
		if os.Getenv("PRINTQ_LONG") != "1" && i%350 != 1 {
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
				if err := unlike(picture, got); err != nil {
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

// Marks that recur are sent once, as the glyphs of fonts. Every dot stays where it is, also on the next page, which has other glyphs.
func TestLetters(t *testing.T) {
	const shapes = 300 // more than one font holds
	random := rand.New(rand.NewPCG(1, 2))
	page := func() *image.Gray {
		p := image.NewGray(image.Rect(0, 0, 2480, 3508))
		draw.Draw(p, p.Rect, image.White, image.Point{}, draw.Src)
		black := func(r image.Rectangle) { draw.Draw(p, r, image.Black, image.Point{}, draw.Src) }
		var strokes [shapes][3]image.Rectangle // of each shape: they may touch, or lie within each other's bounds
		for i := range 3 * shapes {
			at := image.Pt(random.IntN(8), random.IntN(8))
			strokes[i/3][i%3] = image.Rectangle{at, at.Add(image.Pt(2+random.IntN(12)*(i%2), 2+random.IntN(24)))}
		}
		for i := range 80 * 75 {
			for _, r := range strokes[random.IntN(shapes)] {
				black(r.Add(image.Pt(i%80*31, i/80*40)))
			}
		}
		black(image.Rect(33, 1000, 2480, 1003)) // too large for a letter, and so are those that it touches
		black(image.Rect(2470, 3480, 2480, 3500))
		draw.Draw(p, image.Rect(500, 510, 700, 610), image.NewUniform(color.Gray{0xc0}), image.Point{}, draw.Src)
		return p
	}
	first, second := page(), page()
	for format, font := range map[string]string{document.PostScript: "definefont", document.PCLXL: "\xf8\xa9\x4f"} {
		s := a4(format, 300, false)
		if n := bytes.Count(write(t, s, first), []byte(font)); n < 2 {
			t.Errorf("%s: the page has %d fonts", format, n)
		}
		got, _ := printed(t, s, second, first)
		if err := unlike(second, got); err != nil {
			t.Errorf("%s: %v", format, err)
		}
	}
}

// A printer may eject a page of PCL XL that was cut off. Only the bottom of the sheet may be missing then. A form with all its
// boxes and only some of its letters would look complete.
func TestPageThatIsCutOff(t *testing.T) {
	if testing.Short() {
		t.Skip("it compares many pixels")
	}
	const dpi, uncertain = 300, 300 * 3 / 4 // dots above the lowest mark
	random := rand.New(rand.NewPCG(3, 4))
	picture := image.NewGray(image.Rect(0, 0, 800, 1600))
	fill := func(r image.Rectangle, shade uint8) {
		draw.Draw(picture, r, image.NewUniform(color.Gray{shade}), image.Point{}, draw.Src)
	}
	fill(picture.Rect, 0xff)
	fill(image.Rect(20, 20, 780, 1580), 0) // a frame
	fill(image.Rect(24, 24, 776, 1576), 0xff)
	fill(image.Rect(650, 70, 730, 1500), 0xc0)
	for i := range 18 * 37 { // letters for two fonts
		fill(image.Rect(0, 0, 3+random.IntN(16), 10+random.IntN(16)).Add(image.Pt(40+i%18*30, 50+i/18*40)), 0)
	}
	data := write(t, setupFor(document.PCLXL, dpi, picture), picture)
	if n := bytes.Count(data, []byte("\xf8\xa9\x4f")); n != 2 {
		t.Fatalf("the page has %d fonts, want 2", n)
	}
	for length := 200; length < len(data); length += 211 {
		got, err := paper.Picture(data[:length])
		if err != nil {
			t.Fatal(err)
		}
		for y, got := 0, pixelsOf(got); y < got.Dy()-uncertain; y++ {
			for x := range picture.Rect.Dx() {
				if got.at(x, y, 0) != int(picture.GrayAt(x, y).Y) {
					t.Fatalf("%d of %d bytes reach down to line %d, but the dot at %d, %d is missing", length, len(data), got.Dy(), x, y)
				}
			}
		}
	}
}
