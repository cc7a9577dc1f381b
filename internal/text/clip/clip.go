// Package clip shortens text to a limit in bytes.
package clip

import (
	"strings"
	"unicode"
)

// UTF8 returns the first n bytes of s without those that are not valid UTF-8, such as half of the last character.
func UTF8(s string, n int) string { return strings.ToValidUTF8(s[:min(len(s), n)], "") }

// Line returns s as one line of at most n bytes, with a space for each character that is not printable. It is for text from a device or
// another program.
func Line(s string, n int) string {
	return strings.TrimSpace(UTF8(strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, s), n))
}
