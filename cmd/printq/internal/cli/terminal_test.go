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
