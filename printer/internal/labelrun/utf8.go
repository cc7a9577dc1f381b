package labelrun

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"printq/printer/document"
)

// A printer keeps its character set from one format to the next (Zebra, ZPL II Programming Guide, ^CI). The earlier set cannot be
// restored: the printer's list of settings (^HZA) does not include it, and ^JUR would discard all other settings that are not saved.
const selectUTF8, selectDefault = "^CI28", "^CI0"

// WithUTF8 returns a document whose labels select UTF-8, and return to the default character set after their last field. It returns nil
// unless the document has fields beyond ASCII, all its texts are UTF-8, and it selects no character set but the default, as templates
// often do. The result reads from doc.
func WithUTF8(doc *io.SectionReader) (*io.SectionReader, error) {
	var s fieldScanner
	ok := true
	err := eachCommand(io.NewSectionReader(doc, 0, doc.Size()), func(c command) bool {
		ok = s.take(c) && len(s.edits)+len(s.starts) < maxParts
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

	starts    []int64 // the offsets in the current format at which the default character set may be selected
	hasFields bool    // in the current format
	stores    bool    // the current format is stored, and would change the character set of each label that recalls it
	escape    byte    // set by ^FH for one field; 0: none
	barcode   bool    // the current field is one
}

// take returns false if the document has to stay as it is.
func (s *fieldScanner) take(c command) bool {
	s.barcode = s.barcode || strings.HasPrefix(c.name, "^B") && c.name != "^BY"
	switch c.name {
	case "~DY", "~DU":
		return false
	case "^CI":
		s.starts = append(s.starts, c.end())
		return strings.Trim(c.head[3:], "0 ") == "" && !s.stores
	case "^CC", "~CC":
		return c.head[3:] == "^"
	case "^XA":
		s.starts, s.hasFields, s.stores = []int64{c.end()}, false, false
	case "^DF":
		s.stores = true
	case "^FH":
		s.escape = cmp.Or(c.head[3:], "_")[0]
	case "^FS":
		s.escape, s.barcode = 0, false
	case "^XF":
		s.hasFields = true
	case "^FD", "^FV", "^SN":
		data := document.UnescapeField(c.text, s.escape)
		s.hasFields = true
		s.beyondASCII = s.beyondASCII || utf8.Valid(data) && utf8.RuneCount(data) < len(data)
		return (s.barcode || utf8.Valid(data)) && !c.obscures()
	case "^JU": // it must not save UTF-8 as the printer's setting
		s.endFields(c.at)
		s.starts, s.hasFields = []int64{c.end()}, false
	case "^XZ":
		s.endFields(c.at)
	}
	return !c.obscures()
}

// endFields selects UTF-8 for the fields of the current format that come before an offset.
func (s *fieldScanner) endFields(end int64) {
	if s.hasFields && !s.stores && s.starts != nil {
		for _, at := range s.starts {
			s.edits = append(s.edits, insertion(at, selectUTF8))
		}
		s.edits = append(s.edits, insertion(end, selectDefault))
	}
	s.starts = nil
}

func insertion(at int64, text string) edit {
	return edit{at, at, []part{{text: text, size: int64(len(text))}}}
}
