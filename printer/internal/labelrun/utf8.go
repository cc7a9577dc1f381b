package labelrun

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"unicode/utf8"

	"printq/printer/document"
)

// A printer keeps its character set from one format to the next, and has no query for it (Zebra, ZPL II Programming Guide, ^CI).
const selectUTF8, selectDefault = "^CI28", "^CI0"

// WithUTF8 returns a document whose labels select UTF-8, and return to the default character set after their last field. It returns nil
// unless the document has fields beyond ASCII, all of them are UTF-8, and it selects no character set itself. The result reads from doc.
func WithUTF8(doc *io.SectionReader) (*io.SectionReader, error) {
	var s fieldScanner
	ok := true
	err := eachCommand(io.NewSectionReader(doc, 0, doc.Size()), func(c command) bool {
		ok = s.take(c) && len(s.edits) < maxParts
		return ok
	})
	if errors.Is(err, bufio.ErrTooLong) {
		return nil, nil
	}
	if err != nil || !ok || !s.beyondASCII {
		return nil, err
	}
	return patch(doc, s.edits), nil
}

type fieldScanner struct {
	edits       []edit
	beyondASCII bool

	start     int64 // of the current format's commands
	hasFields bool  // in the current format
	stores    bool  // the current format is stored, and would change the character set of each label that recalls it
	escape    byte  // set by ^FH for one field; 0: none
}

// take returns false if the document has to stay as it is.
func (s *fieldScanner) take(c command) bool {
	switch c.name {
	case "^CI", "~DY", "~DU":
		return false
	case "^CC", "~CC":
		return c.head[3:] == "^"
	case "^XA":
		s.start, s.hasFields, s.stores = c.end(), false, false
	case "^DF":
		s.stores = true
	case "^FH":
		s.escape = cmp.Or(c.head[3:], "_")[0]
	case "^FS":
		s.escape = 0
	case "^XF":
		s.hasFields = true
	case "^FD", "^FV", "^SN":
		data := document.UnescapeField(c.text, s.escape)
		s.hasFields = true
		s.beyondASCII = s.beyondASCII || bytes.ContainsFunc(data, func(r rune) bool { return r >= utf8.RuneSelf })
		return utf8.Valid(data) && !c.obscures()
	case "^XZ":
		if s.hasFields && !s.stores && s.start > 0 {
			s.edits = append(s.edits, insertion(s.start, selectUTF8), insertion(c.at, selectDefault))
		}
		s.start = 0
	}
	return !c.obscures()
}

func insertion(at int64, text string) edit {
	return edit{at, at, []part{{text: text, size: int64(len(text))}}}
}
