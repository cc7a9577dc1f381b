package texts

import (
	"strings"
	"unicode"
)

// This file shortens text to a limit in bytes, and takes unwanted characters out of it.

// Clip returns the first n bytes of s without those that are not valid UTF-8, such as half of the last character.
func Clip(s string, n int) string { return strings.ToValidUTF8(s[:min(len(s), n)], "") }

// ClipLine returns s as one line of at most n bytes, with a space for each character that is not printable. It is for text from a device or
// another program.
func ClipLine(s string, n int) string {
	return strings.TrimSpace(Clip(Replace(s, ' ', Unprintable), n))
}

// Unprintable is the opposite of [unicode.IsPrint].
func Unprintable(r rune) bool { return !unicode.IsPrint(r) }

// Replace returns s with another character for each unwanted one. Invalid UTF-8 is read as U+FFFD.
func Replace(s string, with rune, unwanted func(rune) bool) string {
	return strings.Map(func(r rune) rune {
		if unwanted(r) {
			return with
		}
		return r
	}, s)
}

// Remove is like Replace, but leaves the unwanted characters out.
func Remove(s string, unwanted func(rune) bool) string { return Replace(s, -1, unwanted) }
