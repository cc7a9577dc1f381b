package text

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	utf16 "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"
)

// decode returns a text in UTF-8, whose only control characters are tabs, line feeds and form feeds. It is for edition 0,
// which knows UTF-8, UTF-16 and Windows-1252.
func decode(data []byte) string {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")), bytes.HasPrefix(data, []byte("\xfe\xff")):
		data, _ = utf16.UTF16(utf16.BigEndian, utf16.UseBOM).NewDecoder().Bytes(data) // it has no errors
	case !isUTF8(data):
		data, _ = charmap.Windows1252.NewDecoder().Bytes(data)
	}
	return compose(clean(strings.ToValidUTF8(strings.TrimPrefix(string(data), "\ufeff"), "\ufffd")))
}

// compose joins letters and their marks into single characters where there are such, because fonts draw these better. It
// leaves a text alone that has compatibility ideographs: they would lose the form that they have in a name.
func compose(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return 0xf900 <= r && r <= 0xfaff || 0x2f800 <= r && r <= 0x2fa1f }) {
		return text
	}
	return norm.NFC.String(text)
}

// isUTF8 reports whether most of what is not ASCII is UTF-8. Programs that cut names to a length in bytes leave halves of
// characters.
func isUTF8(data []byte) bool {
	good, bad := 0, 0
	for len(data) > 0 {
		r, n := utf8.DecodeRune(data)
		if n > 1 {
			good++
		} else if r == utf8.RuneError {
			bad++
		}
		data = data[n:]
	}
	return good >= bad
}

// clean returns a text whose only control characters are tabs, line feeds and form feeds.
func clean(text string) string {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	if strings.ContainsAny(text, "\r\b") {
		var b strings.Builder
		for line := range strings.Lines(text) {
			b.WriteString(overstrike(line))
		}
		text = b.String()
	}
	return strings.Map(func(r rune) rune {
		switch r {
		case '\t', '\n', '\f':
			return r
		case '\v', '\u0085', '\u2028', '\u2029':
			return '\n'
		}
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, text)
}

// overstrike returns what can be read in a line that a line printer goes over again, after a carriage return or a
// backspace, to underline it or to make it bold.
func overstrike(line string) string {
	if !strings.ContainsAny(line, "\r\b") {
		return line
	}
	pages := strings.Split(line, "\f")
	for i, page := range pages {
		var seen []rune
		at := 0
		for _, r := range page {
			switch {
			case r == '\r':
				at = 0
				continue
			case r == '\b':
				at = max(at-1, 0)
				continue
			case at == len(seen):
				seen = append(seen, r)
			case r != ' ' && r != '_' || seen[at] == ' ':
				seen[at] = r
			}
			at++
		}
		pages[i] = string(seen)
	}
	return strings.Join(pages, "\f")
}
