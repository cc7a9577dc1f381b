package render_test

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"os"
	"strings"
	"testing"

	"golang.org/x/image/draw"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/internal/display"
	"printq/printer/render/rendertest"
)

// quarters paints four colors, so that each way to flip and turn the picture looks different.
func quarters(m draw.Image) draw.Image {
	half := m.Bounds().Max.Div(2)
	for i, c := range []color.NRGBA{{220, 0, 0, 255}, {0, 250, 0, 255}, {0, 0, 90, 255}, {250, 250, 0, 200}} {
		draw.Draw(m, image.Rectangle{Max: half}.Add(image.Pt(i%2*half.X, i/2*half.Y)), image.NewUniform(c), image.Point{}, draw.Src)
	}
	return m
}

// quartersJPEG returns a JPEG of 48 by 80 pixels. All its quantizers are 1, which tells it from one that was encoded again.
func quartersJPEG(gray bool) string {
	var m draw.Image = image.NewRGBA(image.Rect(0, 0, 48, 80))
	if gray {
		m = image.NewGray(m.Bounds())
	}
	var b strings.Builder
	_ = jpeg.Encode(&b, quarters(m), &jpeg.Options{Quality: 100})
	return b.String()
}

// paintImage paints an image as a printer does.
func paintImage(t *testing.T, sheet draw.Image, m display.Image) {
	if m.JPEG {
		decoded, err := jpeg.Decode(bytes.NewReader(m.Data))
		if err != nil {
			t.Fatal(err)
		}
		rgba := image.NewRGBA(decoded.Bounds())
		draw.Draw(rgba, rgba.Rect, decoded, image.Point{}, draw.Src)
		m = *display.Image{Box: m.Box, Size: m.Size, Depth: 4, Data: rgba.Pix}.Turned(m.Turns)
	}
	rgba, next := image.NewRGBA(image.Rectangle{Max: m.Size}), min(1, m.Depth-1)
	for i := range m.Size.X * m.Size.Y {
		p := m.Data[i*m.Depth:]
		copy(rgba.Pix[4*i:], []byte{p[0], p[next], p[2*next], 0xff})
	}
	draw.NearestNeighbor.Scale(sheet, m.Box, rgba, rgba.Rect, draw.Src, nil)
}

// listFile checks that the list of a document looks like its rendered page. It returns the bytes of its images, and whether one of
// them is that of quartersJPEG.
func listFile(t *testing.T, s *render.Stamper, file string, setup encode.Setup) (size int, passed bool) {
	t.Helper()
	items, want, err := s.ListFile([]byte(file), setup)
	if err != nil || len(items) == 0 {
		t.Fatalf("%d items, %v", len(items), err)
	}
	got := image.NewRGBA(want.Bounds())
	draw.Draw(got, got.Rect, image.White, image.Point{}, draw.Src)
	for _, it := range items {
		sheet := got.SubImage(cmp.Or(it.Clip.Box, got.Rect)).(*image.RGBA)
		box, _ := it.Path.Box()
		draw.Draw(sheet, box, image.NewUniform(color.RGBA{it.Color[0], it.Color[1], it.Color[2], 0xff}), image.Point{}, draw.Src)
		for _, l := range it.Letters {
			for i, width := 0, (l.Box.Dx()+7)&^7; i < 8*len(l.Bits); i++ {
				if l.Bits[i/8]<<(i%8) >= 0x80 {
					sheet.Set(l.At.X+l.Box.Min.X+i%width, l.At.Y+l.Box.Min.Y+i/width, color.Black)
				}
			}
		}
		if m := it.Image; m != nil {
			if m.JPEG && !setup.JPEG || m.Depth > 1 && !setup.Color {
				t.Errorf("JPEG %t with depth %d", m.JPEG, m.Depth)
			}
			size, passed = size+len(m.Data), passed || m.JPEG && bytes.Contains(m.Data, bytes.Repeat([]byte{1}, 64))
			paintImage(t, sheet, *m)
		}
	}
	compareFlat(t, got, want)
	return size, passed
}

