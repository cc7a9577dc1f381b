package encode

import (
	"bufio"
	"cmp"
	"encoding/ascii85"
	"fmt"
	"io"

	known "printq/printer/language"
)

// postScript writes PostScript level 2, because some printers that claim level 3 fail on it. It avoids CCITTFaxDecode and bind for the
// same reason: docs/internals/quirks.md has the sources. Nothing is compressed twice, which CUPS avoids, too.
//
// Comments of the Document Structuring Conventions let spoolers find the pages.
type postScript struct {
	Setup
	pages int // so far
}

func newPostScript(s Setup) (lister, error) {
	_, errTray := s.tray()
	_, errType := s.paperType()
	return &postScript{Setup: s}, cmp.Or(errTray, errType)
}

// pageDevice returns the keys and values for setpagedevice.
func (s Setup) pageDevice() (b []byte) {
	if s.Width > 0 {
		b = fmt.Appendf(b, " /PageSize [%d %d]", known.Dots(s.Width, 72), known.Dots(s.Height, 72))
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
	width, height := known.Dots(l.Width, 72), known.Dots(l.Height, 72)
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

func (l *postScript) beginPage(w *bufio.Writer, back bool) {
	l.pages++
	_, _ = fmt.Fprintf(w, "%%%%Page: %d %[1]d\n", l.pages)
	if l.Mixed && !back { // setpagedevice begins a new sheet
		_, _ = fmt.Fprintf(w, "%%%%BeginPageSetup\n<<%s >> setpagedevice\n%%%%EndPageSetup\n", l.pageDevice())
	}
}

func (l *postScript) page(w *bufio.Writer, p *picture, back bool) {
	l.beginPage(w, back)
	_, _ = fmt.Fprintf(w, "gsave 72 %d div dup scale\n", l.DPI) // the unit is a dot
	m := p.samples(l.Plain)
	(&psPage{w: w, plain: l.Plain}).image(m, [6]int{1, 0, 0, -1, -m.Box.Min.X, p.height - m.Box.Min.Y})
	_, _ = w.WriteString("grestore showpage\n")
}

// A psPage writes the content of a page. It reuses its compressor for all images.
type psPage struct {
	w *bufio.Writer
	psState
	plain  bool
	lzw    lzw
	packed []byte
}

// image writes an image, with its data inline after the operator exec. The operator flushfile skips any unread data, and restore
// frees the filters.
func (p *psPage) image(m *samples, matrix [6]int) {
	space := "Gray"
	decode := "0 1"
	filter := "/LZWDecode"
	write := p.writeLZW
	if m.bits == 24 {
		space, decode = "RGB", "0 1 0 1 0 1"
	}
	if m.JPEG {
		filter, write = "/DCTDecode", func(w io.Writer, m *samples) { _, _ = w.Write(m.Data) }
	} else if p.plain || m.bits == 1 {
		filter, write = "/RunLengthDecode", p.writeRuns
	}
	_, _ = fmt.Fprintf(p.w, `save /Device%s setcolorspace /data currentfile /ASCII85Decode filter def
{ << /ImageType 1 /Width %d /Height %d /ImageMatrix %d /BitsPerComponent %d /Decode [%s]
/DataSource data %s filter >> image data flushfile } exec
`, space, m.Size.X, m.Size.Y, matrix, min(m.bits, 8), decode, filter)
	text := ascii85.NewEncoder(&wrapper{w: p.w})
	write(text, m)
	_ = text.Close()
	_, _ = p.w.WriteString("~>\nrestore\n")
}

func (p *psPage) writeRuns(w io.Writer, m *samples) {
	for y := range m.Size.Y {
		p.packed = packBits.pack(p.packed[:0], m.line(y), 1)
		_, _ = w.Write(p.packed)
	}
	_, _ = io.WriteString(w, "\x80") // the end of the data
}

func (p *psPage) writeLZW(w io.Writer, m *samples) {
	_, _ = w.Write(p.lzw.begin(p.packed[:0]))
	for y := range m.Size.Y {
		p.packed = p.lzw.add(p.packed[:0], m.line(y))
		_, _ = w.Write(p.packed)
	}
	_, _ = w.Write(p.lzw.end(p.packed[:0]))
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
