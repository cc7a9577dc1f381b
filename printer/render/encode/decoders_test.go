package encode_test

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
)

// A decoder is a program that others wrote. It returns the pages of the document in a file.
type decoder struct {
	format string
	color  bool
	dpi    int
	decode func(t *testing.T, file string) []image.Image
	plain  bool
}

// Ghostscript gets the size of the page in pixels, because its own A4 is narrower by half a pixel.
var decoders = []decoder{
	{document.PWG, false, 150, rasterToPDF, false},
	{document.PWG, true, 150, rasterToPDF, false},
	{document.URF, false, 150, rasterToPDF, false},
	{document.URF, true, 150, rasterToPDF, false},
	{document.PostScript, false, 150, ghostscript("gs", 150, "pnggray", "-g1240x1754", "-dFIXEDMEDIA"), false},
	{document.PostScript, false, 150, ghostscript("gs", 150, "pnggray", "-g1240x1754", "-dFIXEDMEDIA"), true},
	{document.PostScript, true, 150, ghostscript("gs", 150, "png16m", "-g1240x1754", "-dFIXEDMEDIA"), false},
	{document.PostScript, true, 150, ghostscript("gs", 150, "png16m", "-g1240x1754", "-dFIXEDMEDIA"), true},
	{document.PCLXL, false, 300, ghostscript("gpcl6", 300, "pnggray"), false},
	{document.PCLXL, false, 300, ghostscript("gpcl6", 300, "pnggray"), true},
	{document.PCLXL, true, 300, ghostscript("gpcl6", 300, "png16m"), false},
	{document.PCLXL, true, 300, ghostscript("gpcl6", 300, "png16m"), true},
	{document.PCL, false, 300, ghostscript("gpcl6", 300, "pnggray"), false},
	{document.PCL, false, 300, ghostscript("gpcl6", 300, "pnggray"), true},
}

// seen has the hashes of the documents that GhostPCL has printed right. Debian does not have it: docs/internals/testing.md says how to try
// it again when a document has changed.
var seen = map[string]string{
	"pcl":             "d4340878674e3d07ff992e662892185761599729b172a648dd76ed9319c6633e",
	"pcl/plain":       "c133ced57892f4f3bd4202bf5dd7ae79b0c9121a8bba97524b24bf9f0d2cbc9e",
	"pxl":             "6e0db863a925580303403cd02a114461ba4c057f9ca302c4fec9482d2fb8bad9",
	"pxl/lists":       "8ba56fb7688763ec326d43351cfe199f26bbd3fd8132051ac0ee1f920852bc8b",
	"pxl/plain":       "6e0db863a925580303403cd02a114461ba4c057f9ca302c4fec9482d2fb8bad9",
	"pxl/color":       "716cad3097c5b47e69a5b92094c56a482955f96e88e7258917676b0a4176de26",
	"pxl/color/plain": "716cad3097c5b47e69a5b92094c56a482955f96e88e7258917676b0a4176de26",
}

// TestDecoders compares what programs that others wrote make of a document with its pictures.
func TestDecoders(t *testing.T) {
	testsize.NeedFull(t, "it compares many pixels")
	for _, d := range decoders {
		name := testName(d.format, d.color)
		if d.plain {
			name += "/plain"
		}
		t.Run(name, func(t *testing.T) {
			s := a4(d.format, d.dpi, d.color)
			s.Plain = d.plain
			pages := []image.Image{chart(s, 0), chart(s, 1)}
			data := write(t, s, pages...)
			if hash := fmt.Sprintf("%x", sha256.Sum256(data)); seen[name] != "" && seen[name] != hash {
				t.Errorf("GhostPCL has not seen this document, whose hash is %s", hash)
			}
			file := filepath.Join(t.TempDir(), "document")
			if err := os.WriteFile(file, data, 0o600); err != nil {
				t.Fatal(err)
			}
			got := d.decode(t, file)
			if len(got) != len(pages) {
				t.Fatalf("%d pages, want %d", len(got), len(pages))
			}
			for i, p := range pages {
				if d.format == document.PCL {
					compareDots(t, p.(*image.Gray), got[i])
				} else {
					compare(t, p, got[i])
				}
			}
		})
	}
}

var pdfImage = regexp.MustCompile(`/Height (\d+) /Subtype /Image /Type /XObject /Width (\d+) /Length (\d+) >>\nstream\n`)

// rasterToPDF reads the images out of the PDF that CUPS makes. Whoever renders it changes shades of gray, because it calibrates
// them.
func rasterToPDF(t *testing.T, file string) (pages []image.Image) {
	pdf := run(t, "rastertopdf", "1", "user", "title", "1", "", file)
	for _, at := range pdfImage.FindAllSubmatchIndex(pdf, -1) {
		number := func(group int) int {
			n, err := strconv.Atoi(string(pdf[at[2*group]:at[2*group+1]]))
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		z, err := zlib.NewReader(bytes.NewReader(pdf[at[1]:][:number(3)]))
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(z)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, imageOf(data, image.Rect(0, 0, number(2), number(1))))
	}
	return pages
}

