package encode

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"image"
	"math/bits"
	"slices"
)

// Letters are found among the black dots of a page, so they may come from any kind of document. Two marks share a glyph only if all
// their dots are equal.
const (
	// maxLetter is the width and height of the largest mark that counts as a letter, in dots.
	maxLetter = 256
	// maxGlyphBytes limits the printer's memory for the glyphs of a page.
	maxGlyphBytes = 512 << 10
	// A page with more runs of black dots, more marks or more bytes in these is no text.
	maxStretches, maxMarks, maxMarkBytes = 1 << 20, 40_000, 8 << 20
	// A font has the codes from firstCode to 255.
	firstCode, fontGlyphs = 32, 256 - 32
	// maxWord is how many letters are printed with one command.
	maxWord = 40
)

// A glyph is the image of a letter. Its lines are padded to whole bytes, and 1 is black.
type glyph struct {
	size image.Point
	bits []byte
}

// A word is a series of letters whose tops are on one line.
type word struct {
	at       image.Point // the top left corner of the first one
	bottom   int         // of the one that reaches furthest down
	codes    []byte
	advances []int // in dots, from each letter to the next
}

// A font has glyphs, and the words that a page prints with them.
type font struct {
	glyphs []glyph
	words  []word
}

// A stretch is a run of black dots in a line.
type stretch struct {
	y, from, to int32
	// mark is first the index of an earlier stretch that this one is connected with, or its own. In the end it is that of its mark.
	mark int32
}

// A mark is a group of black dots that touch each other.
type mark struct {
	image.Rectangle
	bits  []byte // as in a glyph; nil: it is too large for a letter
	glyph int
}

// takeLetters moves the small marks of a page from its tiles to fonts, if each glyph is printed that often on average.
func (m *mosaic) takeLetters(repeats int) []font {
	stretches := m.stretches()
	marks := marksOf(stretches)
	if !drawMarks(marks, stretches) {
		return nil
	}
	letters := slices.DeleteFunc(slices.Clone(marks), func(k mark) bool { return k.bits == nil })
	glyphs, size := glyphsOf(letters)
	if len(letters) == 0 || len(letters) < repeats*len(glyphs) || size > maxGlyphBytes {
		return nil
	}
	m.keepOnly(slices.DeleteFunc(stretches, func(s stretch) bool { return marks[s.mark].bits != nil }))
	return fontsOf(glyphs, letters)
}

// stretches returns the runs of black dots from top to bottom, each linked to those that it touches. It returns none if there are too
// many.
func (m *mosaic) stretches() []stretch {
	n := m.countStretches()
	if n > maxStretches {
		return nil
	}
	all := make([]stretch, 0, n)
	var changes []int
	for _, a := range m.black() {
		for y, above := 0, len(all); y < a.Dy(); y++ {
			changes = findChanges(changes[:0], m.row(a, y), a.Dx())
			first := len(all)
			for c := changes; c[0] < a.Dx(); c = c[2:] {
				s := stretch{int32(a.Min.Y + y), int32(a.Min.X + c[0]), int32(a.Min.X + c[1]), int32(len(all))}
				all = append(all, s)
				for above < first && all[above].to < s.from {
					above++
				}
				for i := above; i < first && all[i].from <= s.to; i++ {
					one, other := root(all, int32(i)), root(all, s.mark)
					all[max(one, other)].mark = min(one, other)
				}
			}
			above = first
		}
	}
	return all
}

// countStretches counts a run once in each tile that it crosses.
func (m *mosaic) countStretches() (n int) {
	for _, t := range m.tiles {
		for i := 0; t.black != nil && i < tileSize; i++ {
			n += bits.OnesCount32(t.black[i] &^ (t.black[i] >> 1))
		}
	}
	return n
}

// keepOnly replaces the black dots of all tiles.
func (m *mosaic) keepOnly(stretches []stretch) {
	for i := range m.tiles {
		m.tiles[i].black = nil
	}
	for _, s := range stretches {
		row := m.tiles[int(s.y)/tileSize*m.columns:]
		for x, to := int(s.from), int(s.to); x < to; x += tileSize - x%tileSize {
			t := &row[x/tileSize]
			if t.black == nil {
				t.black = new([tileSize]uint32)
			}
			const all = uint32(1<<32 - 1)
			t.black[s.y%tileSize] |= all >> (x % tileSize) &^ (all >> (to - x + x%tileSize))
		}
	}
}

