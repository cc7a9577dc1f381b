package emulator

import (
	"bytes"
	"encoding/binary"
	"image"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"printq/printer/document"
	"printq/printer/render/encode"
)

// rasterPage returns a page of PWG raster with repeated lines, literal pixels and lines that are filled.
func rasterPage(t *rapid.T) []byte {
	unit := rapid.SampledFrom([]int{1, 3, 4}).Draw(t, "bytes of a pixel")
	width := rapid.IntRange(1, 300).Draw(t, "pixels of a line")
	height := rapid.IntRange(1, 40).Draw(t, "lines")
	page := make([]byte, pwgHeaderLen)
	copy(page, "PwgRaster")
	for at, n := range map[int]int{
		372: width, pwgAtHeight: height, 384: 8, pwgAtBitsPerPixel: 8 * unit, pwgAtBytesPerLine: width * unit,
	} {
		binary.BigEndian.PutUint32(page[at:], uint32(n))
	}
	pixels := func(n int) []byte {
		return rapid.SliceOfN(rapid.SampledFrom([]byte{0, '\f', 'R', 128, 255}), n*unit, n*unit).Draw(t, "pixels")
	}
	for height > 0 {
		repeat := rapid.IntRange(1, min(height, 256)).Draw(t, "times")
		height -= repeat
		page = append(page, byte(repeat-1))
		for left := width; left > 0; {
			switch run := rapid.IntRange(0, min(left, 128)).Draw(t, "run"); {
			case run == 0:
				page, left = append(page, 128), 0
			case run > 1 && rapid.Bool().Draw(t, "literal"):
				page, left = append(append(page, byte(257-run)), pixels(run)...), left-run
			default:
				page, left = append(append(page, byte(run-1)), pixels(1)...), left-run
			}
		}
	}
	return page
}

// units returns the parts in which printq sends a document.
func units(t *rapid.T, format string, whole []byte) (out [][]byte) {
	count := document.NewCounter(format)
	count.Write(whole)
	split := document.Split(0, format, count.Units(), bytes.NewReader(whole), int64(len(whole)))
	for {
		span, err := split.Next()
		if err == io.EOF {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		unit, err := io.ReadAll(span.Reader(bytes.NewReader(whole)))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, unit)
	}
}

func TestPWGPages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.SliceOfN(rapid.Custom(rasterPage), 1, 4).Draw(t, "pages")
		data := append([]byte("RaS2"), bytes.Join(want, nil)...)
		got := splitAll(data, newSplitter("", repeated(1)))
		if !slices.EqualFunc(got, want, bytes.Equal) {
			t.Fatalf("the document has %d pages, want %d", len(got), len(want))
		}
		// Each part that printq sends is a document with one page.
		for i, unit := range units(t, document.PWG, data) {
			if got := splitAll(unit, newSplitter("PWG", repeated(1))); len(got) != 1 || !bytes.Equal(got[0], want[i]) {
				t.Fatalf("part %d has %d pages", i+1, len(got))
			}
		}
		cut := rapid.IntRange(0, len(data)).Draw(t, "cut")
		whole := splitAll(data[:cut], newSplitter("PWG", repeated(1)))
		if len(whole) > len(want) {
			t.Fatalf("an incomplete document has %d pages, the complete one %d", len(whole), len(want))
		}
	})
}

// A document comes out the same when printq sends it in parts.
func TestTextPages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		data := []byte(rapid.StringMatching(`[ab\n\f]{1,20}`).Draw(t, "document"))
		var got [][]byte
		for _, unit := range units(t, document.Text, data) {
			got = append(got, splitAll(unit, newSplitter("PCL", repeated(1)))...)
		}
		if want := splitAll(data, newSplitter("PCL", repeated(1))); !slices.EqualFunc(got, want, bytes.Equal) {
			t.Fatalf("the parts print %q, the document prints %q", got, want)
		}
	})
}

