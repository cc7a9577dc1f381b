package escpos

import (
	"iter"
	"slices"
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

// Parts yields the commands of a receipt and the text between them, each with whether it is text. next is [Next], or its counterpart for
// another language.
func Parts(receipt []byte, next func([]byte) (int, Effect)) iter.Seq2[[]byte, bool] {
	return func(yield func([]byte, bool) bool) {
		start := 0 // of the text
		for at := 0; at < len(receipt); {
			size := 1
			if receipt[at] < utf8.RuneSelf {
				size, _ = next(receipt[at:])
			}
			if size == 1 && receipt[at] >= ' ' {
				at++
				continue
			}
			if start < at && !yield(receipt[start:at], true) || !yield(receipt[at:at+size], false) {
				return
			}
			at += size
			start = at
		}
		if start < len(receipt) {
			yield(receipt[start:], true)
		}
	}
}

// characterCommands select a code page or a multibyte character set, or define characters, in ESC/POS or at a Star.
var characterCommands = []string{"\x1bt", "\x1b\x1dt", "\x1c&", "\x1cC", "\x1c(C", "\x1b\x1d)U", "\x1b%\x01"}

// SelectsDefault reports whether a command selects code page 0. Libraries and templates send it whatever their text is.
func SelectsDefault(command string) bool { return command == "\x1bt\x00" || command == "\x1b\x1dt\x00" }

func selects(command []byte) bool {
	start := string(command[:min(len(command), 4)])
	return !SelectsDefault(start) && slices.ContainsFunc(characterCommands, func(c string) bool { return strings.HasPrefix(start, c) })
}

// SelectsCharacters reports whether a receipt chooses its character set.
func SelectsCharacters(receipt []byte, next func([]byte) (int, Effect)) bool {
	for part := range Parts(receipt, next) {
		if selects(part) {
			return true
		}
	}
	return false
}

// IsUTF8 reports whether a receipt has text beyond ASCII, all of it in UTF-8, and leaves the character set to the printer.
// broken reports that it has other text beyond ASCII.
func IsUTF8(receipt []byte, next func([]byte) (int, Effect)) (is, broken bool) {
	chooses := false
	for part, isText := range Parts(receipt, next) {
		if isText && !utf8.Valid(part) {
			return false, true
		}
		is = is || isText && utf8.RuneCount(part) < len(part)
		chooses = chooses || selects(part)
	}
	return is && !chooses, false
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
