package encode

import (
	"bufio"
	"cmp"
	"encoding/ascii85"
	"fmt"
	"io"
	"math"
	"strconv"
)

// postScript writes PostScript level 2, because some printers that claim level 3 fail on it. It avoids CCITTFaxDecode and bind for the
// same reason: docs/reference/quirks.md has the sources.
//
// Comments of the Document Structuring Conventions let spoolers find the pages.
type postScript struct {
	Setup
	pages int // so far
}

func newPostScript(s Setup) (language, error) {
	_, errTray := s.tray()
	_, errType := s.paperType()
	return &postScript{Setup: s}, cmp.Or(errTray, errType)
}

// pageDevice returns the keys and values for setpagedevice.
func (s Setup) pageDevice() (b []byte) {
	if s.Width > 0 {
		b = fmt.Appendf(b, " /PageSize [%d %d]", dots(s.Width, 72), dots(s.Height, 72))
	}
	if s.Sides != "" {
		b = fmt.Appendf(b, " /Duplex %t /Tumble %t", s.twoSided(), s.Sides == shortEdge)
	}
	if tray, ok := trays[s.Source]; ok {
		b = fmt.Appendf(b, " /ManualFeed %t", s.Source == "manual")
		if tray.postScript != noPosition {
			b = fmt.Appendf(b, " /MediaPosition %d", tray.postScript)
		}
	}
	if name, ok := paperTypes[s.Type]; ok {
		b = fmt.Appendf(b, " /MediaType (%s)", name)
	}
	return b
}

func (l *postScript) header() []byte {
	width, height := dots(l.Width, 72), dots(l.Height, 72)
	b := fmt.Appendf(nil, "%%!PS-Adobe-3.0\n%%%%BoundingBox: 0 0 %d %d\n", width, height)
	b = append(b, "%%LanguageLevel: 2\n%%DocumentData: Clean7Bit\n"...)
	if !l.FrameOnly {
		b = append(b, "%%Pages: (atend)\n"...)
	}
	b = append(b, "%%EndComments\n%%BeginProlog\n%%EndProlog\n%%BeginSetup\n"...)
	return fmt.Appendf(b, "<<%s >> setpagedevice\n%%%%EndSetup\n", l.pageDevice())
}

func (l *postScript) footer() []byte {
	if l.FrameOnly {
		return []byte("%%Trailer\n%%EOF\n")
	}
	return fmt.Appendf(nil, "%%%%Trailer\n%%%%Pages: %d\n%%%%EOF\n", l.pages)
}

func (l *postScript) page(w *bufio.Writer, p *picture, back bool) {
	l.pages++
	_, _ = fmt.Fprintf(w, "%%%%Page: %d %[1]d\n", l.pages)
	if l.Mixed && !back { // setpagedevice begins a new sheet
		_, _ = fmt.Fprintf(w, "%%%%BeginPageSetup\n<<%s >> setpagedevice\n%%%%EndPageSetup\n", l.pageDevice())
	}
	_, _ = fmt.Fprintf(w, "gsave 72 %d div dup scale\n", l.DPI) // the unit is a dot
	images := psImages{w: w, plain: l.Plain, mosaic: newMosaic(p, l.Setup, 2)}
	for _, a := range images.patches {
		images.paint(a)
	}
	for _, f := range images.fonts {
		psText(w, f, p.height, images.ink)
	}
	_, _ = w.WriteString("grestore showpage\n")
}

// psFont begins a Type 3 font whose unit is a dot. Each of its glyphs has a width, a height and bits, and hangs below its origin.
const psFont = `save %.4g setgray /Letters << /FontType 3 /FontMatrix [1 0 0 1 0 0] /FontBBox [0 0 0 0] /Encoding [0 1 255 { 3 string cvs cvn } for]
/BuildChar { exch /Glyphs get exch %d sub get aload pop 3 1 roll
0 0 0 3 index neg 5 index 0 setcachedevice true [1 0 0 -1 0 0] 5 -1 roll imagemask }
/Glyphs [
`

