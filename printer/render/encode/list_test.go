package encode_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"printq/integration/paper"
	"printq/printer/document"
	"printq/printer/render/encode"
	"printq/printer/render/internal/display"
)

// card is a sheet of two inches a side, at 300 dpi.
var card = image.Rect(0, 0, 600, 600)

func cardSetup(format string, color bool) encode.Setup {
	return encode.Setup{Format: format, DPI: 300, Color: color, Width: 5080, Height: 5080}
}

// writeLists is like write.
func writeLists(t *testing.T, s encode.Setup, pages ...[]display.Item) []byte {
	t.Helper()
	e, err := encode.New(s)
	if err != nil {
		t.Fatal(err)
	}
	b := bytes.NewBuffer(e.Header())
	for i, items := range pages {
		if err := e.List(b, items, i%2 == 1 && s.Sides != ""); err != nil {
			t.Fatal(err)
		}
	}
	return append(b.Bytes(), e.Footer()...)
}

// scatter returns overlapping bars, letters and images, some of them clipped. Every dot of these is defined.
func scatter(seed uint64, n int) (items []display.Item) {
	random := rand.New(rand.NewPCG(seed, 1))
	point := func(from, to int) image.Point { return image.Pt(from+random.IntN(to-from), from+random.IntN(to-from)) }
	box := func(at image.Point, size int) image.Rectangle { return image.Rectangle{at, at.Add(point(1, size))} }
	noise := func(n int) (b []byte) {
		for range n {
			b = append(b, byte(random.Uint32()))
		}
		return b
	}
	var glyphs [300]display.Glyph // more than one font holds
	for i := range glyphs {
		r := box(point(-20, 5), 36)
		glyphs[i] = display.Glyph{Box: r, Bits: noise((r.Dx() + 7) / 8 * r.Dy())}
		for line := range slices.Chunk(glyphs[i].Bits, (r.Dx()+7)/8) {
			line[len(line)-1] &= 0xff << (-r.Dx() & 7)
		}
	}
	for range n {
		it, at := display.Item{Color: [][3]byte{{}, {0x55, 0x55, 0x55}, {0xff, 0xff, 0xff}, {0xc0, 0x2a, 0x10}}[random.IntN(4)]}, point(-30, 600)
		if random.IntN(4) == 0 {
			it.Clip.Box = box(at.Add(point(-20, 5)), 90)
		}
		switch random.IntN(3) {
		case 0:
			it.Path = display.Box(box(at, 3<<random.IntN(6)))
		case 1:
			way, kinds := []image.Point{{1, 0}, {0, 1}, {-1, 0}, {0, -1}}[random.IntN(4)], 1+random.IntN(len(glyphs))
			for range 1 + random.IntN(120) {
				it.Letters = append(it.Letters, display.Letter{Glyph: &glyphs[random.IntN(kinds)], At: at})
				if at = at.Add(way.Mul(random.IntN(20))); random.IntN(60) == 0 {
					at = at.Add(way.Mul(random.IntN(600) - 300)).Add(point(0, 2))
				}
			}
		case 2:
			size, depth := point(1, 30), 1+2*random.IntN(2)
			data := noise(size.X * size.Y * depth)
			for i := range len(data) * random.IntN(2) {
				data[i] = data[i-i%depth] & 1 * 0xff
			}
			it.Image = &display.Image{Box: image.Rectangle{at, at.Add(size.Mul(1 + random.IntN(3)))}, Size: size, Depth: depth, Data: data}
		}
		items = append(items, it)
	}
	return items
}

// painted is a naive model of a printer for the items of scatter.
func painted(items []display.Item, inColor bool) *image.RGBA {
	page := image.NewRGBA(card)
	draw.Draw(page, card, image.White, image.Point{}, draw.Src)
	for _, it := range items {
		fill := func(r image.Rectangle, at func(x, y int) []byte) {
			for i := range r.Dx() * r.Dy() {
				x, y := i%r.Dx(), i/r.Dx()
				c, dot := at(x, y), r.Min.Add(image.Pt(x, y))
				if len(c) == 3 && !inColor {
					c = []byte{byte((30*int(c[0]) + 59*int(c[1]) + 11*int(c[2])) / 100)}
				}
				if len(c) > 0 && (it.Clip.Box.Empty() || dot.In(it.Clip.Box)) {
					page.SetRGBA(dot.X, dot.Y, color.RGBA{c[0], c[len(c)/2], c[len(c)-1], 0xff})
				}
			}
		}
		if r, is := it.Path.Box(); is {
			fill(r, func(_, _ int) []byte { return it.Color[:] })
		}
		for _, l := range it.Letters {
			fill(l.Box.Add(l.At), func(x, y int) []byte { return it.Color[:3*(l.Bits[y*((l.Box.Dx()+7)/8)+x/8]>>(7-x%8)&1)] })
		}
		if m := it.Image; m != nil {
			fill(m.Box, func(x, y int) []byte {
				return m.Data[(y*m.Size.Y/m.Box.Dy()*m.Size.X+x*m.Size.X/m.Box.Dx())*m.Depth:][:m.Depth]
			})
		}
	}
	return page
}

