package cli

import (
	"bytes"
	"testing"
	"unicode/utf8"
)

// TestJSONEscaper: characters may be cut by the writes.
func TestJSONEscaper(t *testing.T) {
	const text = "\"grün \u009b \U0001f5a8 \u202e\"\n"
	for cut := range len(text) {
		var out bytes.Buffer
		e := &jsonEscaper{w: &out}
		_, _ = e.Write([]byte(text[:cut]))
		_, _ = e.Write([]byte(text[cut:]))
		if want := "\"grün \\u009b \U0001f5a8 \\u202e\"\n"; out.String() != want || !utf8.Valid(out.Bytes()) {
			t.Errorf("cut at %d: %q", cut, &out)
		}
	}
}

func TestWindowsWord(t *testing.T) {
	for word, want := range map[string]string{
		`C:\site`:                       `C:\site`,
		`C:\Ann's site\`:                `"C:\Ann's site\\"`,
		`file:COM3?baud=9600&flow=none`: `"file:COM3?baud=9600&flow=none"`,
		`ipp://host/B%C3%BCro`:          `"ipp://host/B%C3%BCro"`,
		`ipp://host/%CD%B0`:             `'ipp://host/%CD%B0'`,
		`@a,b`:                          `"@a,b"`,
		`C:\Ann's $site`:                `'C:\Ann''s $site'`,
		`C:\%TEMP%`:                     `'C:\%TEMP%'`,
	} {
		if got := windowsWord(word); got != want {
			t.Errorf("%s is quoted as %s, want %s", word, got, want)
		}
	}
}