// The pages of PCL may have any bytes in their pictures, also those that begin a page elsewhere.
func TestDrawnPages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		format := rapid.SampledFrom([]string{document.PCL, document.PCLXL}).Draw(t, "format")
		setup := encode.Setup{Format: format, DPI: 75, Width: 21000, Height: 29700}
		e, err := encode.New(setup)
		if err != nil {
			t.Fatal(err)
		}
		data, want := bytes.NewBuffer(e.Header()), rapid.IntRange(1, 3).Draw(t, "pages")
		for range want {
			page := image.NewGray(image.Rect(0, 0, 620, 877))
			random := rand.NewChaCha8([32]byte{byte(rapid.Uint8().Draw(t, "seed"))})
			random.Read(page.Pix[:50*page.Stride])
			if err := e.Page(data, page, false); err != nil {
				t.Fatal(err)
			}
		}
		data.Write(e.Footer())
		if got := len(splitAll(data.Bytes(), newSplitter("", repeated(1)))); got != want {
			t.Fatalf("the document has %d pages, want %d", got, want)
		}
	})
}

func TestSensing(t *testing.T) {
	for _, c := range []struct {
		data string
		want int
	}{
		{"", 0},
		{"a", 1},
		{"%", 1},
		{"%!PS\n\f\f", 3},
		{"%PDF-1.7\f", 3},
		{"\xff\xd8\xff\xe0\f\f", 3},
		{"UNIRAST\x00\f\f", 3},
		{"UNI\f\f", 2},
		{"RaS2", 0},
		{"RaS2 not a header", 0},
		{"Ra\f", 1},
		{"^XA^FDa^XZ", 1},
		{"^XA^XZ^XA^MD9^XZ^XA^DFR:A.ZPL^FDa^XZ^XA^XFR:A.ZPL^XZ^XA^IDR:A.ZPL^FS^XZ", 1},
		{"~JA^XA^FDa^XZ\n^XA^FDb^PQ3^XZ", 4},
		{"^X\f", 1},
		{"\x1bE\x1b", 1},
		{"\x1bE", 0},
	} {
		if got := len(splitAll([]byte(c.data), newSplitter("", repeated(3)))); got != c.want {
			t.Errorf("%q has %d pages, want %d", c.data, got, c.want)
		}
	}
}

// Whatever a host sends, the printer does not fail, and it prints at most one page for each byte.
func FuzzSession(f *testing.F) {
	f.Add([]byte(threePages), false)
	f.Add([]byte("@PJL JOB START=2 END=\n@PJL ENTER LANGUAGE=ZPL\n^XA^PQ2^XZ"), true)
	f.Add([]byte("@PJL INFO\n@PJL USTATUS\n@PJL = \"\n@PJL INQUIRE :\n"), true)
	f.Fuzz(func(t *testing.T, sent []byte, duplex bool) {
		if bytes.Contains(bytes.ToUpper(sent), []byte("^PQ")) {
			sent = bytes.ReplaceAll(bytes.ToUpper(sent), []byte("^PQ"), []byte("^PR"))
		}
		p := NewJetDirect(Options{Duplex: duplex})
		pipes := newPipes()
		served := make(chan error)
		go func() { served <- p.Serve(pipes) }()
		host := pipes.dial()
		go io.Copy(io.Discard, host)
		host.Write(sent)
		host.Close()
		p.settled()
		if n := len(p.Pages()); n > len(sent) {
			t.Errorf("%d bytes are %d pages", len(sent), n)
		}
		p.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
}

// settled waits until the connection has been served.
func (p *JetDirect) settled() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.sessions) > 0 {
		p.cond.Wait()
	}
}

// splitAll returns the pages of a document.
func splitAll(data []byte, s splitter) (pages [][]byte) {
	add := func(p []byte) { pages = append(pages, p) }
	for _, b := range data {
		s.write(b, add)
	}
	s.rest(add)
	return pages
}
