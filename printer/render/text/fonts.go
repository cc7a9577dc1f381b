package text

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"slices"
	"sync"

	"github.com/go-text/typesetting/font"
	"github.com/klauspost/compress/zstd"
)

// fonts has the fonts that fonts/build.py makes.
//
//go:embed fonts/*.zst
var fonts embed.FS

// layout is the version of the rules by which this package breaks pages. Increase it when they change.
const layout = "1"

// Version names the embedded fonts and the rules of the layout. The same version breaks the same pages on every machine.
var Version = sync.OnceValue(func() string {
	hash := sha256.New()
	files, _ := fonts.ReadDir("fonts") // sorted
	for _, f := range files {
		data, _ := fonts.ReadFile("fonts/" + f.Name())
		hash.Write(data)
	}
	return layout + "-" + hex.EncodeToString(hash.Sum(nil)[:8])
})

// A typeface is an embedded font and what it is used for.
type typeface struct {
	name string
	// size is the font's em in units. It makes the font's letters as large as the Latin ones, and keeps what is above and
	// below them inside the line.
	size int32
	// grid says that each character takes whole columns.
	grid bool
	// tile says that characters fill their part of the line, so that they join those of the next line.
	tile bool
	// japanese says that the font is only for Japanese text. It has the characters that look different in China.
	japanese bool
	// ranges are the first and the last of the characters that this font may draw.
	ranges [][2]rune

	once sync.Once
	font *font.Font // after once
}

