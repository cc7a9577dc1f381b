package render_test

import (
	"bytes"
	"fmt"
	"image"
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
)

// One child prints a long sequence of large pages under its memory limit, and none of them loses its text.
func TestMaskedScans(t *testing.T) {
	notRacing(t)
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: 5 * time.Minute, IdleTimeout: time.Hour})
	scan := testFile(t, "masked-scan.pdf")
	want := grayPage(t, open(r, scan), render.Look{DPI: 300, Gray: true})
	child := r.Processes()[0].Pid
	for _, c := range []struct {
		name, format       string
		dpi                int
		color, a3, twoSide bool
	}{
		{name: "color", format: document.PostScript, dpi: 600, color: true},
		{name: "gray after color", format: document.PostScript, dpi: 600},
		{name: "A3", format: document.PostScript, dpi: 600, a3: true},
		{name: "two-sided in color", format: document.PostScript, dpi: 600, color: true, twoSide: true},
		{name: "raster", format: document.PWG, dpi: 600},
		{name: "1200 dpi", format: document.PostScript, dpi: 1200},
		{name: "A3 in color", format: document.PostScript, dpi: 600, color: true, a3: true},
		{name: "two-sided A3 raster in color", format: document.PWG, dpi: 600, color: true, a3: true, twoSide: true},
	} {
		if p := r.Processes(); len(p) != 1 || p[0].Pid != child { // only the last and largest sheet may need a new one
			t.Errorf("the child was replaced before %q", c.name)
		}
		r.ResetAge()
		s := a4(c.dpi, 1)
		s.Format, s.Color, s.Scaling = c.format, c.color, "fit"
		if c.a3 {
			s.Width, s.Height = 29700, 42000
		}
		if c.twoSide {
			s.Pages, s.Backs = []int{1, 1}, true
		}
		var out bytes.Buffer
		if err := open(r, scan).Print(t.Context(), s, &out); err != nil {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		sides := 0
		decodeSides(t, s, &out, func(side image.Image) {
			sides++
			for part := range 4 {
				if got, want := darkShare(side, part), darkShare(want, part); got < 0.7*want || got > 1.3*want+0.001 {
					t.Errorf("%s: %.4f of quarter %d of side %d is dark, want %.4f", c.name, got, part, sides, want)
				}
			}
		})
		if sides != len(s.Pages) {
			t.Errorf("%s: %d sides", c.name, sides)
		}
	}
}

// decodeSides decodes a sheet in PostScript or PWG raster.
func decodeSides(t *testing.T, s render.Sheet, data *bytes.Buffer, visit func(image.Image)) {
	t.Helper()
	if s.Format == document.PostScript {
		for _, file := range interpret(t, s, data.Bytes(), "pnggray", 150) {
			visit(readPNG(t, file))
		}
		return
	}
	pages, err := raster.NewReader(io.MultiReader(strings.NewReader(raster.PWGSync), data), 1<<29)
	for err == nil {
		var page raster.Page
		if page, err = pages.Next(); err == nil {
			visit(page.Picture)
		}
	}
	if err != io.EOF {
		t.Fatal(err)
	}
}

// darkShare samples how much of a quarter of a page, numbered from the top, is dark.
func darkShare(p image.Image, quarter int) float64 {
	const samples = 499
	size, dark := p.Bounds().Size(), 0
	for i := range samples * samples {
		if _, g, _, _ := p.At(i%samples*size.X/samples, (quarter*samples+i/samples)*size.Y/samples/4).RGBA(); g < 0x8000 {
			dark++
		}
	}
	return float64(dark) / samples / samples
}

// PDFium reports no error if it lacks the memory to decode an image.
func TestRefusedMemory(t *testing.T) {
	notRacing(t)
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	for side, held := range map[uint16]bool{20_000: true, 60_000: false} {
		photo := testFile(t, "progressive.jpg")
		copy(photo[bytes.Index(photo, []byte("\xff\xc2"))+5:], bytes.Repeat([]byte{byte(side >> 8), byte(side)}, 2))
		entries := fmt.Sprintf("/Subtype /Image /Width %d /Height %[1]d /BitsPerComponent 8 /ColorSpace /DeviceGray /Filter /DCTDecode", side)
		d := open(r, sample{content: "90 0 0 90 5 5 cm /X Do", objects: []string{pdfStream(entries, string(photo))}}.pdf())
		if _, incomplete, err := inspect(t, d); !held && (incomplete != 1 || err != nil) {
			t.Errorf("%d pixels a side: the incomplete page is %d: %v", side, incomplete, err)
		}
		if held {
			if err := d.Print(t.Context(), a4(72, 1), io.Discard); err != failure.TooLarge {
				t.Errorf("%d pixels a side: %v", side, err)
			}
		}
	}
}

// Each transparency group needs a bitmap of its own.
func TestNestedGroups(t *testing.T) {
	notRacing(t)
	t.Parallel()
	const resources = "/Resources << /ExtGState << /G << /ca .99 >> >> /XObject << /X %d 0 R >> >>"
	page := sample{page: "/MediaBox [0 0 595 842] " + fmt.Sprintf(resources, 7), content: "/G gs /X Do"}
	for i, content := range []string{page.content, page.content, "0 0 595 842 re f"} {
		page.objects = append(page.objects, pdfStream("/Subtype /Form /BBox [0 0 595 842] /Group << /S /Transparency >> "+fmt.Sprintf(resources, 8+i), content))
	}
	d := open(rendertest.New(t, render.Options{PageTimeout: 5 * time.Minute}), page.pdf())
	p, err := d.Draw(t.Context(), 1, render.Look{DPI: 600, Gray: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := darkShare(p, 1); got < 0.99 {
		t.Errorf("%.2f of the page is dark", got)
	}
}

// If a child runs out of memory on the back of a sheet, a new one supplies the rest, provided that it renders the same front.
func TestCrashAfterFront(t *testing.T) {
	const script = `echo '{}'; read request
if mkdir "$0"; then printf '{"Part":5}\nfront'; exit 2; fi
for part in $1; do printf '{"Part":%d}\n%s' ${#part} $part; done; echo '{}'; read request`
	for second, want := range map[string]string{"fr ont+ back": "front+back", "front +back": "front+back", "other+back": "front", "fro": "front"} {
		r, err := render.New(render.Options{
			Command: []string{"/bin/sh", "-c", script, filepath.Join(t.TempDir(), "crashed"), second}, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		var out strings.Builder
		err = open(r, rendertest.PDF(half)).Print(t.Context(), a4(72, 1), &out)
		if out.String() != want || want == "front" && err != failure.TooLarge || want != "front" && err != nil {
			t.Errorf("%s: got %q, want %q: %v", second, &out, want, err)
		}
	}
}