// compareFlat compares two pictures away from their edges, which only rendering smooths.
func compareFlat(t *testing.T, got, want image.Image) {
	t.Helper()
	inked, wrong := 0, 0
	for y := 2; y < want.Bounds().Dy()-2; y += 3 {
		for x := 2; x < want.Bounds().Dx()-2; x += 3 {
			if w := want.At(x, y); w == want.At(x-1, y-1) && w == want.At(x+1, y+1) {
				a, b := color.RGBAModel.Convert(w).(color.RGBA), got.At(x, y).(color.RGBA)
				if a.R&a.G&a.B != 0xff {
					inked++
				}
				if max(max(a.R, b.R)-min(a.R, b.R), max(a.G, b.G)-min(a.G, b.G), max(a.B, b.B)-min(a.B, b.B)) > 24 {
					wrong++
				}
			}
		}
	}
	if inked == 0 || wrong > inked/16 {
		t.Errorf("%d samples differ, and %d have ink", wrong, inked)
	}
}

func TestListedImages(t *testing.T) {
	testsize.SkipQuick(t, "it compares many pixels")
	t.Parallel()
	const rgb, gray, dct = "/ColorSpace /DeviceRGB ", "/ColorSpace /DeviceGray ", "/BitsPerComponent 8 /Filter /DCTDecode "
	const spot = "/ColorSpace [/Separation /S /DeviceRGB << /FunctionType 2 /Domain [0 1] /N 1 /C0 [1 1 1] /C1 [1 0 0] >>]"
	const hole, decoded, passed = 0, 1, 2
	s, photo, scan := newStamper(t), quartersJPEG(false), quartersJPEG(true)
	bits := strings.Repeat("\x00\x00\x00\xff\xff\xff", 40) + strings.Repeat("\xff", 240)
	stream := func(entries, data string) string {
		return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
	}
	for name, c := range map[string]struct {
		matrix, entries, data string
		want                  int
	}{
		"color":                     {"", rgb + dct, photo, passed},
		"gray":                      {"", gray + dct, scan, passed},
		"turned left":               {"0 20 -20 0 22 2", rgb + dct, photo, passed},
		"turned right":              {"0 -20 20 0 2 22", rgb + dct, photo, passed},
		"upside down":               {"-20 0 0 -20 22 22", rgb + dct, photo, passed},
		"flipped":                   {"20 0 0 -20 2 22", rgb + dct, photo, decoded},
		"mirrored":                  {"-20 0 0 20 22 2", rgb + dct, photo, decoded},
		"transposed":                {"0 20 20 0 2 2", rgb + dct, photo, decoded},
		"transposed and cut":        {"0 -30 -40 0 28 32", rgb + dct, photo, decoded},
		"skewed":                    {"16 4 0 16 2 2", rgb + dct, photo, hole},
		"defaults":                  {"", rgb + dct + "/Decode [0 1 0.0 1.0 0 1] /ImageMask false /DecodeParms << /Quality 9 >>", photo, passed},
		"two filters":               {"", rgb + "/BitsPerComponent 8 /Filter [/ASCIIHexDecode /DCTDecode]", fmt.Sprintf("%x>", photo), passed},
		"inverted":                  {"", gray + dct + "/D#65code [1 0]", scan, decoded},
		"indirect Decode":           {"", gray + dct + "/Decode 8 0 R", scan, decoded},
		"no transform":              {"", rgb + dct + "/DecodeParms << /ColorTransform 0 >>", photo, decoded},
		"spot color":                {"", dct + spot, scan, decoded},
		"stencil on paper":          {"", "/ImageMask true", bits, decoded},
		"inverted stencil on paper": {"", "/ImageMask true /Decode [1 0]", bits, decoded},
		"red stencil on paper":      {"1 0 0 rg 20 0 0 20 2 2", "/ImageMask true", bits, hole},
		"cut short":                 {"", gray + dct, scan[:len(scan)-20], decoded},
		"bits":                      {"", gray + "/BitsPerComponent 1", bits, decoded},
		"inverted bits":             {"", gray + "/BitsPerComponent 1 /Decode [1 0]", bits, decoded},
		"palette":                   {"", "/ColorSpace [/Indexed /DeviceRGB 1 <ff0000 0000ff>] /BitsPerComponent 1", bits, decoded},
		"stencil":                   {"", gray + "/ImageMask true", bits, hole},
		"color key":                 {"", gray + "/BitsPerComponent 1 /Mask [1 1]", bits, hole},
		"soft mask":                 {"", rgb + dct + "/SMask 6 0 R", photo, hole},
		"hidden layer":              {"", rgb + dct + "/OC 7 0 R", photo, hole},
	} {
		const head = "/Subtype /Image /Width 48 /Height 80 "
		below := "0.4 g 0 0 24 24 re f 0 g /Overprint gs "
		if strings.HasSuffix(name, "on paper") {
			below = ""
		}
		file := rendertest.Assemble("/Root 1 0 R",
			"<< /Type /Catalog /Pages 2 0 R /OCProperties << /OCGs [7 0 R] /D << /OFF [7 0 R] >> >> >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
			"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 24 24] /Contents 4 0 R /Resources << /XObject << /I 5 0 R >> /ExtGState << /Overprint << /op true >> >> >> >>",
			stream("", below+cmp.Or(c.matrix, "20 0 0 20 2 2")+" cm /I Do"),
			stream(head+c.entries, c.data), stream(head+gray+"/BitsPerComponent 1", bits), "<< /Type /OCG /Name (L) >>", "[1 0]")
		for i := range 4 {
			setup := encode.Setup{DPI: 600, Color: i&1 != 0, JPEG: i&2 != 0}
			t.Run(fmt.Sprintf("%s, color %t, JPEG %t", name, setup.Color, setup.JPEG), func(t *testing.T) {
				size, same := listFile(t, s, string(file), setup)
				if same != (c.want == passed && setup.JPEG) || c.want != hole && size > 48*80*(1+i&1*2) {
					t.Errorf("passed %t, %d bytes", same, size)
				}
			})
		}
	}
}

