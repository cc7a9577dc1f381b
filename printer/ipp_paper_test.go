package printer

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/render"
	"printq/printer/render/raster"
	"printq/printer/render/rendertest"
	"printq/queue/queuepb"
)

// An ippRig is the real driver, renderer and IPP client in front of an emulated printer on loopback.
type ippRig struct {
	*fakeLog
	emulated *emulator.IPP
	renderer *render.Renderer
	rotates  bool // the duplex unit turns the back of a long-edge sheet by 180 degrees
}

func newIPPRig(t *testing.T, r *render.Renderer, o emulator.IPPOptions) *ippRig {
	t.Helper()
	x := &ippRig{renderer: r}
	if o.Pages == nil {
		o.Pages = x.split
	}
	x.emulated = emulator.NewIPP(o)
	t.Cleanup(func() { _ = x.emulated.Close() })
	uri, err := x.emulated.Start()
	if err != nil {
		t.Fatal(err)
	}
	address, err := ipp.Parse(uri)
	if err != nil {
		t.Fatal(err)
	}
	d := ipp.New(address, reach.Unlimited(), ipp.Options{PollMin: 10 * time.Millisecond, PollMax: 200 * time.Millisecond})
	x.fakeLog = print(t, d, Options{Renderer: r, Dir: t.TempDir()})
	return x
}

// submit submits a job. Options are written as for submitPDF.
func (x *ippRig) submit(format string, data []byte, copies int, options ...string) {
	m := &queuepb.Submit{Printer: "p", Format: format, Units: 1, Copies: uint32(copies)}
	if format == document.PWG || format == document.URF {
		m.Units = uint32(countPages(format, data))
		m.Pages = m.Units
	}
	for _, o := range options {
		name, value, _ := strings.Cut(o, "=")
		m.Options = append(m.Options, &queuepb.Option{Name: name, Value: value})
	}
	x.submitDocument(m, string(data))
}

func countPages(format string, data []byte) int {
	counter := document.NewCounter(format)
	_, _ = counter.Write(data)
	return counter.Pages()
}

// result waits for the end of the only job. It returns the sheets, as in "1/2 3" for two sheets of which one has a back, or
// "1+2" for two pages on a side. A page that is not upright is a question mark. If the job is held, its state comes first.
func (x *ippRig) result(perSide int) string {
	x.t.Helper()
	return x.resultOf(1, perSide)
}

func (x *ippRig) resultOf(job uint64, perSide int) string {
	x.t.Helper()
	await(x.t, func() string {
		if state := x.job(job); !strings.HasPrefix(state, "completed") && !strings.HasPrefix(state, "held") || !x.emulated.Idle() {
			return state
		}
		return "ended"
	}, "ended")
	text := ""
	if state := x.job(job); !strings.HasPrefix(state, "completed job-completed-successfully") {
		text = state
	}
	pages := x.emulated.Pages()
	for i, page := range pages {
		sides := values(x.emulated.Ticket(page), "sides")
		side, separator := x.thumbnail(page.Data), " "
		if i > 0 && pages[i-1].Sheet == page.Sheet {
			separator = "/"
			if x.rotates && sides == "two-sided-long-edge" && !bytes.HasPrefix(page.Data, []byte("%PDF")) {
				side = clockwise(clockwise(side))
			}
		}
		if read := separator + readSide(side, perSide); read != "/-" { // a blank back is as good as none
			text += read
		}
	}
	return strings.TrimSpace(text)
}

// waits waits until the only job says that it waits for something.
func (x *ippRig) waits(words string) {
	x.t.Helper()
	await(x.t, func() string {
		x.mu.Lock()
		defer x.mu.Unlock()
		if why := x.state.Waits(1); !strings.Contains(why, words) {
			return why
		}
		return words
	}, words)
}

// values returns those of an attribute, separated by commas.
func values(attributes goipp.Attributes, name string) string {
	var all []string
	for _, a := range attributes {
		for _, v := range a.Values {
			if a.Name == name {
				all = append(all, v.V.String())
			}
		}
	}
	return strings.Join(all, ",")
}

