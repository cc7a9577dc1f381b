package fpdf

import (
	"cmp"
	"strconv"
)

const (
	maxInlineEntries = 64
	// textAfterImage is how many bytes of text must follow the letters EI before they count as the end of an encoded image.
	textAfterImage = 16
)

// An inlineImage finds where the data of each inline image (BI entries ID data EI) in a content stream ends.
type inlineImage struct {
	entries map[string]string // the token after each name, between BI and ID; otherwise nil
	key     string

	inData, encoded bool
	ascii85         bool    // the end marker of ASCII85 is still to come
	left            float64 // bytes of samples, negative after their end; unused if encoded
	recent          [3]byte
	unsure          int // bytes of text that must still follow EI
}

// describe notes a token of the image's dictionary.
func (m *inlineImage) describe(token []byte) {
	if m.entries == nil || len(token) == 0 {
		return
	}
	if m.key != "" && m.key[0] == '/' && len(m.entries) < maxInlineEntries {
		m.entries[m.key] = string(token)
	}
	m.key = string(token)
}

// begin starts the data. components returns the number of components of a color space.
func (m *inlineImage) begin(components func(string) float64) {
	if m.entries == nil {
		return
	}
	get := func(short, long string) string { return cmp.Or(m.entries[short], m.entries[long]) }
	number := func(short, long string) float64 {
		n, _ := strconv.ParseFloat(get(short, long), 64) // 0 if it is invalid
		return n
	}
	filter, bits := get("/F", "/Filter"), 1.0
	if space := get("/CS", "/ColorSpace"); space != "" {
		bits = number("/BPC", "/BitsPerComponent") * components(decodeName([]byte(space)))
	}
	*m = inlineImage{
		inData: true, encoded: filter != "", ascii85: filter == "/A85" || filter == "/ASCII85Decode",
		left: number("/H", "/Height") * rowBytes(number("/W", "/Width"), bits),
	}
}

// read takes the next byte after ID.
func (m *inlineImage) read(b byte) {
	m.left--
	m.ascii85 = m.ascii85 && b != '~'
	if !m.encoded && m.left >= 0 {
		return
	}
	m.recent = [3]byte{m.recent[1], m.recent[2], b}
	endsToken := isSpace(b) || b == '/' || b == '%'
	if m.ascii85 || !endsToken || string(m.recent[:2]) != "EI" {
		return
	}
	m.inData = false
	if m.encoded {
		m.unsure = textAfterImage
	}
}

// resumes takes a byte outside strings, names and comments, and reports whether it shows that the last EI was part of the data.
func (m *inlineImage) resumes(b byte) bool {
	if m.unsure > 0 {
		m.unsure--
		m.inData = b > '~' || b != 0 && b < ' ' && !isSpace(b)
	}
	return m.inData
}

func isSpace(b byte) bool { return b == ' ' || b >= '\t' && b <= '\r' }
