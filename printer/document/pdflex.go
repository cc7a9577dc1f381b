package document

import "bytes"

// pdfLexer splits PDF into tokens (ISO 32000-1 §7.2, §7.3): names, words, comments, << >> [ ], and pdfEmpty or pdfText
// for a string. It can be fed in pieces.
type pdfLexer struct {
	state pdfState
	depth int // of parentheses in a string
	token []byte
	// stream is set after the word "stream". The bytes that follow are not tokens.
	stream bool
}

const pdfEmpty, pdfText = "()", "(text)"

// pdfMaxToken is the length at which tokens are cut off.
const pdfMaxToken = 64

type pdfState uint8

const (
	pdfNone pdfState = iota
	pdfWord
	pdfComment
	pdfString
	pdfStringEscape
	pdfHex
	pdfOpen    // after the ( that begins a string
	pdfLess    // after <
	pdfGreater // after >
)

// next reads p up to its end or the beginning of a stream, calls token for each token that ends there, and returns the
// number of bytes read.
func (l *pdfLexer) next(p []byte, token func([]byte)) int {
	for i := 0; i < len(p) && !l.stream; {
		if l.state == pdfString {
			if n := bytes.IndexAny(p[i:], `()\`); n < 0 {
				return len(p)
			} else {
				i += n
			}
		}
		if l.byte(p[i], token) {
			i++
		}
		if l.stream {
			return i
		}
	}
	return len(p)
}

// byte handles one byte. It returns false if the byte has only changed the state and must be handled again.
func (l *pdfLexer) byte(b byte, token func([]byte)) bool {
	switch l.state {
	case pdfNone:
		l.begin(b, token)
	case pdfWord:
		if !pdfRegular(b) {
			l.word(token)
			return false
		}
		if len(l.token) < pdfMaxToken {
			l.token = append(l.token, b)
		}
	case pdfComment:
		if b == '\r' || b == '\n' {
			l.state = pdfNone
			token(l.token)
		} else if len(l.token) < pdfMaxToken {
			l.token = append(l.token, b)
		}
	case pdfOpen:
		l.state, l.depth = pdfString, 1
		l.emitString(b == ')', token)
		return false
	case pdfString:
		l.string(b)
	case pdfStringEscape:
		l.state = pdfString
	case pdfHex:
		if b == '>' {
			l.state = pdfNone
		}
	case pdfLess:
		if b != '<' {
			l.state = pdfHex
			l.emitString(b == '>', token)
			return false
		}
		l.emit("<<", token)
		l.state = pdfNone
	case pdfGreater:
		l.state = pdfNone
		if b != '>' {
			return false
		}
		l.emit(">>", token)
	}
	return true
}

func (l *pdfLexer) begin(b byte, token func([]byte)) {
	switch {
	case b == '%':
		l.state = pdfComment
		l.token = append(l.token[:0], b)
	case b == '(':
		l.state = pdfOpen
	case b == '<':
		l.state = pdfLess
	case b == '>':
		l.state = pdfGreater
	case b == '[':
		l.emit("[", token)
	case b == ']':
		l.emit("]", token)
	case b == '/' || pdfRegular(b):
		l.state = pdfWord
		l.token = append(l.token[:0], b)
	}
}

func (l *pdfLexer) string(b byte) {
	switch b {
	case '(':
		l.depth++
	case ')':
		if l.depth--; l.depth == 0 {
			l.state = pdfNone
		}
	case '\\':
		l.state = pdfStringEscape
	}
}

func (l *pdfLexer) emit(t string, token func([]byte)) {
	l.token = append(l.token[:0], t...)
	token(l.token)
}

func (l *pdfLexer) emitString(empty bool, token func([]byte)) {
	if empty {
		l.emit(pdfEmpty, token)
	} else {
		l.emit(pdfText, token)
	}
}

func (l *pdfLexer) word(token func([]byte)) {
	l.state = pdfNone
	if string(l.token) == "stream" {
		l.stream = true
		return
	}
	token(l.token)
}

// pdfRegular reports whether b is neither white space nor a delimiter (ISO 32000-1 §7.2.2).
func pdfRegular(b byte) bool {
	switch b {
	case 0, '\t', '\n', '\f', '\r', ' ', '(', ')', '<', '>', '[', ']', '{', '}', '/', '%':
		return false
	}
	return true
}
