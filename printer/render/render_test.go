package render_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/failure"
	"printq/printer/render/rendertest"
)

func TestMain(m *testing.M) { rendertest.Main(m) }

func open(r *render.Renderer, data []byte) *render.Document {
	return r.Document(bytes.NewReader(data), int64(len(data)))
}

// half is a page whose left half is red.
const half = "1 0 0 rg 0 0 100 100 re f"

func TestDraw(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), rendertest.PDF("", half))
	if n, err := d.Pages(t.Context()); n != 2 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
	if s, err := d.Size(t.Context(), 2); s != (render.Size{Width: 200, Height: 100}) || err != nil {
		t.Errorf("size %v, %v", s, err)
	}
	red, white := color.RGBA{255, 0, 0, 255}, color.RGBA{255, 255, 255, 255}
	for _, c := range []struct {
		look        render.Look
		size        image.Point
		left, right color.Color
	}{
		{render.Look{DPI: 144}, image.Pt(400, 200), red, white},
		{render.Look{DPI: 72, Gray: true}, image.Pt(200, 100), color.Gray{76}, color.Gray{255}},
		{render.Look{Fit: image.Pt(101, 0)}, image.Pt(101, 51), red, white},
		{render.Look{Fit: image.Pt(100, 10)}, image.Pt(20, 10), red, white},
		{render.Look{Fit: image.Pt(0, 10), Gray: true}, image.Pt(20, 10), color.Gray{76}, color.Gray{255}},
	} {
		p, err := d.Draw(t.Context(), 2, c.look)
		if err != nil {
			t.Errorf("%+v: %v", c.look, err)
			continue
		}
		if p.Bounds().Size() != c.size || p.At(1, 1) != c.left || p.At(c.size.X-2, 1) != c.right {
			t.Errorf("%+v: %v, %v, %v", c.look, p.Bounds(), p.At(1, 1), p.At(c.size.X-2, 1))
		}
	}
}

// Many PDFs from East Asia do not bring their fonts. Their text is there nevertheless, whatever fonts the system has.
func TestFontNotEmbedded(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for collection, encoding := range map[string]string{"Japan1": "UniJIS-UCS2-H", "GB1": "UniGB-UCS2-H", "CNS1": "UniCNS-UCS2-H", "Korea1": "UniKS-UCS2-H"} {
		const content = "BT /F 90 Tf 5 15 Td <4E2D56FD> Tj ET"
		d := open(r, rendertest.Assemble("/Root 1 0 R",
			"<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
			"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 200 100] /Contents 4 0 R /Resources << /Font << /F 5 0 R >> >> >>",
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content),
			"<< /Type /Font /Subtype /Type0 /BaseFont /Unknown /Encoding /"+encoding+" /DescendantFonts [6 0 R] >>",
			"<< /Type /Font /Subtype /CIDFontType0 /BaseFont /Unknown /DW 1000 /CIDSystemInfo << /Registry (Adobe) /Ordering ("+collection+") /Supplement 2 >> >>",
		))
		p, err := d.Draw(t.Context(), 1, render.Look{DPI: 72, Gray: true})
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Count(p.(*image.Gray).Pix, []byte{0}) < 500 {
			t.Errorf("%s: the page is blank", collection)
		}
	}
}

func TestText(t *testing.T) {
	t.Parallel()
	d := open(rendertest.Borrow(t), []byte("田中 直樹\n\fمحمد"))
	if n, err := d.Pages(t.Context()); n != 2 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
	for _, l := range []render.Look{{Fit: image.Pt(300, 1200)}, {Fit: image.Pt(300, 0), Gray: true}, {DPI: 36}} {
		p, err := d.Draw(t.Context(), 2, l)
		if err != nil {
			t.Errorf("%+v: %v", l, err)
			continue
		}
		size, white := p.Bounds().Size(), color.Gray{255}
		if size != image.Pt(300, 424) && size != image.Pt(298, 421) {
			t.Errorf("%+v: %v", l, size)
		}
		ink := func(x int) (found bool) { // in the first row, beside x
			for i := range 24 * 24 {
				found = found || color.GrayModel.Convert(p.At(x+i%24, i/24)) != white
			}
			return found
		}
		if ink(10) || !ink(size.X-34) {
			t.Errorf("%+v: an Arabic name does not begin at the right", l)
		}
	}
}

