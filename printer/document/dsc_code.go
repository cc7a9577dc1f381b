package document

import (
	"bytes"
	"slices"

	"printq/internal/texts"
)

// A psCode finds out whether PostScript uses one of the joinWords or only mentions it. Prologs mention them in comments, and in
// procedures that most documents never call. In case of doubt, the word counts as used.
//
// Strings end with their line, and procedures at a structuring comment. So the data of a font or an image, which looks like
// unbalanced code, does not hide what follows it.
type psCode struct {
	joins      bool
	procedures [][]byte // the names of those that use such a word

	previous []byte // token
	key      []byte // the previous token, if it is a name whose value decides
	depth    int    // of braces
	defines  []byte // the name before the outermost brace
	asks     bool   // the code in that brace asks for it
}

const (
	maxProcedures = 32
	// maxPasses limits how many procedures may call each other before they are defined.
	maxPasses = 4
)

// mayAsk reports whether a line before the first page asks for it, unless it is in a procedure that is never called.
func mayAsk(line []byte) bool {
	if !joinsPages(line) {
		return false
	}
	var c psCode
	c.readLine(line, true)
	c.end()
	return c.joins || len(c.procedures) > 0
}

// readProlog reads everything before the first page.
func (c *psCode) readProlog(prolog []byte) {
	for range maxPasses {
		read, again := 0, false
		for line := range bytes.Lines(prolog) {
			known := len(c.procedures)
			c.readLine(line, true)
			read += len(line)
			for _, name := range c.procedures[known:] { // an earlier procedure may call it
				again = again || bytes.Count(prolog[:read], name) > 1
			}
		}
		c.end()
		if c.joins || !again {
			return
		}
	}
	c.joins = true
}

// readPageLine reads a line of a page, if it may turn on duplex. Most do not, and are not worth reading.
func (c *psCode) readPageLine(line []byte) {
	if bytes.Contains(line, []byte("uplex")) || slices.ContainsFunc(c.procedures, func(name []byte) bool { return bytes.Contains(line, name) }) {
		c.readLine(line, false)
		c.end()
	}
}

// request matches the comments that a printer or a spooler acts on.
var request = texts.LazyRegexp(`^%(?:%(?:(?:Page)?Requirements|(?:Include|Begin|BeginNonPPD)?Feature|OID_)|RBI|XRX|cupsJobTicket)`)

// turnedOff matches a mention that asks for nothing, in a comment or a string.
var turnedOff = texts.LazyRegexp(`(?i)copies[:(\s]*1\b|(?:duplex|tumble|collate|staple|booklet)\w*[:=\s]+(?:false|none|off)\b`)

func asksInWords(text []byte) bool {
	return joinsPages(text) && joinsPages(turnedOff().ReplaceAll(text, nil))
}

// readLine reads the tokens of a line. With evaluated, a string that looks like code counts as code.
func (c *psCode) readLine(line []byte, evaluated bool) {
	if hasPrefix(line, "%%") {
		c.end()
	}
	mentions := joinsPages(line)
	for rest := line; len(rest) > 0; {
		n := tokenLen(rest)
		switch token := rest[:n]; {
		case token[0] <= ' ':
		case token[0] == '%':
			c.joins = c.joins || mentions && request().Match(token) && asksInWords(token)
		case token[0] == '(':
			c.token(token, false)
			if at := bytes.IndexByte(token, '/'); mentions && evaluated && at >= 0 && asksInWords(token[at:]) {
				c.ask()
			}
		default:
			c.token(token, mentions && joinsPages(token) || c.isProcedure(token))
		}
		rest = rest[n:]
	}
}

// delimiters end a name (PostScript Language Reference, §3.2.2).
var delimiters = func() (set [256]bool) {
	for _, b := range []byte("\x00\t\n\f\r ()<>[]{}/%") {
		set[b] = true
	}
	return set
}()

// tokenLen returns the length of the token, comment or space with which the rest of a line begins.
func tokenLen(rest []byte) int {
	n := 1
	switch b := rest[0]; {
	case b == '%':
		return len(rest)
	case b == '(':
		for open := 1; n < len(rest) && open > 0; n++ {
			switch rest[n] {
			case '\\':
				n++
			case '(':
				open++
			case ')':
				open--
			}
		}
	case b == '/' || b > ' ' && !delimiters[b]:
		if hasPrefix(rest, "//") {
			n++
		}
		for n < len(rest) && !delimiters[rest[n]] {
			n++
		}
	}
	return min(n, len(rest))
}

func (c *psCode) isProcedure(token []byte) bool {
	name := bytes.TrimLeft(token, "/")
	return slices.ContainsFunc(c.procedures, func(p []byte) bool { return bytes.Equal(p, name) })
}

// token takes the next token. With joining, it has one of the joinWords, or names one of the procedures.
func (c *psCode) token(token []byte, joining bool) {
	if c.key != nil && !asksNothing(c.key, token) {
		c.ask()
	}
	named := c.key != nil // a procedure that has such a name is taken at its word
	c.key = nil
	if c.depth == 0 && c.asks {
		c.afterProcedure(token)
	}
	switch {
	case token[0] == '{':
		if c.depth++; c.depth == 1 {
			c.defines, c.asks = c.previous, named
		}
	case token[0] == '}':
		c.depth = max(c.depth-1, 0)
	case joining && isLiteral(token):
		c.key = token
	case joining && string(c.previous) != "false": // as in false setduplexmode
		c.ask()
	}
	c.previous = token
}

func isLiteral(token []byte) bool { return hasPrefix(token, "/") && !hasPrefix(token, "//") }

// asksNothing reports whether the token after a name turns it off, only looks it up, or begins its definition.
func asksNothing(key, token []byte) bool {
	switch string(bytes.TrimPrefix(token, []byte("//"))) {
	case "false", "null", "0", "get", "known", "knownget", "where", "{":
		return true
	case "1":
		return bytes.HasSuffix(key, []byte("opies"))
	}
	return false
}

// afterProcedure takes the token after a procedure that asks for it. Unless that stores the procedure, it may run now.
func (c *psCode) afterProcedure(token []byte) {
	stores := slices.Contains([]string{"def", "bind", "bd", "bdef", "BD"}, string(token))
	c.asks = false
	switch {
	case !stores, !isLiteral(c.defines), len(c.defines) == 1, len(c.procedures) == maxProcedures,
		slices.Contains([]string{"/Install", "/BeginPage", "/EndPage"}, string(c.defines)): // the printer calls these
		c.joins = true
	case !c.isProcedure(c.defines):
		c.procedures = append(c.procedures, bytes.Clone(c.defines[1:]))
	}
}

func (c *psCode) ask() {
	c.asks, c.joins = c.asks || c.depth > 0, c.joins || c.depth == 0
}

// end ends a part of the code. What is still open may ask for it.
func (c *psCode) end() {
	*c = psCode{joins: c.joins || c.asks || c.key != nil, procedures: c.procedures}
}