// root returns the first stretch of all that are connected with one, and shortens the way there.
func root(all []stretch, i int32) int32 {
	for all[i].mark != i {
		all[i].mark = all[all[i].mark].mark
		i = all[i].mark
	}
	return i
}

// marksOf returns the bounds of connected stretches, and numbers these by their marks. It returns none if there are too many.
func marksOf(stretches []stretch) (marks []mark) {
	for i := range stretches {
		s := &stretches[i]
		if int(s.mark) == i {
			if len(marks) == maxMarks {
				return nil
			}
			s.mark = int32(len(marks))
			marks = append(marks, mark{Rectangle: image.Rect(int(s.from), int(s.y), int(s.to), int(s.y)+1)})
			continue
		}
		s.mark = stretches[s.mark].mark
		k := &marks[s.mark]
		k.Min.X, k.Max.X, k.Max.Y = min(k.Min.X, int(s.from)), max(k.Max.X, int(s.to)), int(s.y)+1
	}
	return marks
}

// drawMarks sets the bits of all marks that are small enough. It fails if there are no marks, or if they take too much memory.
func drawMarks(marks []mark, stretches []stretch) bool {
	total := 0
	for i, k := range marks {
		if size := (k.Dx() + 7) / 8 * k.Dy(); max(k.Dx(), k.Dy()) <= maxLetter {
			if total += size; total > maxMarkBytes {
				return false
			}
			marks[i].bits = make([]byte, size)
		}
	}
	if total == 0 {
		return false
	}
	for _, s := range stretches {
		if k := &marks[s.mark]; k.bits != nil {
			line := k.bits[(int(s.y)-k.Min.Y)*((k.Dx()+7)/8):]
			for x, to := int(s.from)-k.Min.X, int(s.to)-k.Min.X; x < to; x = x&^7 + 8 {
				line[x/8] |= 0xff >> (x % 8) &^ (0xff >> (to - x&^7))
			}
		}
	}
	return true
}

// glyphsOf returns the distinct images of letters and their bytes, and notes in each letter which one it has.
func glyphsOf(letters []mark) (glyphs []glyph, size int) {
	known := map[string]int{}
	var key bytes.Buffer
	for i, k := range letters {
		key.Reset()
		key.WriteByte(byte(k.Dx() - 1))
		key.Write(k.bits)
		n, ok := known[string(key.Bytes())]
		if !ok {
			n, size = len(glyphs), size+len(k.bits)
			glyphs, known[key.String()] = append(glyphs, glyph{k.Size(), k.bits}), n
		}
		letters[i].glyph = n
	}
	return glyphs, size
}

// fontsOf divides glyphs among fonts, and joins letters to words.
func fontsOf(glyphs []glyph, letters []mark) (fonts []font) {
	for some := range slices.Chunk(glyphs, fontGlyphs) {
		fonts = append(fonts, font{glyphs: some})
	}
	slices.SortFunc(letters, func(a, b mark) int { return cmp.Or(a.Min.Y-b.Min.Y, a.Min.X-b.Min.X, a.glyph-b.glyph) })
	last := make([]int, len(fonts)) // where the last letter of each font is
	for _, k := range letters {
		i := k.glyph / fontGlyphs
		f := &fonts[i]
		if n := len(f.words); n == 0 || f.words[n-1].at.Y != k.Min.Y || len(f.words[n-1].codes) == maxWord {
			f.words = append(f.words, word{at: k.Min})
		}
		w := &f.words[len(f.words)-1]
		if n := len(w.codes); n > 0 {
			w.advances[n-1] = k.Min.X - last[i]
		}
		w.bottom = max(w.bottom, k.Max.Y)
		w.codes, w.advances, last[i] = append(w.codes, byte(firstCode+k.glyph%fontGlyphs)), append(w.advances, 0), k.Min.X
	}
	return fonts
}

// findChanges appends where the color of a line changes, first to black. Two more changes are at its end, so that there is always a
// next one of each color.
func findChanges(out []int, dots []byte, width int) []int {
	var before uint32
	for i := 0; i < len(dots); i += 4 {
		word := binary.BigEndian.Uint32(dots[i:])
		for changes := word ^ (word>>1 | before<<31); changes != 0; {
			x := bits.LeadingZeros32(changes)
			out = append(out, 8*i+x)
			changes &^= 1 << 31 >> x
		}
		before = word
	}
	return append(out, width, width)
}