func TestListedFiles(t *testing.T) {
	testsize.SkipQuick(t, "it compares many pixels")
	t.Parallel()
	read := func(name string) string {
		data, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	var translucent, pwg strings.Builder
	encoder, err := encode.New(encode.Setup{Format: document.PWG, DPI: 150, Width: 1016, Height: 1016})
	if err != nil {
		t.Fatal(err)
	}
	pwg.Write(encoder.Header())
	square := image.Rect(0, 0, 60, 60)
	if err := cmp.Or(png.Encode(&translucent, quarters(image.NewNRGBA(square))), encoder.Page(&pwg, quarters(image.NewGray(square)), false)); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"PNG": translucent.String(), "PWG": pwg.String(), "fax": read("fax.tif"), "text": "-1250.50 B\bB _\bu 漢 ┼█\n"}
	for held := byte(1); held <= 8; held++ {
		exif := "\xff\xd8\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00" + string(held) + "\x00\x00\x00\x00\x00\x00"
		files[fmt.Sprint("JPEG ", held)], files[fmt.Sprint("progressive ", held)] = exif+quartersJPEG(false)[2:], exif+read("progressive.jpg")[2:]
	}
	s := newStamper(t)
	for name, file := range files {
		t.Run(name, func(t *testing.T) {
			listFile(t, s, file, encode.Setup{DPI: 300})
			listFile(t, s, file, encode.Setup{DPI: 600})
			size, passed := listFile(t, s, file, encode.Setup{DPI: 600, Color: true, JPEG: true})
			if passed != strings.Contains("JPEG 1, JPEG 3, JPEG 6, JPEG 8", name) || name == "text" && size > 0 {
				t.Errorf("passed %t, %d bytes", passed, size)
			}
		})
	}
}

// A page with more glyphs than a printer may keep is still listed as letters.
func TestListedTextWithManyGlyphs(t *testing.T) {
	t.Parallel()
	var letters []rune
	for r := range rune(80) {
		letters = append(letters, '一'+r)
	}
	items, _, err := newStamper(t).ListFile([]byte(string(letters)), encode.Setup{DPI: 1200})
	if err != nil || kindsOf(items) != "text" {
		t.Errorf("listed as %q, %v; want only text", kindsOf(items), err)
	}
}