// imageOf returns a picture in gray or RGB.
func imageOf(data []byte, bounds image.Rectangle) image.Image {
	if len(data) == bounds.Dx()*bounds.Dy() {
		return &image.Gray{Pix: data, Stride: bounds.Dx(), Rect: bounds}
	}
	p := image.NewRGBA(bounds)
	for i := range len(data) / 3 {
		copy(p.Pix[4*i:], append(data[3*i:3*i+3:3*i+3], 0xff))
	}
	return p
}

// ghostscript uses Ghostscript, or GhostPCL, which has the same options.
func ghostscript(program string, dpi int, device string, args ...string) func(t *testing.T, file string) []image.Image {
	return func(t *testing.T, file string) (pages []image.Image) {
		if _, err := exec.LookPath("gpcl6"); program == "gpcl6" && err != nil {
			t.Skip(err)
		}
		run(t, program, append(args, "-q", "-dBATCH", "-dNOPAUSE", fmt.Sprintf("-r%d", dpi), "-sDEVICE="+device, "-o", file+"%d.png", file)...)
		for {
			f, err := os.Open(fmt.Sprintf("%s%d.png", file, len(pages)+1))
			if err != nil {
				return pages
			}
			defer f.Close()
			p, err := png.Decode(f)
			if err != nil {
				t.Fatal(err)
			}
			pages = append(pages, p)
		}
	}
}

// run returns the output of a program. The test is skipped if it is missing, but not where PRINTQ_CUPS is "required".
func run(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	testsize.SkipQuick(t, "it runs another program")
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/lib/cups/filter")
	path, err := exec.LookPath(name)
	if err != nil {
		if os.Getenv("PRINTQ_CUPS") == "required" {
			t.Fatal(err)
		}
		t.Skip(err)
	}
	c := exec.CommandContext(t.Context(), path, args...)
	var said bytes.Buffer
	c.Stderr = &said
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, said.Bytes())
	}
	return out
}

// compare checks that two pictures are the same, whatever their type.
func compare(t *testing.T, want, got image.Image) {
	t.Helper()
	compareWithin(t, want, got, 0)
}

// compareWithin is compare with a tolerance for each value.
func compareWithin(t *testing.T, want, got image.Image, tolerance byte) {
	t.Helper()
	if got.Bounds().Dx() != want.Bounds().Dx() || want.Bounds().Dy()-got.Bounds().Dy() > 1 {
		t.Fatalf("the size is %v, want %v", got.Bounds(), want.Bounds())
	}
	a, b := image.NewRGBA(got.Bounds()), image.NewRGBA(got.Bounds())
	draw.Draw(a, a.Rect, want, image.Point{}, draw.Src)
	draw.Draw(b, b.Rect, got, image.Point{}, draw.Src)
	wrong := 0
	for i := range a.Pix {
		if max(a.Pix[i], b.Pix[i])-min(a.Pix[i], b.Pix[i]) > tolerance {
			if wrong++; wrong == 1 {
				t.Errorf("at %d, %d: got %v, want %v", i/4%a.Rect.Dx(), i/4/a.Rect.Dx(), b.Pix[i/4*4:][:4], a.Pix[i/4*4:][:4])
			}
		}
	}
	if wrong > 0 {
		t.Errorf("%d of %d values are wrong", wrong, len(a.Pix))
	}
}

// compareDots checks a gray picture that was printed in black. Areas have the right brightness, and what is black or white stays
// so, except to the left and right of PCL's logical page.
func compareDots(t *testing.T, want *image.Gray, got image.Image) {
	t.Helper()
	dots := image.NewGray(got.Bounds())
	draw.Draw(dots, dots.Rect, got, image.Point{}, draw.Src)
	wrong, shade := 0, [2]int{}
	for y := range dots.Rect.Dy() {
		for x := 75; x < want.Rect.Dx()-75; x++ {
			a, b := want.GrayAt(x, y).Y, dots.GrayAt(x, y).Y
			if (a == 0 || a == 255) && a != b {
				wrong++
			}
			shade[0] += int(a)
			shade[1] += int(b)
		}
	}
	if wrong > 0 {
		t.Errorf("%d pixels are black instead of white, or white instead of black", wrong)
	}
	if d := shade[0] - shade[1]; max(d, -d) > shade[0]/100 {
		t.Errorf("the brightness is off by %d of %d", d, shade[0])
	}
}
