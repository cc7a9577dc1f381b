package document

import (
	"bytes"
	"encoding/hex"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// maxLabelFields is enough for a person to recognize a label.
const maxLabelFields = 40

// LabelFields returns the field data of one unit of a ZPL document, numbered from 1: its texts and the content of its
// barcodes. It returns the first 40 fields, and the first 125 bytes of each. The units are those of the given edition.
// degrees is how far the unit's first text is rotated clockwise.
func LabelFields(edition uint32, document io.Reader, unit int) (_ []string, degrees int, _ error) {
	var (
		turn    textRotation
		fields  []string
		escape  byte   // set by ^FH for one field; 0: none
		charset string // set by ^CI until the next one
	)
	z, current := newLabelScanner(), 1
	z.observe = func(name string, data []byte) {
		z.note(name, data)
		turn.note(name, data, current == unit)
		switch name {
		case "CI":
			charset = z.parameters()[0]
		case "FH":
			escape = '_'
			if len(data) > 0 && data[0] > ' ' {
				escape = data[0]
			}
		case "FS":
			escape = 0
		case "SN": // the first serial number
			data = []byte(z.parameters()[0])
			fallthrough
		case "FD", "FV":
			if current != unit || len(fields) == maxLabelFields {
				return
			}
			if text := fieldText(UnescapeField(data, escape), charset); text != "" {
				fields = append(fields, text)
			}
		}
	}
	for block := make([]byte, splitBlock); current <= unit; {
		n, err := document.Read(block)
		z.zplScanner.write(block[:n], func(Span) {
			if z.endFormat() || edition == 0 {
				current++
			} else if current == unit {
				fields = nil
			}
		})
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, 0, err
		}
	}
	return fields, turn.first, nil
}

// A textRotation follows the ZPL commands that rotate text.
type textRotation struct {
	usual, field   int // degrees set by ^FW, and those of the current field
	barcode, found bool
	first          int
}

func (r *textRotation) note(name string, data []byte, wanted bool) {
	given := -1
	if len(data) > 0 {
		given = 90 * strings.IndexByte("NRIB", data[0])
	}
	switch {
	case name == "FW" && given >= 0:
		r.usual, r.field = given, given
	case strings.HasPrefix(name, "A") && given >= 0:
		r.field = given
	case strings.HasPrefix(name, "B") && name != "BY":
		r.barcode = true
	case name == "FS":
		r.field, r.barcode = r.usual, false
	case (name == "FD" || name == "FV") && wanted && !r.barcode && !r.found:
		r.first, r.found = r.field, true
	}
}

// UnescapeField replaces the escape character and the two hexadecimal digits after it by their byte.
func UnescapeField(data []byte, escape byte) (out []byte) {
	for i := 0; i < len(data); i++ {
		b := data[i]
		if escape != 0 && b == escape && i+2 < len(data) {
			if decoded, err := hex.AppendDecode(nil, data[i+1:i+3]); err == nil {
				b, i = decoded[0], i+2
			}
		}
		out = append(out, b)
	}
	return out
}

// zplCharsets are the single-byte code pages of ^CI other than 850, which is the default.
var zplCharsets = map[string]*charmap.Charmap{
	"27": charmap.Windows1252, "31": charmap.Windows1250, "33": charmap.Windows1251,
	"34": charmap.Windows1253, "35": charmap.Windows1254, "36": charmap.Windows1255,
}

// fieldText returns field data as one line of text. A printer remembers ^CI from earlier jobs, so UTF-8 is recognized
// without it.
func fieldText(data []byte, charset string) string {
	page := zplCharsets[charset]
	if page == nil && charset != "28" && !utf8.Valid(data) {
		page = charmap.CodePage850
	}
	if page != nil {
		data, _ = page.NewDecoder().Bytes(data) // cannot fail: every byte has a character
	}
	text := strings.ReplaceAll(string(bytes.ToValidUTF8(data, nil)), `\&`, " ") // a line break in a field block
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || unicode.IsControl(r) }), " ")
}