// psText defines a font, prints its words on a page of that height, and forgets it.
func psText(w *bufio.Writer, f font, height int, ink byte) {
	_, _ = fmt.Fprintf(w, psFont, psGray(ink), firstCode)
	var b []byte
	for _, g := range f.glyphs {
		b = append(b[:0], make([]byte, ascii85.MaxEncodedLen(len(g.bits)))...)
		_, _ = fmt.Fprintf(w, "[%d %d <~", g.size.X, g.size.Y)
		_, _ = (&wrapper{w: w}).Write(b[:ascii85.Encode(b, g.bits)])
		_, _ = w.WriteString("~>]\n")
	}
	_, _ = w.WriteString("] >> definefont setfont\n")
	for _, t := range f.words {
		b = fmt.Appendf(b[:0], "%d %d moveto <%x>\n[", t.at.X, height-t.at.Y, t.codes)
		for _, advance := range t.advances {
			b = append(strconv.AppendInt(b, int64(advance), 10), ' ')
		}
		_, _ = w.Write(append(b[:len(b)-1], "] xshow\n"...))
	}
	_, _ = w.WriteString("restore\n")
}

// psImages writes the patches of a page. It reuses its compressor, because a renderer collects no garbage within a sheet.
type psImages struct {
	w *bufio.Writer
	*mosaic
	plain  bool
	lzw    lzw
	packed []byte
}

// paint writes a patch as an image. In the PostScript, the data follows exec, flushfile skips what the image leaves unread, and
// restore frees the memory of the filters.
func (s *psImages) paint(a patch) {
	space, depth, decode, filter, operator := "Gray", 8, "0 1", "/LZWDecode", "image"
	if a.color {
		space, decode = "RGB", "0 1 0 1 0 1"
	}
	size, scale := a.size(), 1/float64(max(a.step, 1))
	if a.step == 0 {
		depth, decode, operator = 1, "1 0", fmt.Sprintf("%.4g setgray imagemask", psGray(s.ink)) // paints the ones
	}
	write := s.writeLZW
	if a.step == 0 || s.plain {
		filter, write = "/RunLengthDecode", s.writeRuns
	}
	_, _ = fmt.Fprintf(s.w, `save /Device%s setcolorspace /data currentfile /ASCII85Decode filter def
{ << /ImageType 1 /Width %d /Height %d /ImageMatrix [%g 0 0 %g %g %g] /BitsPerComponent %d /Decode [%s]
/DataSource data %s filter >> %s data flushfile } exec
`, space, size.X, size.Y, scale, -scale, float64(-a.Min.X)*scale, float64(s.height-a.Min.Y)*scale, depth, decode, filter, operator)
	text := ascii85.NewEncoder(&wrapper{w: s.w})
	write(text, a)
	_ = text.Close()
	_, _ = s.w.WriteString("~>\nrestore\n")
}

func (s *psImages) writeRuns(w io.Writer, a patch) {
	const endOfData = "\x80"
	for y := range a.size().Y {
		line := s.row(a, y)
		if a.step == 0 {
			line = line[:(a.Dx()+7)/8]
		}
		s.packed = packBits.pack(s.packed[:0], line, 1)
		_, _ = w.Write(s.packed)
	}
	_, _ = io.WriteString(w, endOfData)
}

func (s *psImages) writeLZW(w io.Writer, a patch) {
	_, _ = w.Write(s.lzw.begin(s.packed[:0]))
	for y := range a.size().Y {
		s.packed = s.lzw.add(s.packed[:0], s.row(a, y))
		_, _ = w.Write(s.packed)
	}
	_, _ = w.Write(s.lzw.end(s.packed[:0]))
}

// A wrapper breaks text into lines. Each begins with a space, because one that begins with %% would be taken for a comment.
type wrapper struct {
	w    *bufio.Writer
	free int // bytes that the line still takes
}

func (l *wrapper) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if l.free == 0 {
			_, _ = l.w.WriteString("\n ")
			l.free = 78
		}
		n := min(l.free, len(rest))
		_, _ = l.w.Write(rest[:n])
		rest = rest[n:]
		l.free -= n
	}
	return len(p), nil
}

// psGray returns a shade as an argument of setgray with four decimals. It rounds up, because Ghostscript rounds down to a shade.
func psGray(shade byte) float64 { return math.Ceil(float64(shade)*1e4/0xff) / 1e4 }