// forLanguages runs a test for each way to write a list.
func forLanguages(t *testing.T, test func(*testing.T, encode.Setup)) {
	for _, format := range []string{document.PostScript, document.PCLXL} {
		for _, color := range []bool{false, true} {
			t.Run(testName(format, color), func(t *testing.T) { test(t, cardSetup(format, color)) })
		}
	}
	s := cardSetup(document.PCLXL, true)
	s.Stored = true
	t.Run("stored", func(t *testing.T) { test(t, s) })
}

// listed returns what a list prints after another page, which has other glyphs.
func listed(t *testing.T, s encode.Setup, items []display.Item) image.Image {
	t.Helper()
	return decoded(t, s, writeLists(t, s, items), writeLists(t, s, scatter(0, 20), items), 2)
}

func TestListHasEveryDot(t *testing.T) {
	column := &display.Image{Box: image.Rect(9, 9, 29, 15), Size: image.Pt(1, 3), Depth: 1, Data: []byte{0xff, 0, 0xff}}
	items := append(scatter(1, 200), display.Item{Image: column})
	forLanguages(t, func(t *testing.T, s encode.Setup) {
		if err := unlike(painted(items, s.Color), listed(t, s, items), 1); err != nil {
			t.Error(err)
		}
	})
}

// A printer keeps only so many glyphs. The others print the same dots as masks.
func TestListWithMoreGlyphsThanFontsHold(t *testing.T) {
	items := scatter(3, 60)
	var filler display.Item // leaves room for only some of the other glyphs
	for range 20 {
		blank := &display.Glyph{Box: image.Rect(0, 0, 400, 498), Bits: make([]byte, 50*498)}
		filler.Letters = append(filler.Letters, display.Letter{Glyph: blank})
	}
	items = append([]display.Item{filler}, items...)
	forLanguages(t, func(t *testing.T, s encode.Setup) {
		if err := unlike(painted(items, s.Color), listed(t, s, items), 1); err != nil {
			t.Error(err)
		}
		glyph := map[string]string{document.PostScript: "\n[", document.PCLXL: "\xf8\xa3\x53"}[s.Format]
		if n := bytes.Count(writeLists(t, s, items), []byte(glyph)); n <= 20 || n > 100 {
			t.Errorf("the fonts have %d glyphs, want the first 20 and a few more", n)
		}
	})
}

// An image has a palette up to 256 colors.
func TestPalette(t *testing.T) {
	s := cardSetup(document.PCLXL, true)
	for _, colors := range []int{256, 257} {
		m := &display.Image{Box: image.Rect(0, 0, 99, colors), Size: image.Pt(99, colors), Depth: 3}
		for y := range colors {
			m.Data = append(m.Data, bytes.Repeat([]byte{byte(y >> 8), byte(y % 251), byte(y)}, m.Size.X)...)
		}
		items := append([]display.Item{{Image: m}}, scatter(2, 12)...)
		if err := unlike(painted(items, true), listed(t, s, items), 0); err != nil {
			t.Errorf("%d colors: %v", colors, err)
		}
		if size := len(writeLists(t, s, items[:1])); colors == 256 && size > 3000 {
			t.Errorf("the image takes %d bytes", size)
		}
	}
}

