package encode

import (
	"bufio"
	"cmp"
	"encoding/ascii85"
	"fmt"
	"image"
	"math"
	"strconv"

	"printq/printer/render/internal/display"
)

// psList begins a page whose unit is a dot, and whose origin is the corner of a printer's dot at the top left. Each page defines its own
// procedures, so that it needs nothing from the header.
//
// PostScript paints every dot that a shape touches. B therefore shrinks a rectangle a little: a rounding error would widen a bar by a dot.
// F defines a Type 3 font from an array that has the operands of imagemask and setcachedevice for each glyph.
const psList = `save 72 %d div dup neg scale 0 %d transform round exch round exch itransform translate
/m /moveto load def /l /lineto load def /c /curveto load def /h /closepath load def
/B { 4 2 roll .1 add exch .1 add exch 4 2 roll .2 sub exch .2 sub exch } def /R { B rectfill } def
/X { m [ exch {} forall ] xshow } def /Y { m [ exch {} forall ] yshow } def
/F { 1 index exch << exch /Glyphs exch /FontType 3 /FontMatrix [1 0 0 1 0 0] /FontBBox [0 0 0 0] /Encoding [0 1 255 { 3 string cvs cvn } for]
/BuildChar { exch /Glyphs get exch %d sub get aload pop setcachedevice imagemask } >> definefont def } def
`

// psState is what a page has selected. Its zero value is the state after grestore.
type psState struct {
	clip  display.Clip
	color [3]byte
	font  int // from 1
	pen   string
}

func (l *postScript) list(w *bufio.Writer, items []display.Item, back bool) {
	l.beginPage(w, back)
	_, _ = fmt.Fprintf(w, psList, l.DPI, -l.bounds().Dy(), firstCode)
	p := psPage{w: w}
	fonts, numbers := fontsOf(items)
	for i, glyphs := range fonts {
		p.defineFont(i, glyphs)
	}
	p.do("0 setgray gsave")
	for _, it := range items {
		p.setClip(it.Clip)
		if it.Image != nil {
			p.place(l.samplesOf(it.Image))
			continue
		}
		if it.Color != p.color {
			p.color = it.Color
			p.setColor(l.shades(it.Color))
		}
		inFonts, masks := numbers.split(it.Letters)
		for t := range numbers.words(inFonts) {
			p.print(t)
		}
		for _, letter := range masks {
			p.do("save") // restore frees the string
			p.mask(letter)
			p.do("imagemask restore")
		}
		if len(it.Path) > 0 {
			p.paint(it, l.bounds())
		}
	}
	p.do("grestore restore showpage")
}

// do writes operands and an operator, and ends the line.
func (p *psPage) do(operator string, operands ...int) {
	b := p.w.AvailableBuffer()
	for _, n := range operands {
		b = append(strconv.AppendInt(b, int64(n), 10), ' ')
	}
	_, _ = p.w.Write(append(append(b, operator...), '\n'))
}

func (p *psPage) box(operator string, r image.Rectangle) {
	p.do(operator, r.Min.X, r.Min.Y, r.Dx(), r.Dy())
}

// text writes a string. That of a word stays on its line.
func (p *psPage) text(b []byte) {
	p.packed = append(p.packed[:0], make([]byte, ascii85.MaxEncodedLen(len(b)))...)
	_, _ = p.w.WriteString("<~")
	_, _ = (&wrapper{w: p.w, free: maxWord * 5 / 4}).Write(p.packed[:ascii85.Encode(p.packed, b)])
	_, _ = p.w.WriteString("~>")
}

func (p *psPage) defineFont(number int, glyphs []*display.Glyph) {
	_, _ = fmt.Fprintf(p.w, "/F%d [\n", number)
	for _, g := range glyphs {
		r := g.Box
		_ = p.w.WriteByte('[')
		p.mask(display.Letter{Glyph: g})
		p.do("]", 0, 0, r.Min.X, r.Min.Y, r.Max.X, r.Max.Y)
	}
	p.do("] F")
}

// mask writes the operands of imagemask.
func (p *psPage) mask(l display.Letter) {
	r := l.Box.Add(l.At)
	_, _ = fmt.Fprintf(p.w, "%d %d true[1 0 0 1 %d %d]", r.Dx(), r.Dy(), -r.Min.X, -r.Min.Y)
	p.text(l.Bits)
}

func (p *psPage) print(t word) {
	if p.font != t.font+1 {
		p.font = t.font + 1
		_, _ = fmt.Fprintf(p.w, "F%d setfont\n", t.font)
	}
	p.text(t.codes)
	p.text(t.advances)
	if t.down {
		p.do("Y", t.at.X, t.at.Y)
	} else {
		p.do("X", t.at.X, t.at.Y)
	}
}

func (p *psPage) setClip(c display.Clip) {
	if c == p.clip {
		return
	}
	p.psState = psState{clip: c}
	p.do("grestore gsave")
	if c != (display.Clip{}) {
		p.box("B rectclip", c.Box)
	}
	if c.Path != nil {
		p.trace(*c.Path, "clip newpath")
	}
}

// setColor rounds up, because Ghostscript rounds down to a shade.
func (p *psPage) setColor(shades []byte) {
	for _, v := range shades {
		_, _ = fmt.Fprintf(p.w, "%.4g ", math.Ceil(float64(v)*1e4/0xff)/1e4)
	}
	if len(shades) == 1 {
		p.do("setgray")
	} else {
		p.do("setrgbcolor")
	}
}

func (p *psPage) paint(it display.Item, sheet image.Rectangle) {
	switch r, isBox := it.Path.Box(); {
	case it.Pen != nil:
		n := it.Pen
		if pen := fmt.Sprintf("%d %d setdash %d setlinewidth %d setlinecap %d setlinejoin", n.Dashes, n.Phase, n.Width, n.Cap, n.Join); pen != p.pen {
			p.pen = pen
			p.do(pen)
		}
		p.trace(it.Path, "stroke")
	case isBox:
		if r.Intersect(sheet).Overlaps(cmp.Or(it.Clip.Box, sheet)) { // Ghostscript paints a line of a rectangle that only touches the clip
			p.box("R", r)
		}
	case it.EvenOdd:
		p.trace(it.Path, "eofill")
	default:
		p.trace(it.Path, "fill")
	}
}

// trace writes a path and the operator that uses it.
func (p *psPage) trace(path display.Path, operator string) {
	for ; len(path) > 0; path = path[1:] {
		switch s := path[0]; s.Op {
		case display.Move:
			p.do("m", s.X, s.Y)
		case display.Line:
			p.do("l", s.X, s.Y)
		case display.Curve:
			p.do("c", s.X, s.Y, path[1].X, path[1].Y, path[2].X, path[2].Y)
			path = path[2:]
		case display.Close:
			p.do("h")
		}
	}
	p.do(operator)
}

func (p *psPage) place(m *samples) {
	corner, size := m.upright()
	_, _ = fmt.Fprintf(p.w, "gsave %d %d translate %d rotate %d %d scale\n", corner.X, corner.Y, 90*m.Turns, size.X, size.Y)
	p.image(m, [6]int{0: m.Size.X, 3: m.Size.Y})
	p.do("grestore")
}
