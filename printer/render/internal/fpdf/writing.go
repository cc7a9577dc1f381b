package fpdf

import (
	"bytes"
	"image"
	"maps"
	"math"
	"slices"
)

const (
	// minSharp is the smallest em, in dots, whose letters do not need gray edges: just below 9 points at 300 dpi.
	minSharp = 36
	// A font is classified by its characters on the page, rendered upright with an em of sampleEm dots.
	sampleEm = 64
)

// StampWriting is [Document.StampText] with sharp glyphs, for resolutions at which half a dot matters. It leaves small text to PDFium,
// and also fonts that may be barcodes.
func (d *Document) StampWriting(size image.Point) (light bool) {
	d.turnGlyphs()
	var fonts []handle                    // in a fixed order, because the cache of glyphs may fill up
	codes := map[handle]map[uint32]bool{} // by font
	d.walk(textObject, func(o object) {
		if f := d.fontOf(o.handle); o.parent == nil && !f.type3 && !f.scanned {
			used := codes[f.handle]
			if used == nil {
				used = map[uint32]bool{}
				codes[f.handle], fonts = used, append(fonts, f.handle)
			}
			for _, code := range d.codes(o.handle) {
				used[code] = true
			}
		}
	})
	writing := map[handle]bool{}
	for _, font := range fonts {
		writing[font] = d.isWriting(font, slices.Sorted(maps.Keys(codes[font])))
	}
	toDots := d.toDots(size)
	return d.stampText(size, true, func(text handle) bool {
		m := d.matrixOf(text).then(toDots)
		em := math.Abs(d.scalar("FPDFTextObj_GetFontSize", text)) * min(math.Hypot(m[0], m[1]), math.Hypot(m[2], m[3]))
		return em >= minSharp && writing[d.call("FPDFTextObj_GetFont", text)]
	})
}

// Writing returns the bounds of the glyphs that StampWriting has stamped.
func (d *Document) Writing() (letters []image.Rectangle) {
	for _, s := range d.stamps {
		letters = append(letters, s.dots.Box.Add(s.at.Min.Sub(s.ink.Min)))
	}
	return letters
}

// isWriting reports whether these characters of a font are for people to read. The name of an embedded font often does not show that
// it is a barcode. But a barcode font has mostly straight glyphs, or groups of bars.
func (d *Document) isWriting(font handle, codes []uint32) bool {
	var inked, curved int
	for _, code := range codes {
		switch g := d.glyphs.glyph(shape{font: font, code: code, toDots: [4]float32{sampleEm, 0, 0, -sampleEm}}); {
		case g == nil || g.hasBars():
			return false
		case g.ink.Empty():
			continue
		case 2*g.changes(0, g.ink.Dy()) > g.ink.Dy():
			curved++
		}
		inked++
	}
	return 3*curved > inked
}

func (g *glyph) row(y int) []byte { return g.cover[y*g.ink.Dx():][:g.ink.Dx()] }

// changes counts the rows in a range that differ from the row above, apart from the gray edges at the top and the bottom.
func (g *glyph) changes(top, bottom int) (n int) {
	for y := top + 2; y < bottom-1; y++ {
		if !bytes.Equal(g.row(y), g.row(y-1)) {
			n++
		}
	}
	return n
}

// hasBars reports whether a glyph has a piece of a barcode. Blank rows may separate that piece from a letter.
func (g *glyph) hasBars() bool {
	top := 0
	for y := range g.ink.Dy() + 1 {
		if y < g.ink.Dy() && slices.Max(g.row(y)) > 0 {
			continue
		}
		if y-top > sampleEm/5 && g.changes(top, y) == 0 && isBars(g.row(top+1), y-top) { // taller than a period
			return true
		}
		top = y + 1
	}
	return false
}

// isBars reports whether equal rows form three or more bars, two bars that are taller than a quotation mark, or a block of a QR code.
func isBars(row []byte, height int) bool {
	const large = sampleEm * 2 / 5
	bars, falling := 1, false
	for x := 1; x < len(row); x++ {
		if falling && row[x] > row[x-1] {
			bars, falling = bars+1, false
		}
		falling = falling || row[x] < row[x-1]
	}
	return bars > 2 || height >= large && (bars == 2 || bytes.Count(row, []byte{0xff}) >= large)
}
