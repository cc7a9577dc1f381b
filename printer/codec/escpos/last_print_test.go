package escpos

import (
	"strings"
	"testing"
)

// A bar marks the place for the query. Documents without a bar have none.
func TestTail(t *testing.T) {
	for _, marked := range []string{
		"a\n|", "a\n|\r\f", "a\n" + Cut + "|" + Reset, "a\n|\x1bp\x00\n\n", "a" + Flush + "|", "a\n|" + Flush, "a\n\x1bd\x03|\x1bE\x00",
		"a\n|\x1b=\x02TOTAL\n" + Select, "\x1dv0\x00\x01\x00\x02\x00\na|" + Reset, "\x1dk\x04123\x00|\x1b2",
		"\x1bLa\n\f|" + Reset, "\x1bLa\x1b\f|\n\x1bS",
		"", Reset, "a\nb", "a\n\x1b\x07", "\x1b\x07a\n", "a\n\x1bp", "a\n\x1dv0\x00\x01\x00\x03\x00\n\n", "a\n\x1b*\x00\x01\x00\n",
		"a\n\x1bLb\n", "a\n\x1b=\x03b\n" + Select, "a\n" + AskProcessed("0001"),
	} {
		head, tail, want := strings.Cut(marked, "|")
		data := []byte(head + tail)
		for split := range len(data) + 1 {
			var s Scanner
			s.Write(data[:split])
			s.Write(data[split:])
			if n, ok := s.Tail(); ok != want || ok && n != int64(len(tail)) {
				t.Errorf("%q, split at %d: %d, %v", marked, split, n, ok)
			}
		}
	}
}
