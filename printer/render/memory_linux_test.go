package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
)

// TestLimit checks that the system limits what a child may take, and that this is enough for a sheet of A4 in color at 600 dpi
// that is turned.
func TestLimit(t *testing.T) {
	notRacing(t)
	t.Parallel()
	r := rendertest.New(t, render.Options{})
	sheet := a4(600, 1)
	sheet.Color = true
	if err := open(r, rendertest.PDF(half)).Print(t.Context(), sheet, io.Discard); err != nil {
		t.Fatal(err)
	}
	checkMemory(t, r, "a sheet in color")
	limits, err := os.ReadFile(fmt.Sprintf("/proc/%d/limits", r.Processes()[0].Pid))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(limits)) {
		if strings.HasPrefix(line, "Max data size") && strings.Contains(line, "unlimited") {
			t.Error("the system does not limit the memory of a child")
		}
	}
}

// One child prints two-sided A4 and A3 in color at 600 dpi, from each kind of document.
func TestLargeSheets(t *testing.T) {
	notRacing(t)
	t.Parallel()
	var photo bytes.Buffer
	if err := png.Encode(&photo, image.NewGray(image.Rect(0, 0, 2, 30))); err != nil {
		t.Fatal(err)
	}
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: 5 * time.Minute})
	for _, c := range []struct {
		name          string
		document      []byte
		width, height int
		pages         []int
	}{
		{"PDF on A4", rendertest.Coded(1, 2), 21000, 29700, []int{1, 2}},
		{"PDF on A3", rendertest.Coded(1, 2), 29700, 42000, []int{1, 2}},
		{"text on A3", []byte("one\ftwo"), 29700, 42000, []int{1, 2}},
		{"photo on A3", photo.Bytes(), 29700, 42000, []int{1}},
	} {
		s := a4(600, 1)
		s.Color, s.Width, s.Height, s.Pages, s.Backs, s.Scaling = true, c.width, c.height, c.pages, len(c.pages) > 1, "fit"
		if err := open(r, c.document).Print(t.Context(), s, io.Discard); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		checkMemory(t, r, c.name)
	}
}

// A page that is rendered in bands has no seams: a diagonal edge stays straight.
func TestBands(t *testing.T) {
	notRacing(t)
	t.Parallel()
	s, out := a4(600, 1), bytes.NewBufferString(raster.PWGSync)
	s.Color = true
	d := open(rendertest.New(t, render.Options{}), a4Pages("", []string{"0 842 m 595 0 l 0 0 l f"}))
	if err := d.Print(t.Context(), s, out); err != nil {
		t.Fatal(err)
	}
	pages, err := raster.NewReader(out, 1<<28)
	if err != nil {
		t.Fatal(err)
	}
	page, err := pages.Next()
	if err != nil {
		t.Fatal(err)
	}
	p := page.Picture.(*image.RGBA)
	for y := 20; y < p.Rect.Dy()-20; y++ {
		if x := y * p.Rect.Dx() / p.Rect.Dy(); p.RGBAAt(x-4, y).G != 0 || p.RGBAAt(x+4, y).G != 0xff {
			t.Fatalf("in line %d the edge is not at %d", y, x)
		}
	}
}

// A page that crashes every child is refused. If something else killed the child, the page can be tried again.
func TestCrash(t *testing.T) {
	for end, want := range map[string]error{"exit 2": failure.TooLarge, "kill -9 $$": failure.Broken} {
		r, err := render.New(render.Options{
			Command: []string{"/bin/sh", "-c", "echo '{}'; read request; " + end}, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		if _, err := open(r, rendertest.PDF(half)).Pages(t.Context()); err != want {
			t.Errorf("%s: %v", end, err)
		}
	}
}

// A child keeps a hard limit that is lower than its own. Without privileges, it could not raise that limit.
func TestInheritedLimit(t *testing.T) {
	notRacing(t)
	t.Parallel()
	const limit = 500 << 20
	shell := []string{"/bin/sh", "-c", fmt.Sprintf(`ulimit -s 512 && ulimit -d %d && exec "$@"`, limit>>10), "sh"}
	if _, err := open(rendertest.New(t, render.Options{}), rendertest.PDF(half)).Pages(t.Context()); err != nil { // compiles PDFium
		t.Fatal(err)
	}
	r, err := render.New(render.Options{Command: append(shell, rendertest.Command(t)...)})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := open(r, rendertest.PDF(half)).Print(t.Context(), a4(300, 1), io.Discard); err != nil {
		t.Fatal(err)
	}
	var got unix.Rlimit
	if err := unix.Prlimit(r.Processes()[0].Pid, unix.RLIMIT_DATA, nil, &got); err != nil || got.Max > limit {
		t.Errorf("the child's limit is %d bytes: %v", got.Max, err)
	}
}
