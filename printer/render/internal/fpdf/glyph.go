package fpdf

import (
	"image"
	"math"
	"slices"

	"printq/printer/render/internal/display"
)

const (
	// maxGlyph is the width and height of the scratch page on which glyphs are rendered, in dots.
	maxGlyph = display.MaxGlyph
	// maxGlyphBytes limits the memory for the glyphs of a page. It holds a page of different Chinese characters at 600 dpi.
	// Each glyph counts at least glyphBytes.
	maxGlyphBytes, glyphBytes = 16 << 20, 512
	// phases is how many places within a dot a glyph can have along its baseline.
	phases = 4
)

// A shape is all that decides on the dots of a glyph.
type shape struct {
	font   handle
	code   uint32
	toDots [4]float32 // from ems, with y downwards
	phase  [2]uint8   // where its origin is within a dot
	sharp  bool       // it has whole dots only
}

// A glyph is a rendered shape.
type glyph struct {
	bounds box             // in ems, as PDFium reports them
	ink    image.Rectangle // in dots from the origin
	cover  []byte          // of each dot of ink, from 0 to 255
	dots   *display.Glyph  // of a sharp shape that has ink
}

// A glyphCache renders each glyph once. It keeps the glyphs of the current page and of the one before.
type glyphCache struct {
	*library
	document      handle
	scratch       *Document
	now, previous generation
}

type generation struct {
	glyphs map[shape]*glyph // nil: it cannot be stamped
	// texts has a text object for each font, or 0. It keeps the font loaded, so that no other one gets its address.
	texts map[handle]handle
	bytes int
}

// turnGlyphs begins a page.
func (d *Document) turnGlyphs() {
	if d.glyphs == nil {
		d.glyphs = &glyphCache{library: d.library, document: d.document, scratch: d.newScratch(maxGlyph)}
	}
	d.glyphs.turn()
}

func (c *glyphCache) turn() {
	for _, text := range c.previous.texts {
		c.call("FPDFPageObj_Destroy", text)
	}
	c.previous, c.now = c.now, generation{glyphs: map[shape]*glyph{}, texts: map[handle]handle{}}
}

func (c *glyphCache) close() {
	if c == nil {
		return
	}
	c.turn()
	c.turn()
	c.scratch.discard()
}

// glyph returns nil for a shape that cannot be stamped. The result does not depend on earlier pages.
func (c *glyphCache) glyph(s shape) *glyph {
	g, known := c.now.glyphs[s]
	if known || c.now.bytes > maxGlyphBytes {
		return g
	}
	text := c.text(s.font)
	if text == 0 {
		return nil
	}
	if g, known = c.previous.glyphs[s]; !known {
		g = c.render(text, s)
	}
	c.now.glyphs[s] = g
	c.now.bytes += glyphBytes
	if g != nil {
		c.now.bytes += len(g.cover)
	}
	return g
}

// text returns a text object of size 1 in a font.
func (c *glyphCache) text(font handle) handle {
	text, known := c.now.texts[font]
	if known {
		return text
	}
	if c.scratch.page != 0 {
		text = c.call("FPDFPageObj_CreateTextObj", c.document, font, math.Float32bits(1))
	}
	if text != 0 && c.call("FPDFTextObj_GetFont", text) != font {
		c.call("FPDFPageObj_Destroy", text)
		text = 0
	}
	c.now.texts[font] = text
	return text
}

// spell gives a text one character, and returns its bounds in ems.
func (c *glyphCache) spell(text handle, code uint32) (bounds box, ok bool) {
	c.setMatrix(text, identity)
	c.poke(c.out, code)
	ok = c.call("FPDFText_SetCharcodes", text, c.out, 1) != 0 && slices.Equal(c.codes(text), []uint32{code})
	return c.scratch.bounds(text), ok
}

// renderText renders a text alone, in gray on white paper or in color on none. The matrix leads from ems to the dots of the bitmap.
func (c *glyphCache) renderText(text handle, m matrix, size image.Point, gray bool) (Bitmap, error) {
	m = m.then(upsideDown(maxGlyph))
	c.setMatrix(text, m)
	c.call("FPDFPage_InsertObject", c.scratch.page, text)
	defer c.call("FPDFPage_RemoveObject", c.scratch.page, text)
	var paper handle = transparent
	if gray {
		paper = white
	}
	return c.scratch.renderOn(paper, image.Pt(maxGlyph, maxGlyph), image.Rectangle{Max: size}, gray)
}

