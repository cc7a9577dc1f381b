// Package substitute has the fonts that stand in for those that a PDF does not embed, and sets text in them as outlines.
//
// Twelve fonts have the widths of Helvetica, Times and Courier, and cover Latin, Greek, Cyrillic and Hebrew. All other characters
// come from the fonts of package text.
package substitute

import (
	"bytes"
	"embed"
	"strings"
	"sync"

	"github.com/go-text/typesetting/font"
	"github.com/klauspost/compress/zstd"

	"printq/printer/render/text"
)

//go:embed fonts/*.zst
var packed embed.FS

const eastAsian = "fallback.ttf"

// Files returns the TrueType files that PDFium gets, by their names. They must not be changed.
var Files = sync.OnceValue(func() map[string][]byte {
	z := must(zstd.NewReader(nil, zstd.WithDecoderConcurrency(1)))
	defer z.Close()
	files := map[string][]byte{eastAsian: text.Fallback()}
	for _, f := range must(packed.ReadDir("fonts")) {
		files[strings.TrimSuffix(f.Name(), ".zst")] = must(z.DecodeAll(must(packed.ReadFile("fonts/"+f.Name())), nil))
	}
	return files
})

// LastGlyph reports whether one of the files has that size, and up to which number its glyphs are those of the font that it
// replaces.
func LastGlyph(size int) (last rune, found bool) {
	for name, data := range Files() {
		if len(data) == size && name != eastAsian {
			return 255, true // see reorder in build.py
		}
	}
	return 0, len(Files()[eastAsian]) == size
}

// must is for reading the embedded fonts, which fails only if build.py is wrong.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// A Style selects one of the twelve fonts.
type Style struct{ Serif, Mono, Bold, Italic bool }

func (s Style) file() string {
	family := "Sans"
	if s.Mono {
		family = "Mono"
	} else if s.Serif {
		family = "Serif"
	}
	switch {
	case s.Bold && s.Italic:
		return family + "-BoldItalic.ttf"
	case s.Bold:
		return family + "-Bold.ttf"
	case s.Italic:
		return family + "-Italic.ttf"
	}
	return family + "-Regular.ttf"
}

// faces chooses the font for each character, and keeps those that it has opened.
type faces struct {
	style  Style
	styled map[Style]*font.Face
	others map[*font.Font]*font.Face
}

// ResolveFace implements shaping.Fontmap. A character that no font has gets one that draws a box for it.
func (f *faces) ResolveFace(r rune) *font.Face {
	if f.styled[f.style] == nil {
		f.styled[f.style] = must(font.ParseTTF(bytes.NewReader(Files()[f.style.file()])))
	}
	if _, ok := f.styled[f.style].NominalGlyph(r); ok {
		return f.styled[f.style]
	}
	other, _ := text.FontFor(r)
	if f.others[other] == nil {
		f.others[other] = font.NewFace(other)
	}
	return f.others[other]
}
