package escpos

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// A CodePage is a code page that has the same number on receipt printers of every make.
type CodePage struct {
	*charmap.Charmap
	// Epson is its number for ESC t, and Star that for ESC GS t.
	Epson, Star byte
}

// CodePages begins with the default of an ESC/POS printer.
var CodePages = []CodePage{
	{charmap.CodePage437, 0, 1},
	{charmap.CodePage858, 19, 4},
	{charmap.Windows1252, 16, 32},
	{charmap.CodePage852, 18, 5},
	{charmap.CodePage866, 17, 10},
	{charmap.CodePage850, 2, 4},
}

// characterCommands select a code page or a multibyte character set, or define characters, in ESC/POS or at a Star.
var characterCommands = []string{"\x1bt", "\x1b\x1dt", "\x1c&", "\x1cC", "\x1c(C", "\x1b\x1d)U", "\x1b%\x01"}

// IsUTF8 reports whether a receipt has text beyond ASCII, all of it in UTF-8, and leaves the character set to the printer.
// broken reports that it has other text beyond ASCII. next is [Next], or its counterpart for another language.
func IsUTF8(receipt []byte, next func([]byte) (int, Effect)) (is, broken bool) {
	selects := false
	for len(receipt) > 0 {
		size := 0
		if receipt[0] < utf8.RuneSelf {
			size, _ = next(receipt)
			for _, c := range characterCommands {
				selects = selects || size > 1 && strings.HasPrefix(string(receipt[:min(size, 4)]), c)
			}
		} else if _, size = utf8.DecodeRune(receipt); size == 1 {
			return false, true
		} else {
			is = true
		}
		receipt = receipt[size:]
	}
	return is && !selects, false
}

// pageOf returns the code page with a number for ESC t, or the default if printq does not know that number.
func pageOf(number byte) *charmap.Charmap {
	for _, p := range CodePages {
		if p.Epson == number {
			return p.Charmap
		}
	}
	return CodePages[0].Charmap
}
