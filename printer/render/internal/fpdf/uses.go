package fpdf

import (
	"encoding/hex"
	"strings"
)

// maxName is the length of the longest name. Some files exceed the 127 bytes of ISO 32000-1 annex C.
const maxName = 255

// A use names a resource and its category, such as "XObject".
type use struct{ category, name string }

// A useScanner finds the resources that a content stream uses. The stream is written to it in pieces of any size.
type useScanner struct {
	literal
	uses        map[use]bool
	token, name []byte // name is the last one since an operator, with its slash
	comment     bool
	image       inlineImage
	components  func(colorSpace string) float64
}

func (s *useScanner) Write(data []byte) (int, error) {
	for _, b := range data {
		if s.image.inData {
			s.image.read(b)
			if s.image.inData {
				continue
			}
		}
		switch {
		case s.comment:
			s.comment = b != '\n' && b != '\r'
		case s.depth > 0:
			s.inString(b)
		case !s.inName() && s.image.resumes(b):
			s.token = s.token[:0]
		case b <= ' ', b == '<', b == '>', b == '[', b == ']':
			s.endToken()
		case b == '/':
			s.endToken()
			s.token = append(s.token, b)
		case b == '%':
			s.endToken()
			s.comment = true
		case b == '(':
			s.endToken()
			s.depth = 1
		case len(s.token) <= 3*maxName:
			s.token = append(s.token, b)
		}
	}
	return len(data), nil
}

func (s *useScanner) inName() bool { return len(s.token) > 0 && s.token[0] == '/' }

// A literal follows a string in parentheses.
type literal struct {
	depth   int // of the parentheses
	escaped bool
}

func (s *literal) inString(b byte) {
	switch {
	case s.escaped, b == '\\':
		s.escaped = !s.escaped
	case b == '(':
		s.depth++
	case b == ')':
		s.depth--
	}
}

func (s *useScanner) endToken() {
	s.image.describe(s.token)
	switch {
	case len(s.token) == 0:
	case s.inName():
		s.name = append(s.name[:0], s.token...)
	case s.token[0] > '9':
		s.operator()
		s.name = s.name[:0]
	}
	s.token = s.token[:0]
}

func (s *useScanner) operator() {
	switch string(s.token) {
	case "BI":
		s.image.entries = map[string]string{}
	case "ID":
		s.image.begin(s.components)
	case "Do":
		s.add("XObject")
	case "sh":
		s.add("Shading")
	case "scn", "SCN":
		s.add("Pattern")
	case "cs", "CS":
		if name := string(s.name); name != "/Pattern" && !strings.HasPrefix(name, "/Device") {
			s.add("ColorSpace")
		}
	case "gs":
		s.add("ExtGState")
	case "Tf":
		s.add("Font")
	}
}

func (s *useScanner) add(category string) {
	if len(s.name) == 0 || len(s.uses) > maxUses {
		return
	}
	s.uses[use{category, decodeName(s.name)}] = true
}

// decodeName returns a name without its slash and its escapes. It overwrites token.
func decodeName(token []byte) string {
	name := token[:0]
	for i := 1; i < len(token); i++ {
		name = append(name, token[i])
		if token[i] == '#' && i+2 < len(token) {
			_, _ = hex.Decode(name[len(name)-1:], token[i+1:i+3]) // an invalid name is not found
			i += 2
		}
	}
	return string(name)
}
