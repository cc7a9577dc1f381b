package document

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"printq/internal/texts"
)

// joinWords ask for something that involves several pages.
var joinWords = [][]byte{
	[]byte("duplex"), []byte("tumble"), []byte("numcopies"), []byte("#copies"), []byte("collate"), []byte("staple"), []byte("booklet"),
}

// joinsPages reports whether a line before the first page asks for something that pages would lose if they were sent
// one by one.
func joinsPages(line []byte) bool {
	line = bytes.ToLower(line)
	for _, word := range joinWords {
		for rest := line; ; {
			_, after, found := bytes.Cut(rest, word)
			if !found {
				break
			}
			rest = after
			if value := bytes.TrimLeft(after, " \t"); !bytes.HasPrefix(value, []byte("false")) && !bytes.HasPrefix(value, []byte("none")) {
				return true
			}
		}
	}
	return false
}

var copies = texts.LazyRegexp(`(?i)(?:numcopies|#copies)[\s(]*(\w*)`)

// asksForCopies reports whether a line asks for more than one copy.
func asksForCopies(line []byte) bool {
	if !bytes.Contains(line, []byte("opies")) {
		return false
	}
	m := copies().FindSubmatch(line)
	return m != nil && !slices.Contains([]string{"", "1", "null", "false", "none"}, string(m[1]))
}

// trailerOf finds the trailer of a document that dscScanner has cut. It begins with the last line that starts with
// %%Trailer.
func trailerOf(document io.ReaderAt, size int64) (Section, error) {
	off := max(0, size-dscTail-1)
	end := make([]byte, size-off)
	if n, err := document.ReadAt(end, off); n < len(end) {
		return Section{}, fmt.Errorf("read trailer: %w", err)
	}
	for at := len(end); ; {
		at = bytes.LastIndex(end[:at], []byte("%%Trailer"))
		if at <= 0 {
			return Section{}, fmt.Errorf("read trailer: %w", io.ErrUnexpectedEOF)
		}
		if end[at-1] == '\n' || end[at-1] == '\r' {
			return Section{off + int64(at), int64(len(end) - at)}, nil
		}
	}
}