// split makes a document of each page of a PDF or an Apple raster.
func (x *ippRig) split(data []byte) (pages [][]byte) {
	switch document.Sniff(data) {
	case document.URF:
		n := int(binary.BigEndian.Uint32(data[len(raster.AppleSync):]))
		units := document.Split(0, document.URF, n, bytes.NewReader(data), int64(len(data)))
		for span, err := units.Next(); err == nil; span, err = units.Next() {
			page, _ := io.ReadAll(span.Reader(bytes.NewReader(data)))
			pages = append(pages, page)
		}
		if counted := countPages(document.URF, data); counted != n {
			x.t.Errorf("an Apple raster announces %d pages and has %d", n, counted)
		}
	case document.JPEG:
		return [][]byte{data}
	case document.PDF:
		d := x.renderer.Document(bytes.NewReader(data), int64(len(data)))
		n, err := d.Pages(context.Background())
		for i := 1; i <= n && err == nil; i++ {
			var page bytes.Buffer
			err = d.Extract(context.Background(), []int{i}, &page)
			pages = append(pages, page.Bytes())
		}
		if err != nil {
			x.t.Error(err)
		}
	}
	return pages
}

// thumbnail returns a small picture of one side of a sheet.
func (x *ippRig) thumbnail(data []byte) *image.Gray {
	x.t.Helper()
	if bytes.HasPrefix(data, []byte("%PDF")) {
		side, err := x.renderer.Document(bytes.NewReader(data), int64(len(data))).Draw(x.t.Context(), 1, render.Look{DPI: 20, Gray: true})
		if err != nil {
			x.t.Fatal(err)
		}
		return side.(*image.Gray)
	}
	if !bytes.HasPrefix(data, []byte(raster.AppleSync)) {
		data = slices.Concat([]byte(raster.PWGSync), data)
	}
	r, err := raster.NewReader(bytes.NewReader(data), 1<<30)
	if err != nil {
		x.t.Fatal(err)
	}
	page, err := r.Next()
	if err != nil {
		x.t.Fatal(err)
	}
	size := page.Picture.Bounds().Size()
	step := max(1, size.X/150)
	return painted(size.Div(step), func(x, y int) color.Color { return page.Picture.At(x*step, y*step) })
}

func painted(size image.Point, at func(x, y int) color.Color) *image.Gray {
	p := image.NewGray(image.Rectangle{Max: size})
	for i := range p.Pix {
		p.Set(i%size.X, i/size.X, at(i%size.X, i/size.X))
	}
	return p
}

func clockwise(p *image.Gray) *image.Gray {
	return painted(image.Pt(p.Rect.Dy(), p.Rect.Dx()), func(x, y int) color.Color { return p.At(y, p.Rect.Dy()-1-x) })
}

// glyphs are what the pages of threePages show, in five rows of four cells. None can be turned or mirrored into another.
var glyphs = []string{
	"####" + "#..." + "##.." + "#..." + "#...",
	"####" + "#..." + "###." + "#..." + "#...",
	"####" + "#..." + "####" + "#..." + "#...",
}

// threePages returns a PDF on A4.
func threePages() []byte {
	objects := []string{"<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /MediaBox [0 0 595 842] /Count 3 /Kids [3 0 R 5 0 R 7 0 R] >>"}
	for _, glyph := range glyphs {
		content := ""
		for i, cell := range glyph {
			if cell == '#' {
				content += fmt.Sprintf("%d %d 100 120 re f\n", 100+i%4*100, 600-i/4*120)
			}
		}
		objects = append(objects, fmt.Sprintf("<< /Type /Page /Parent 2 0 R /Contents %d 0 R >>", len(objects)+2),
			fmt.Sprintf("<< /Length %d >>\nstream\n%s\nendstream", len(content), content))
	}
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

// readSide names the one or two pages on a side. Two are read in landscape, from the left.
func readSide(side *image.Gray, perSide int) string {
	if perSide == 1 {
		return readGlyph(side)
	}
	side = clockwise(side)
	half := image.Pt(side.Rect.Dx()/2, side.Rect.Dy())
	right := painted(half, func(x, y int) color.Color { return side.At(half.X+x, y) })
	return readGlyph(painted(half, side.At)) + "+" + readGlyph(right)
}

func readGlyph(p *image.Gray) string {
	ink, cells := rendertest.Ink(p), ""
	if ink.Empty() {
		return "-"
	}
	for i := range 20 {
		cells += string("#."[p.GrayAt(ink.Min.X+ink.Dx()*(i%4*2+1)/8, ink.Min.Y+ink.Dy()*(i/4*2+1)/10).Y>>7])
	}
	if i := slices.Index(glyphs, cells); i >= 0 {
		return fmt.Sprint(i + 1)
	}
	return "?"
}
