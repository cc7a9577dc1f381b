package texts

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// lineEnds also removes the byte order marks inside concatenated files.
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "")

// Saved returns a saved text with LF line ends. UTF-16 with a byte order mark becomes UTF-8. Other bytes stay as they are, valid or not.
func Saved(saved []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), saved) // cannot fail: it replaces what is invalid
	return []byte(lineEnds.Replace(string(text)))
}

// ReadFile returns the [Saved] in a file.
func ReadFile(path string) ([]byte, error) {
	saved, err := os.ReadFile(path)
	return Saved(saved), err
}

// Word returns the [Saved] of a file that holds one value, without the space around it.
func Word(saved []byte) string {
	if !slices.ContainsFunc(saved, func(b byte) bool { return b <= ' ' || b > '~' }) { // as the token of almost every request
		return string(saved)
	}
	return string(bytes.TrimSpace(Saved(saved)))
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