// strays reports whether a Type 3 glyph paints outside its bounds, which PDFium takes from the font on trust. It looks up to
// three times their size away.
func (c *glyphCache) strays(font handle, code uint32) bool {
	const size, margin = 16, 48 // dots
	text := c.text(font)
	if text == 0 {
		return false
	}
	b, ok := c.spell(text, code)
	zoom := size / max(b.width(), b.height())
	if !ok || math.IsInf(zoom, 0) {
		return false
	}
	m := shift(-b.left, -b.top).then(scale(zoom, -zoom)).then(shift(margin, margin))
	bitmap, err := c.renderText(text, m, image.Pt(size+2*margin, size+2*margin), true)
	if err != nil {
		return false
	}
	defer bitmap.Free()
	return !inkOf(bitmap.Image().(*image.Gray)).In(b.transform(m).dots().Inset(-2))
}

// render has PDFium render a shape as it would on the page.
func (c *glyphCache) render(text handle, s shape) *glyph {
	bounds, ok := c.spell(text, s.code)
	if !ok {
		return nil
	}
	g := &glyph{bounds: bounds}
	m := matrix{float64(s.toDots[0]), float64(s.toDots[1]), float64(s.toDots[2]), float64(s.toDots[3])}
	m[4], m[5] = float64(s.phase[0])/phases, float64(s.phase[1])/phases
	// A substitute for a font or a glyph can exceed the bounds.
	window := g.bounds.with(point{-0.2, -0.3}).with(point{1.1, 1}).transform(m).dots().Inset(-4)
	if window.Dx() > maxGlyph || window.Dy() > maxGlyph {
		return nil
	}
	m = m.then(shift(-float64(window.Min.X), -float64(window.Min.Y)))
	type3 := !c.into(1, "FPDFFont_GetFontData", s.font, 0, 0) || c.word(0) == 0
	if type3 && (!s.sharp || !c.isStencil(text, m, window.Size())) {
		return nil
	}
	bitmap, err := c.renderText(text, m, window.Size(), true)
	if err != nil {
		return nil
	}
	defer bitmap.Free()
	picture := bitmap.Image().(*image.Gray)
	ink := inkOf(picture)
	if !ink.In(picture.Rect.Inset(1)) || type3 && ink.Empty() && g.bounds.height() > 0 {
		return nil
	}
	width := (ink.Dx() + 7) &^ 7 // for paintGray
	g.cover = make([]byte, width*ink.Dy())
	for y := range ink.Dy() {
		for x, shade := range picture.Pix[picture.PixOffset(ink.Min.X, ink.Min.Y+y):][:ink.Dx()] {
			g.cover[y*width+x] = ^shade
		}
	}
	g.ink = image.Rect(0, 0, width, ink.Dy()).Add(ink.Min).Add(window.Min)
	if s.sharp {
		g.sharpen()
	}
	return g
}

// isStencil reports whether a text paints only its own color. A Type 3 glyph may paint anything.
func (c *glyphCache) isStencil(text handle, m matrix, size image.Point) bool {
	const red, green, blue = 201, 53, 107 // unlikely in a glyph
	c.call("FPDFPageObj_SetFillColor", text, red, green, blue, 0xff)
	defer c.call("FPDFPageObj_SetFillColor", text, 0, 0, 0, 0xff)
	bitmap, err := c.renderText(text, m, size, false)
	if err != nil {
		return false
	}
	defer bitmap.Free()
	var most byte
	for p := range slices.Chunk(bitmap.Image().(*image.RGBA).Pix, 4) {
		most = max(most, p[3])
		if p[3] != 0 && [3]byte(p) != [3]byte{red, green, blue} {
			return false
		}
	}
	return most == 0 || most >= 0xf0
}

// sharpen reduces a glyph to whole dots.
func (g *glyph) sharpen() {
	if g.dots = display.NewGlyph(&image.Alpha{Pix: g.cover, Stride: g.ink.Dx(), Rect: g.ink}); g.dots == nil {
		g.ink = image.Rectangle{}
		return
	}
	g.ink, g.cover = g.dots.Box, g.cover[:8*len(g.dots.Bits)]
	g.ink.Max.X += -g.ink.Dx() & 7
	for i := range g.cover {
		g.cover[i] = -(g.dots.Bits[i/8] >> (7 - i%8) & 1)
	}
}

func inkOf(p *image.Gray) image.Rectangle { return display.Ink(p.Pix, p.Rect.Max, p.Stride, 1) }