// Bars keep their width and their distance on A4, whose height is no whole number of dots, and on a finer printer.
func TestBarsInPostScript(t *testing.T) {
	var items []display.Item
	for at := 10; at < 3400; at += 7 {
		items = append(items, display.Item{Path: display.Box(image.Rect(0, 0, 1, 3).Add(image.Pt(at*2/3, at)))})
	}
	file := saved(t, writeLists(t, a4(document.PostScript, 300, false), items))
	for _, scale := range []int{1, 2} {
		page := run(t, "gs", "-q", fmt.Sprint("-r", 300*scale), "-sDEVICE=pgmraw", "-o", "-", file)
		if got, want := bytes.Count(page, []byte{0}), 3*scale*scale*len(items); got != want {
			t.Errorf("%d dpi: the bars have %d dots, want %d", 300*scale, got, want)
		}
	}
}

func figure(op display.Op, xy ...int) (p display.Path) {
	for at := range slices.Chunk(xy, 2) {
		p = append(p, display.Step{Op: op, Point: image.Pt(at[0], at[1])})
	}
	p[0].Op = display.Move
	return p
}

func shapes() []display.Item {
	ring := func(x int) display.Path {
		return append(display.Box(image.Rect(x, 10, x+90, 100)), display.Box(image.Rect(x+30, 40, x+60, 70))...)
	}
	waves := []int{-40, 200} // more points than one operator takes
	for x := -40; x < 600; x += 40 {
		waves = append(waves, x, 120, x+40, 120, x+40, 200)
	}
	return []display.Item{
		{Path: ring(10), EvenOdd: true},
		{Path: ring(110)},
		{Path: figure(display.Line, 10, 550, 500, 550), Pen: &display.Pen{Width: 10, Dashes: []int{40, 20}, Phase: 10}},
		{Path: display.Box(image.Rect(220, 20, 300, 100)), Pen: &display.Pen{Width: 10}},
		{Path: figure(display.Line, 350, 40, 450, 40, 450, 90), Pen: &display.Pen{Width: 40, Cap: 2, Join: 1}},
		{Path: display.Box(card), Clip: display.Clip{Box: card, Path: new(figure(display.Line, 10, 300, 110, 300, 10, 400))}},
		{Path: display.Box(card), Clip: display.Clip{Box: image.Rect(0, 0, 600, 350), Path: new(figure(display.Line, 210, 300, 310, 300, 210, 400))}},
		{Path: figure(display.Curve, waves...)},
	}
}

func TestShapes(t *testing.T) {
	forLanguages(t, func(t *testing.T, s encode.Setup) {
		probes := map[string][2]image.Point{ // a black and a white dot
			"even-odd": {{39, 50}, {40, 50}}, "winding": {{150, 50}, {200, 50}}, "stroke": {{215, 50}, {225, 50}},
			"clip": {{20, 380}, {90, 380}}, "clip's box": {{220, 349}, {220, 350}}, "clip's path": {{260, 340}, {280, 340}},
			"curve": {{540, 143}, {540, 137}},
		}
		if _, err := exec.LookPath("gpcl6"); err == nil || s.Format == document.PostScript {
			probes["dash"], probes["cap and join"] = [2]image.Point{{62, 550}, {42, 550}}, [2]image.Point{{332, 22}, {468, 22}}
		}
		page := pixelsOf(listed(t, s, shapes()))
		for name, p := range probes {
			if black, white := page.at(p[0].X, p[0].Y, 1), page.at(p[1].X, p[1].Y, 1); black != 0 || white != 0xff {
				t.Errorf("%s: black is %#x, and white is %#x", name, black, white)
			}
		}
	})
}

// photos returns a JPEG in each of its turns, and the same as pixels.
func photos(t *testing.T, inColor bool) (items, plain []display.Item) {
	m := display.Image{Size: image.Pt(31, 16), Depth: 1}
	if inColor {
		m.Depth = 3
	}
	for i := range m.Size.X * m.Size.Y {
		v := byte(4*(i%m.Size.X) + 5*(i/m.Size.X))
		m.Data = append(m.Data, []byte{v + 50, v, v + 20}[:m.Depth]...)
	}
	var file bytes.Buffer
	if err := jpeg.Encode(&file, imageOf(m.Data, image.Rectangle{Max: m.Size}), &jpeg.Options{Quality: 100}); err != nil {
		t.Fatal(err)
	}
	for turns := range 4 {
		turned := m.Turned(turns)
		turned.Box = image.Rectangle{Max: turned.Size.Mul(3)}.Add(image.Pt(130*turns-6, 50))
		plain = append(plain, display.Item{Image: turned})
		items = append(items, display.Item{Image: &display.Image{Box: turned.Box, Turns: turns, Size: m.Size, Depth: m.Depth, JPEG: true, Data: file.Bytes()}})
	}
	return items, plain
}