// Every failure has its code, and the renderer goes on.
func TestFailures(t *testing.T) {
	testsize.SkipQuick(t, "it waits for renderers to reach their limits")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: 3 * time.Second})
	page := "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 9 9] >>"
	for _, c := range []struct {
		want     failure.Code
		document []byte
		page     int
		look     render.Look
	}{
		{failure.Damaged, []byte("%PDF-1.7\nhello"), 1, render.Look{DPI: 72}},
		{failure.Unknown, nil, 1, render.Look{DPI: 72}},
		{failure.Damaged, []byte("\x89PNG\r\n\x1a\n"), 1, render.Look{DPI: 72}},
		{failure.Unknown, []byte("\x7fELF"), 1, render.Look{DPI: 72}},
		{failure.Locked, rendertest.Locked(), 1, render.Look{DPI: 72}},
		{failure.Form, rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R /NeedsRendering true /AcroForm << /Fields [] /XFA (x) >> >>",
			"<< /Type /Pages /Count 1 /Kids [3 0 R] >>", page), 1, render.Look{DPI: 72}},
		{failure.NoPage, rendertest.PDF(half), 2, render.Look{DPI: 72}},
		{failure.TooLarge, rendertest.PDF(half), 1, render.Look{DPI: 9600}},
		{failure.TooLarge, rendertest.PDF(half), 1, render.Look{DPI: 1 << 40}},
		{failure.TooSlow, rendertest.PDF(rendertest.Slow), 1, render.Look{DPI: 600}},
	} {
		if _, err := open(r, c.document).Draw(t.Context(), c.page, c.look); err != c.want {
			t.Errorf("got %v, want %v", err, c.want)
		}
		if _, err := open(r, rendertest.PDF(half)).Draw(t.Context(), 1, render.Look{DPI: 72}); err != nil {
			t.Errorf("after %s: %v", string(c.want), err)
		}
	}
}

// notRacing skips a test whose pictures leave no memory for the race detector, which runs with -short.
func notRacing(t *testing.T) {
	testsize.NeedFull(t, "a child has too little memory for the race detector")
}

// A child stays below its limit, also with a picture of 200 MB.
func TestMemory(t *testing.T) {
	notRacing(t)
	t.Parallel()
	r := rendertest.New(t, render.Options{})
	if _, err := open(r, rendertest.PDF(half)).Draw(t.Context(), 1, render.Look{DPI: 3600}); err != nil {
		t.Fatal(err)
	}
	checkMemory(t, r, "a page at 3600 dpi")
}

// A child that was killed is replaced.
func TestKilledChild(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{})
	d := open(r, rendertest.PDF(half))
	for range 3 {
		if _, err := d.Pages(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, p := range r.Processes() {
			_ = p.Kill()
		}
	}
}

// No child lives forever: neither with much work nor without any.
func TestFreshChild(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	d := open(r, rendertest.PDF(half))
	children := map[int]bool{}
	for range 2001 {
		if _, err := d.Draw(t.Context(), 1, render.Look{DPI: 10}); err != nil {
			t.Fatal(err)
		}
		for _, p := range r.Processes() {
			children[p.Pid] = true
		}
	}
	if len(children) != 2 {
		t.Errorf("%d children have drawn 2,001 pages, want 2", len(children))
	}
	r = rendertest.New(t, render.Options{IdleTimeout: time.Nanosecond})
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	for len(r.Processes()) > 0 {
		runtime.Gosched()
	}
}

// Whoever no longer waits for a page frees its place, and Close ends pages that are being drawn.
func TestCancel(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1})
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	slow := &signalingReader{Reader: bytes.NewReader(rendertest.PDF(rendertest.Slow)), read: make(chan struct{}, 1)}
	d := r.Document(slow, slow.Size())
	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-slow.read; cancel() }()
	if _, err := d.Draw(ctx, 1, render.Look{DPI: 600}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if _, err := open(r, rendertest.PDF(half)).Pages(t.Context()); err != nil {
		t.Error(err)
	}
	for len(slow.read) > 0 {
		<-slow.read
	}
	var drawn sync.WaitGroup
	drawn.Go(func() {
		if _, err := d.Draw(t.Context(), 1, render.Look{DPI: 600}); err == nil {
			t.Error("drawn after Close")
		}
	})
	<-slow.read
	r.Close()
	drawn.Wait()
}