// typefaces are tried in this order.
var typefaces = []*typeface{
	{name: "DejaVuSansMono", size: em, grid: true, tile: true, ranges: [][2]rune{{0x2500, 0x259f}}},
	{name: "DejaVuSansMono", size: em, grid: true, ranges: [][2]rune{{0, 0x58f}, {0x10a0, 0x10ff}, {0x1d00, 0x2bff}, {0xa640, 0xa7ff}, {0xfb00, 0xfb17}, {0xfffd, 0xfffd}}},
	{name: "NotoSansHebrew", size: 2048, ranges: [][2]rune{{0x590, 0x5ff}, {0xfb1d, 0xfb4f}}},
	{name: "NotoSansArabic", size: 1900, ranges: [][2]rune{{0x600, 0x6ff}, {0x750, 0x77f}, {0x8a0, 0x8ff}, {0xfb50, 0xfdff}, {0xfe70, 0xfeff}}},
	{name: "NotoSansSyriac", size: 1800, ranges: [][2]rune{{0x700, 0x74f}, {0x860, 0x86f}}},
	{name: "NotoSansThaana", size: 1800, ranges: [][2]rune{{0x780, 0x7bf}}},
	{name: "NotoSansNKo", size: 1800, ranges: [][2]rune{{0x7c0, 0x7ff}}},
	{name: "NotoSansDevanagari", size: 1900, ranges: [][2]rune{{0x900, 0x97f}, {0x1cd0, 0x1cff}, {0xa8e0, 0xa8ff}}},
	{name: "NotoSansBengali", size: 1900, ranges: [][2]rune{{0x980, 0x9ff}}},
	{name: "NotoSansGurmukhi", size: 1900, ranges: [][2]rune{{0xa00, 0xa7f}}},
	{name: "NotoSansGujarati", size: 1900, ranges: [][2]rune{{0xa80, 0xaff}}},
	{name: "NotoSansOriya", size: 1900, ranges: [][2]rune{{0xb00, 0xb7f}}},
	{name: "NotoSansTamil", size: 1900, ranges: [][2]rune{{0xb80, 0xbff}}},
	{name: "NotoSansTelugu", size: 1800, ranges: [][2]rune{{0xc00, 0xc7f}}},
	{name: "NotoSansKannada", size: 1800, ranges: [][2]rune{{0xc80, 0xcff}}},
	{name: "NotoSansMalayalam", size: 1800, ranges: [][2]rune{{0xd00, 0xd7f}}},
	{name: "NotoSansSinhala", size: 1800, ranges: [][2]rune{{0xd80, 0xdff}}},
	{name: "NotoSansThai", size: 1800, ranges: [][2]rune{{0xe00, 0xe7f}}},
	{name: "NotoSansLao", size: 1800, ranges: [][2]rune{{0xe80, 0xeff}}},
	{name: "NotoSerifTibetan", size: 1400, ranges: [][2]rune{{0xf00, 0xfff}}},
	{name: "NotoSansMyanmar", size: 1600, ranges: [][2]rune{{0x1000, 0x109f}, {0xa9e0, 0xa9ff}, {0xaa60, 0xaa7f}}},
	{name: "NotoSansEthiopic", size: 1900, ranges: [][2]rune{{0x1200, 0x139f}, {0x2d80, 0x2ddf}, {0xab00, 0xab2f}}},
	{name: "NotoSansCherokee", size: 1900, ranges: [][2]rune{{0x13a0, 0x13ff}, {0xab70, 0xabbf}}},
	{name: "NotoSansCanadianAboriginal", size: 1900, ranges: [][2]rune{{0x1400, 0x167f}, {0x18b0, 0x18ff}}},
	{name: "NotoSansKhmer", size: 1600, ranges: [][2]rune{{0x1780, 0x17ff}, {0x19e0, 0x19ff}}},
	{name: "NotoSansTifinagh", size: 1900, ranges: [][2]rune{{0x2d30, 0x2d7f}}},
	{name: "Hangul", size: 2200, grid: true, ranges: [][2]rune{{0x3008, 0x3009}, {0x3130, 0x318f}, {0x3200, 0x321e}, {0x3260, 0x327f}, {0xac00, 0xd7a3}}},
	{name: "NotoSansJP", size: 2200, grid: true, japanese: true, ranges: [][2]rune{{0x4e00, 0x9fff}}},
	{name: "DroidSansFallback", size: 2200, grid: true, ranges: [][2]rune{{0x2000, 0xffff}}},
	{name: "DejaVuSans", size: em, grid: true, ranges: [][2]rune{{0, 0x58f}, {0x1d00, 0x2bff}, {0xa640, 0xa7ff}, {0xfb00, 0xfb17}, {0x1f000, 0x1f2ff}}},
	{name: "NotoSans", size: 1900, grid: true, ranges: [][2]rune{{0x20a0, 0x20cf}}},
	{name: "NotoSansSymbols", size: 1900, grid: true, ranges: [][2]rune{{0x2460, 0x24ff}}},
	{name: "NotoEmoji", size: 1900, grid: true, ranges: [][2]rune{{0x2000, 0x1ffff}}},
}

// open returns the font, which is unpacked when it is needed for the first time.
func (t *typeface) open() *font.Font {
	t.once.Do(func() {
		face, err := font.ParseTTF(bytes.NewReader(unpack("fonts/" + t.name + ".ttf.zst")))
		if err != nil {
			panic(err) // build.py made a font that cannot be read
		}
		t.font = face.Font
	})
	return t.font
}

// FontFor returns the font for a character, or one that draws a box. A letter that gets a box is not printable.
func FontFor(r rune) (f *font.Font, printable bool) {
	for _, t := range typefaces {
		if !t.japanese && slices.ContainsFunc(t.ranges, func(span [2]rune) bool { return span[0] <= r && r <= span[1] }) {
			if _, ok := t.open().NominalGlyph(r); ok {
				return t.open(), true
			}
		}
	}
	return typefaces[latin].open(), !isLetter(r)
}

// Fallback returns a TrueType font with the characters of Chinese, Japanese and Korean, for documents that bring none.
func Fallback() []byte { return unpack("fonts/DroidSansFallback.ttf.zst") }

// unpack returns the contents of an embedded file.
func unpack(name string) []byte {
	packed, err := fonts.ReadFile(name)
	if err != nil {
		panic(err)
	}
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	if err != nil {
		panic(err)
	}
	defer z.Close()
	data, err := z.DecodeAll(packed, nil)
	if err != nil {
		panic(err)
	}
	return data
}