// A JPEG is turned, and what follows it is not.
func TestJPEG(t *testing.T) {
	forLanguages(t, func(t *testing.T, s encode.Setup) {
		s.JPEG = true
		items, plain := photos(t, s.Color)
		after := scatter(2, 12)
		if err := unlike(painted(append(plain, after...), s.Color), listed(t, s, append(items, after...)), 4); err != nil {
			t.Error(err)
		}
	})
}

func TestListRefusals(t *testing.T) {
	items, _ := photos(t, true)
	for name, change := range map[string]func(*encode.Setup){
		"no JPEG":    func(s *encode.Setup) { s.JPEG = false },
		"monochrome": func(s *encode.Setup) { s.Color = false },
		"plain":      func(s *encode.Setup) { s.Plain = true },
		"coarse":     func(s *encode.Setup) { s.DPI = 150 },
		"banner":     func(s *encode.Setup) { s.Height = 300_000 },
		"raster":     func(s *encode.Setup) { s.Format = document.PWG },
	} {
		s := cardSetup(document.PCLXL, true)
		s.JPEG = true
		change(&s)
		e, err := encode.New(s)
		if err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		if err := e.List(&b, items, false); !errors.Is(err, errors.ErrUnsupported) || b.Len() > 0 {
			t.Errorf("%s: %v, after %d bytes", name, err, b.Len())
		}
	}
}

// A list selects its paper and its side as an image does.
func TestListSelectsSheet(t *testing.T) {
	for format, commands := range map[string]map[string]int{
		document.PostScript: {"%%BeginPageSetup\n<< /PageSize [144 144] /Duplex true": 2, "\n%%Page: ": 3, "%%Pages: 3": 1},
		document.PCLXL:      {"\x00\xf8\x36\x43": 2, "\x01\xf8\x36\x43": 1, "XL;1;1\n": 1},
	} {
		s := cardSetup(format, false)
		s.Mixed, s.Sides = true, "two-sided-long-edge"
		for command, want := range commands {
			if got := bytes.Count(writeLists(t, s, nil, nil, nil), []byte(command)); got != want {
				t.Errorf("%q occurs %d times, want %d", command, got, want)
			}
		}
	}
}

// A stored page that is cut off paints nothing, unless all of it has arrived.
func TestStoredPageThatIsCutOff(t *testing.T) {
	s := cardSetup(document.PCLXL, false)
	s.Stored = true
	data := writeLists(t, s, shapes()[:2])
	whole, err := paper.Picture(data)
	if err != nil || whole.Rect.Empty() {
		t.Fatalf("the page is empty: %v", err)
	}
	for n := range data {
		if got, err := paper.Picture(data[:n]); err == nil && !got.Rect.Empty() && !bytes.Equal(got.Pix, whole.Pix) {
			t.Fatalf("%d of %d bytes paint a part of the page", n, len(data))
		}
	}
	if !bytes.HasPrefix(data, []byte(") HP-PCL XL;2;0\n")) || !bytes.HasSuffix(data, []byte("\xf8\x8b\x5f\x44\x49\x42")) {
		t.Error("the document lacks class 2.0 or RemoveStream")
	}
}

func TestLargePageIsNotStored(t *testing.T) {
	s := cardSetup(document.PCLXL, false)
	s.JPEG = true
	items := []display.Item{{Image: &display.Image{Box: card, Size: card.Max, Depth: 1, JPEG: true, Data: make([]byte, 4<<20)}}}
	direct := writeLists(t, s, items)
	if s.Stored = true; !bytes.Equal(writeLists(t, s, items), direct) {
		t.Error("the page differs from one that is not stored")
	}
}

// GhostPCL has passed the tests of this file with these bytes. See seen.
func TestGhostPCLHasSeenLists(t *testing.T) {
	s := cardSetup(document.PCLXL, true)
	s.JPEG, s.Stored = true, true
	turned, _ := photos(t, true)
	for _, it := range turned {
		it.Image.Data = nil // it depends on the version of Go
	}
	if hash := fmt.Sprintf("%x", sha256.Sum256(writeLists(t, s, scatter(1, 200), shapes(), turned))); hash != seen["pxl/lists"] {
		t.Errorf("GhostPCL has not seen this document, whose hash is %s", hash)
	}
}

func saved(t *testing.T, data []byte) string {
	file := filepath.Join(t.TempDir(), "document")
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
