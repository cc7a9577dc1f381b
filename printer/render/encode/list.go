package encode

import (
	"bufio"
	"errors"
	"fmt"
	"image"
	"io"
	"iter"
	"slices"

	known "printq/printer/language"
	"printq/printer/render/internal/display"
)

// A lister is a language that has text, paths and images.
type lister interface {
	language
	list(w *bufio.Writer, items []display.Item, back bool)
}

// Lists reports whether List can be used: in PostScript and PCL XL, at the resolutions of bitmap fonts, and without Setup.Plain.
func (e *Encoder) Lists() bool {
	s := e.setup
	return e.lister != nil && !s.Plain && slices.Contains([]int{300, 600, 1200}, s.DPI) && known.Dots(max(s.Width, s.Height), s.DPI) <= display.MaxSide
}

// List writes one side of a sheet, as Page does. The items must keep the limits of package display. A JPEG needs Setup.JPEG, and
// Setup.Color unless it is gray. All other colors become gray without Setup.Color.
func (e *Encoder) List(w io.Writer, items []display.Item, back bool) error {
	if !e.Lists() {
		return fmt.Errorf("write a display list as %s: %w", e.setup.Format, errors.ErrUnsupported)
	}
	for _, it := range items {
		if i := it.Image; i != nil && i.JPEG && (!e.setup.JPEG || i.Depth > 1 && !e.setup.Color) {
			return fmt.Errorf("write a JPEG with %d components: %w", i.Depth, errors.ErrUnsupported)
		}
	}
	b := bufio.NewWriterSize(w, pageBuffer)
	e.lister.list(b, items, back)
	return b.Flush()
}

// bounds returns the dots of the sheet.
func (s Setup) bounds() image.Rectangle {
	return image.Rect(0, 0, known.Dots(s.Width, s.DPI), known.Dots(s.Height, s.DPI))
}

// shades returns a color as RGB or as one shade of gray. Printers may mix a gray in RGB from all their toners.
func (s Setup) shades(c [3]byte) []byte {
	if s.Color && (c[0] != c[1] || c[1] != c[2]) {
		return c[:]
	}
	return []byte{display.Luma(c[:])}
}

const (
	// A font has the codes from firstCode to 255.
	firstCode, fontGlyphs = 32, 256 - 32
	// maxWord is how many letters are printed with one command. They fit a line of PostScript, which has up to 255 bytes.
	maxWord = 80
	// maxFontBytes is how many bytes the fonts of a side may have together, as in Ghostscript's driver for PCL XL.
	maxFontBytes = 500_000
)

// glyphNumbers numbers the glyphs of a page through all its fonts.
type glyphNumbers map[*display.Glyph]int

// fontsOf divides the glyphs of a page into fonts. A glyph that would exceed maxFontBytes gets no number.
func fontsOf(items []display.Item) ([][]*display.Glyph, glyphNumbers) {
	var all []*display.Glyph
	numbers, room := glyphNumbers{}, maxFontBytes
	for _, it := range items {
		for _, l := range it.Letters {
			if _, known := numbers[l.Glyph]; !known && len(l.Bits) <= room {
				numbers[l.Glyph], all = len(all), append(all, l.Glyph)
				room -= len(l.Bits)
			}
		}
	}
	return slices.Collect(slices.Chunk(all, fontGlyphs)), numbers
}

// split separates the letters that the fonts have from those that must be painted as masks, of which a printer keeps nothing.
func (n glyphNumbers) split(letters []display.Letter) (inFonts, masks []display.Letter) {
	inFonts = make([]display.Letter, 0, len(letters))
	for _, l := range letters {
		if _, known := n[l.Glyph]; known {
			inFonts = append(inFonts, l)
		} else {
			masks = append(masks, display.Letter{Glyph: padded(l.Glyph), At: l.At})
		}
	}
	return inFonts, masks
}

// padded returns a glyph that is whole bytes wide, with a blank line below. Ghostscript thickens a mask of one line or column, and
// GhostPCL loses a single column.
func padded(g *display.Glyph) *display.Glyph {
	box, stride := g.Box, (g.Box.Dx()+7)/8
	box.Max = image.Pt(box.Min.X+8*stride, box.Max.Y+1)
	return &display.Glyph{Box: box, Bits: slices.Concat(g.Bits, make([]byte, stride))}
}

// A word is a series of letters of one font that runs to the right or down.
type word struct {
	font     int
	at       image.Point
	down     bool
	codes    []byte
	advances []byte // in dots, from each letter to the next
}

// words joins letters. A word is valid until the next one. Text that runs to the left or up is printed from its end.
func (n glyphNumbers) words(letters []display.Letter) iter.Seq[word] {
	return func(yield func(word) bool) {
		var w word
		for rest := letters; len(rest) > 0; rest = rest[len(w.codes):] {
			w = word{font: n[rest[0].Glyph] / fontGlyphs, at: rest[0].At, codes: w.codes[:0], advances: w.advances[:0]}
			first, way := rest[min(1, len(rest)-1)].At.Sub(w.at), image.Pt(1, 0)
			if w.down = first.X == 0 && first.Y != 0; w.down {
				way = image.Pt(0, 1)
			}
			backwards := first.X+first.Y < 0
			if backwards {
				way = way.Mul(-1)
			}
			for i, l := range rest[:min(len(rest), maxWord)] {
				step, number := l.At.Sub(rest[max(i-1, 0)].At), n[l.Glyph]
				advance := byte(step.X*way.X + step.Y*way.Y)
				if number/fontGlyphs != w.font || step != way.Mul(int(advance)) {
					break
				}
				w.codes, w.advances = append(w.codes, byte(firstCode+number%fontGlyphs)), append(w.advances, advance)
			}
			if backwards {
				w.at = rest[len(w.codes)-1].At
				slices.Reverse(w.codes)
				slices.Reverse(w.advances)
			} else {
				w.advances = append(slices.Delete(w.advances, 0, 1), 0)
			}
			if !yield(w) {
				return
			}
		}
	}
}