// A signalingReader says that it has been read since the last signal.
type signalingReader struct {
	*bytes.Reader
	read chan struct{}
}

func (r *signalingReader) ReadAt(p []byte, off int64) (int, error) {
	select {
	case r.read <- struct{}{}:
	default:
	}
	return r.Reader.ReadAt(p, off)
}

type brokenDisk struct{}

func (brokenDisk) ReadAt([]byte, int64) (int, error) { return 0, io.ErrNoProgress }

// An error of the document's disk is not one of the document.
func TestReadError(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	if _, err := r.Document(brokenDisk{}, 1000).Pages(t.Context()); !errors.Is(err, io.ErrNoProgress) {
		t.Error(err)
	}
}

// A child has neither the environment nor the files of its parent.
func TestChildHasNothing(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows what a process has")
	}
	f, err := os.Create(filepath.Join(t.TempDir(), "secret"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	t.Setenv("PRINTQ_SECRET", "x")
	r := rendertest.New(t, render.Options{})
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	proc := fmt.Sprintf("/proc/%d/", r.Processes()[0].Pid)
	if env, err := os.ReadFile(proc + "environ"); string(env) != "GODEBUG=gcstoptheworld=1\x00" || err != nil {
		t.Errorf("environment %q, %v", env, err)
	}
	files, err := os.ReadDir(proc + "fd")
	if err != nil {
		t.Fatal(err)
	}
	for _, fd := range files {
		if target, _ := os.Readlink(proc + "fd/" + fd.Name()); target == f.Name() || strings.HasPrefix(target, "socket:") {
			t.Errorf("it has %s", target)
		}
	}
}

// PDFium itself sees no files but fonts.
func TestSandbox(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "a.pdf")
	if err := os.WriteFile(path, rendertest.PDF(half), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := render.OpenPath(rendertest.Command(t)[2], path); err == nil {
		t.Error("PDFium has opened a file by its path")
	}
}

// A child ends with its parent, even in the middle of a page.
func TestOrphan(t *testing.T) {
	t.Parallel()
	slow := &signalingReader{Reader: bytes.NewReader(rendertest.PDF(rendertest.Slow)), read: make(chan struct{}, 1)}
	if err := render.Abandon(rendertest.Command(t), slow, slow.Size(), slow.read); err != nil {
		t.Error(err)
	}
}

// A document may have taken over its child, which then says anything. The parent gives it nothing but the document, and takes
// no larger picture than it has asked for.
func TestLies(t *testing.T) {
	t.Parallel()
	for said, taken := range map[string]bool{
		`{"Part":8}` + "\n" + `12345678{"Picture":{"X":2,"Y":1}}`:                       true,
		`{"Part":6}` + "\n" + `123456{"Part":2}` + "\n" + `78{"Picture":{"X":1,"Y":2}}`: true,
		`{"Part":7}` + "\n" + `1234567{"Picture":{"X":2,"Y":1}}`:                        false,
		`{"Part":20}` + "\n" + `12345678901234567890{"Picture":{"X":5,"Y":1}}`:          false,
		`{"Part":101}` + "\n" + strings.Repeat("x", 101) + `{}`:                         false,
		`{"Part":-8}` + "\n" + `12345678{"Picture":{"X":2,"Y":1}}`:                      false,
		`{"Part":8}` + "\n" + `1234567`:                                                 false,
		`{"Picture":{"X":2,"Y":1}}`:                                                     false,
		`{"Picture":{"X":1,"Y":-1}}`:                                                    false,
		`{"Picture":{"X":4611686018427387904,"Y":4}}`:                                   false,
		`{"Need":{"Off":-1,"Len":9}}`:                                                   false,
		`{"Need":{"Off":0,"Len":9223372036854775807}}`:                                  false,
		`{"Need":{"Off":9223372036854775807,"Len":1}}`:                                  false,
		`{"Need":{"Off":0,"Len":1}}` + "\n" + `{"Failure":"new"}`:                       false,
		`{"Failure":"` + strings.Repeat("x", 1<<20) + `"}`:                              false,
	} {
		if got := render.Believe([]byte(said+"\n"), render.Look{Fit: image.Pt(2, 2)}); (got != nil) != taken {
			t.Errorf("%.60s: got %v, want a picture: %v", said, got, taken)
		}
	}
}
