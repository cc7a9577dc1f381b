package escpos

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// ReceiptText returns the text of one receipt of a document, numbered from 1, and the number of receipts. The text is in UTF-8, and has
// the letters that the printer shows. It includes the content of barcodes, and has a line with imageMark in place of images.
func ReceiptText(document []byte, receipt int, imageMark string) (text []byte, receipts int) {
	var s Scanner
	isUTF8, _ := IsUTF8(document, Next)
	page := CodePages[0].Charmap
	for len(document) > 0 {
		n := int64(1)
		if !s.deselected && strings.IndexByte(Prefixes, document[0]) >= 0 {
			n, _, _ = measure(document)
		}
		if n > int64(len(document)) {
			break
		}
		switch c := string(document[:n]); {
		case s.deselected:
		case strings.HasPrefix(c, "\x1bt"):
			page = pageOf(c[2])
		case c == Reset:
			page = CodePages[0].Charmap
		case s.cuts != receipt-1:
		case c[0] >= utf8.RuneSelf && !isUTF8:
			text = utf8.AppendRune(text, page.DecodeByte(c[0]))
		default:
			text = appendText(text, c, imageMark)
		}
		_, _ = s.Write(document[:n])
		document = document[n:]
	}
	return bytes.Trim(text, "\n"), s.Receipts()
}

// appendText adds what a character or a whole command prints.
func appendText(text []byte, c, imageMark string) []byte {
	line := func(s string) []byte { return append(bytes.TrimSuffix(text, []byte("\n")), "\n"+s+"\n"...) }
	if len(c) == 1 {
		if c[0] >= ' ' || c == "\n" || c == "\t" {
			return append(text, c...)
		}
		return text
	}
	switch name := c[:2]; {
	case name == "\x1bd", name == "\x1bJ":
		return append(text, '\n')
	case name == "\x1b$", name == "\x1b\\": // a position in the line
		return append(text, ' ')
	case name == "\x1dk" && c[2] < 'A':
		return line(c[3 : len(c)-1])
	case name == "\x1dk" && c[2] == 'I' && len(c) > 6 && c[4] == '{': // Code 128 begins with its code set
		if c[5] == 'C' { // binary pairs of digits
			return line(imageMark)
		}
		return line(c[6:])
	case name == "\x1dk":
		return line(c[4:])
	case strings.HasPrefix(c, "\x1d(k"):
		if len(c) > 8 && c[6] == 'P' { // stores the content of a 2D code
			return line(c[8:])
		}
	case prints(c): // drivers send one image in many strips
		text = bytes.TrimSuffix(bytes.TrimRight(text, "\n "), []byte(imageMark))
		return line(imageMark)
	}
	return text
}
