package tcpserver

import (
	"strings"
	"unicode/utf8"

	"printq/internal/texts"
	"printq/queue"
)

// Text converts a client's text for use in a job: to UTF-8 (from ISO 8859-1 if it is not valid UTF-8), without control
// characters, and at most queue.MaxText bytes long.
func Text(b []byte) string {
	s := string(b)
	if !utf8.Valid(b) {
		runes := make([]rune, len(b))
		for i, c := range b {
			runes[i] = rune(c)
		}
		s = string(runes)
	}
	s = strings.TrimSpace(texts.Remove(s, func(r rune) bool { return r < ' ' || 0x7f <= r && r < 0xa0 }))
	return texts.Clip(s, queue.MaxText)
}
