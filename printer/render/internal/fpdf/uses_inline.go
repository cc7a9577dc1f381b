package fpdf

import (
	"cmp"
	"strconv"
)

const (
	maxInlineEntries = 64
	// textAfterImage is how many bytes of text must follow the letters EI before they count as the end of an encoded image.
	textAfterImage = 16
	// maxInlinePadding is how many bytes are tolerated after the samples of an image.
	maxInlinePadding = 4
)

// An inlineImage finds where the data of each inline image (BI entries ID data EI) in a content stream ends.
type inlineImage struct {
	entries map[string]string // the token after each name, between BI and ID; otherwise nil
	key     string

	inData, encoded bool
	ascii85         bool    // the end marker of ASCII85 is still to come
	left            float64 // bytes of samples, negative after their end; unused if encoded
	recent          [4]byte
	unsure          int // bytes of text that must still follow EI
	zeros           zeroRun
	overrun         bool // in this image or an earlier one, zeros have replaced EI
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
		inData: true, encoded: filter != "", ascii85: filter == "/A85" || filter == "/ASCII85Decode", overrun: m.overrun,
		left: number("/H", "/Height") * rowBytes(number("/W", "/Width"), bits),
	}
}

// read takes the next byte after ID.
func (m *inlineImage) read(b byte) {
	m.zeros.read(b)
	m.left--
	m.ascii85 = m.ascii85 && b != '~'
	if !m.encoded && m.left >= 0 {
		return
	}
	m.recent = [4]byte{m.recent[1], m.recent[2], m.recent[3], b}
	switch {
	case !m.ascii85 && m.endsWith("EI"):
		m.inData = false
		if m.encoded {
			m.unsure = textAfterImage
		}
	case m.zeros.found && isSpace(m.recent[0]) && m.endsWith("ID"): // the next image begins
		m.overrun = true
	case !m.encoded && m.left < -maxInlinePadding && m.zeros.length >= sectorSize:
		m.overrun = true
	}
}

func (m *inlineImage) endsWith(operator string) bool {
	return string(m.recent[1:3]) == operator && (isSpace(m.recent[3]) || m.recent[3] == '/' || m.recent[3] == '%')
}

// resumes takes a byte outside strings, names and comments, and reports whether it shows that the last EI was part of the data.
func (m *inlineImage) resumes(b byte) bool {
	if m.unsure > 0 {
		m.unsure--
		m.inData = b > '~' || b != 0 && b < ' ' && !isSpace(b)
	}
	return m.inData
}

// lostEnd reports, at the end of the content, whether zeros have replaced the EI of an image. PDFium skips everything up to the next EI.
func (m *inlineImage) lostEnd() bool { return m.overrun || m.inData && m.zeros.found }

func isSpace(b byte) bool { return b == ' ' || b >= '\t' && b <= '\r' }
