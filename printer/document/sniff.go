package document

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode/utf8"
)

// SniffLen is the number of bytes that [Sniff] looks at.
const SniffLen = 1024

// Sniff returns the format of a document that begins with head: one of this package's constants, one that no printer reads
// ([Foreign]), or OctetStream if it is not known.
func Sniff(head []byte) string {
	head = head[:min(len(head), SniffLen)]
	if format := sniffMagic(head); format != "" {
		return format
	}
	if rest, ok := bytes.CutPrefix(head, []byte("\x1b%-12345X")); ok {
		return sniffPJL(rest)
	}
	if format := sniffForeign(head); format != "" {
		return format
	}
	rest := bytes.TrimLeft(bytes.TrimPrefix(head, []byte("\xef\xbb\xbf")), " \t\r\n\x04")
	switch {
	case bytes.HasPrefix(rest, []byte("%!")):
		return PostScript
	case bytes.HasPrefix(rest, []byte("%PDF-")):
		return PDF
	case isZPL(rest):
		return ZPL
	case bytes.HasPrefix(head, []byte("\x1bE")), bytes.HasPrefix(head, []byte("\x1b&")), bytes.HasPrefix(head, []byte("\x1b*")):
		return PCL
	case isText(head), isUTF16(head):
		return Text
	}
	return OctetStream
}

// sniffMagic returns the format with whose signature head begins, or "".
func sniffMagic(head []byte) string {
	for _, m := range [...]struct{ magic, format string }{
		{pwgSync, PWG},
		{urfSync, URF},
		{"\xff\xd8\xff", JPEG},
		{"\x89PNG\r\n\x1a\n", PNG},
		{"GIF8", GIF},
		{"II*\x00", TIFF},
		{"MM\x00*", TIFF},
		{") HP-PCL XL", PCLXL},
	} {
		if bytes.HasPrefix(head, []byte(m.magic)) {
			return m.format
		}
	}
	return ""
}

// sniffPJL returns the format of a document that begins with a Universal Exit Language sequence, of which rest is what
// follows: a PJL header that enters a language, or the language itself.
func sniffPJL(rest []byte) string {
	_, language, found := bytes.Cut(bytes.ToUpper(rest), []byte("ENTER LANGUAGE"))
	language = bytes.TrimLeft(language, " =")
	switch {
	case bytes.HasPrefix(language, []byte("POSTSCRIPT")), bytes.HasPrefix(rest, []byte("%!")):
		return PostScript
	case bytes.HasPrefix(language, []byte("PDF")), bytes.HasPrefix(rest, []byte("%PDF-")):
		return PDF
	case bytes.HasPrefix(language, []byte("PCLXL")):
		return PCLXL
	case bytes.HasPrefix(language, []byte("PCL")), !found:
		return PCL
	}
	return OctetStream
}

// isZPL reports whether head begins with a label, with a command that often precedes one, or with the first line of
// Zebra's driver.
func isZPL(head []byte) bool {
	begins := func(command string) bool { return bytes.HasPrefix(head, []byte(command)) }
	return slices.ContainsFunc([]string{"^XA", "^xa", "~DG", "~DY", "~DU", "~SD", "~TA", "~JS", "~CC", "~CT", "CT~~CD"}, begins)
}

// isText reports whether head has no control characters except those of a line printer. Bytes beyond ASCII may belong
// to any 8-bit code page.
func isText(head []byte) bool {
	for i := skipPrintable(head, 0); i < len(head); i = skipPrintable(head, i+1) {
		if b := head[i]; b < ' ' && b != '\t' && b != '\n' && b != '\r' && b != '\f' && b != '\b' && b != 0x1a || b == 0x7f {
			return false
		}
	}
	return len(head) > 0 && (utf8.Valid(wholeRunes(head)) || mostlyASCII(head))
}

// MarkedUTF16 reports whether a text begins with the byte order mark of UTF-16.
func MarkedUTF16(text []byte) bool {
	return bytes.HasPrefix(text, []byte("\xff\xfe")) || bytes.HasPrefix(text, []byte("\xfe\xff"))
}

// isUTF16 reports whether head is text as Windows saves it as "Unicode". After its mark are spaces, digits or ends of lines, which
// have a zero byte, but no control characters.
func isUTF16(head []byte) bool {
	if !MarkedUTF16(head) {
		return false
	}
	var order binary.ByteOrder = binary.LittleEndian
	if head[0] == 0xfe {
		order = binary.BigEndian
	}
	ascii := 0
	for units := head[2:]; len(units) >= 2; units = units[2:] {
		switch c := order.Uint16(units); {
		case c < ' ' && c != '\t' && c != '\n' && c != '\r' && c != '\f':
			return false
		case c < 0x80:
			ascii++
		}
	}
	return ascii > 0
}

// wholeRunes returns head without a character at its end of which only the beginning is there.
func wholeRunes(head []byte) []byte {
	for i := len(head) - 1; i >= max(len(head)-utf8.UTFMax, 0); i-- {
		if utf8.RuneStart(head[i]) {
			if !utf8.FullRune(head[i:]) {
				return head[:i]
			}
			break
		}
	}
	return head
}

// mostlyASCII reports whether at least half of the bytes are ASCII, as in text in an 8-bit code page.
func mostlyASCII(head []byte) bool {
	n := 0
	for _, b := range head {
		if b < 0x80 {
			n++
		}
	}
	return n*2 >= len(head)
}
