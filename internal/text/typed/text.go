package typed

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

const bom = "\ufeff"

var (
	littleEndian = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	bigEndian    = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)

	lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

// Text returns a saved text in UTF-8, with LF line ends and without a byte order mark at the start of any line, where
// concatenated files have them. It recognizes UTF-16 by its mark or by a first character in ASCII. Other bytes stay as they
// are, valid or not. The result is at most half as long again as saved.
func Text(saved []byte) []byte {
	if e := utf16Of(saved); e != nil {
		saved, _ = e.NewDecoder().Bytes(saved[:len(saved)&^1]) // cannot fail: it replaces what is invalid
	}
	var text []byte
	for line := range strings.Lines(lineEnds.Replace(string(saved))) {
		text = append(text, strings.TrimLeft(line, bom)...)
	}
	return text
}

// utf16Of returns the encoding of a text in UTF-16, or nil.
func utf16Of(b []byte) encoding.Encoding {
	switch {
	case len(b) < 2:
		return nil
	case b[0] == 0xff && b[1] == 0xfe, b[0] != 0 && b[1] == 0:
		return littleEndian
	case b[0] == 0xfe && b[1] == 0xff, b[0] == 0 && b[1] != 0:
		return bigEndian
	}
	return nil
}

// ReadFile returns the [Text] in a file.
func ReadFile(path string) ([]byte, error) {
	saved, err := os.ReadFile(path)
	return Text(saved), err
}

// Word returns the [Text] of a file that holds one value, without the space around it.
func Word(saved []byte) string {
	if !slices.ContainsFunc(saved, func(b byte) bool { return b <= ' ' || b > '~' }) { // as the token of almost every request
		return string(saved)
	}
	return string(bytes.TrimSpace(Text(saved)))
}

// Encodings returns a secret as it is, and as the bytes of each kind of file that it may be saved in.
//
// Released versions take those bytes for the secret, byte order mark included. So whoever proves a secret still uses the bytes
// of its own file, which an old peer with a copy of that file expects, and whoever checks one accepts all of these.
func Encodings(secret string) []string {
	all := []string{secret}
	word := Word([]byte(secret))
	if word == "" {
		return all
	}
	for _, text := range []string{word, bom + word} {
		little, _ := littleEndian.NewEncoder().String(text)
		big, _ := bigEndian.NewEncoder().String(text)
		all = append(all, text, little, big, big+"\x00") // trimming a big-endian line end leaves its first byte
	}
	return all
}

// CheckText rejects the value of a field if it is too long, or cannot be stored (invalid UTF-8) or displayed (control characters).
func CheckText(name, value string, maxBytes int) error {
	switch control := strings.IndexFunc(value, func(r rune) bool { return r < ' ' || r == 0x7f }); {
	case len(value) > maxBytes:
		return fmt.Errorf("%s may have at most %d bytes, got %d", name, maxBytes, len(value))
	case control >= 0:
		return fmt.Errorf("%s must not contain control characters, got one at byte %d", name, control)
	case !utf8.ValidString(value):
		return fmt.Errorf("%s must be valid UTF-8", name)
	}
	return nil
}
