package encode

import (
	"bufio"
	"cmp"
	"compress/zlib"
	"encoding/ascii85"
	"fmt"
)

// postScript writes PostScript. Printers need level 3, which they have had since 1997, because level 2 cannot decompress what
// zlib does. The document conforms to the Document Structuring Conventions 3.0, so that spoolers find its pages.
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
	b = append(b, "%%LanguageLevel: 3\n%%DocumentData: Clean7Bit\n%%Pages: (atend)\n%%EndComments\n%%BeginProlog\n%%EndProlog\n%%BeginSetup\n"...)
	return fmt.Appendf(b, "<<%s >> setpagedevice\n%%%%EndSetup\n", l.pageDevice())
}

func (l *postScript) footer() []byte {
	return fmt.Appendf(nil, "%%%%Trailer\n%%%%Pages: %d\n%%%%EOF\n", l.pages)
}

func (l *postScript) page(w *bufio.Writer, p *picture, back bool) {
	l.pages++
	_, _ = fmt.Fprintf(w, "%%%%Page: %d %[1]d\n", l.pages)
	if l.Mixed && !back { // setpagedevice begins a new sheet
		_, _ = fmt.Fprintf(w, "%%%%BeginPageSetup\n<<%s >> setpagedevice\n%%%%EndPageSetup\n", l.pageDevice())
	}
	space, decode := "Gray", "0 1"
	if l.Color {
		space, decode = "RGB", "0 1 0 1 0 1"
	}
	// Each pixel of the picture becomes one of the printer's. The data begins after exec, and flushfile reads its end.
	_, _ = fmt.Fprintf(w, `gsave 72 %d div dup scale /Device%s setcolorspace
/data currentfile /ASCII85Decode filter def
{ << /ImageType 1 /Width %d /Height %d /ImageMatrix [1 0 0 -1 0 %[4]d] /BitsPerComponent 8 /Decode [%s]
/DataSource data /FlateDecode filter >> image data flushfile } exec
`, l.DPI, space, p.width, p.height, decode)
	text := ascii85.NewEncoder(&wrapper{w: w})
	z, _ := zlib.NewWriterLevel(text, zlib.BestSpeed)
	for y := range p.height {
		_, _ = z.Write(p.line(y))
	}
	_ = z.Close()
	_ = text.Close()
	_, _ = w.WriteString("~>\ngrestore showpage\n")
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
