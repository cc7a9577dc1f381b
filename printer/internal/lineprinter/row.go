package lineprinter

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// A row is a line on paper, which the print head may pass several times.
type row struct {
	cells []cell
	style Style // as commands have set it; it outlasts the row
	text  []byte
}

// A cell is one column of a row.
type cell struct {
	// text is a character with its combining marks. It is empty if the wide character before it covers the column.
	text string
	tab  bool // a tab has skipped it
	Style
}

const tabWidth = 8

// next returns the first character of a text with its combining marks, and the columns that it takes.
func next(text string) (char string, columns int) {
	first, n := utf8.DecodeRuneInString(text)
	if first < ' ' {
		return text[:n], 0
	}
	for n < len(text) && text[n] >= utf8.RuneSelf {
		r, size := utf8.DecodeRuneInString(text[n:])
		if !unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
			break
		}
		n += size
	}
	if first >= utf8.RuneSelf {
		if kind := width.LookupRune(first).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
			return text[:n], 2
		}
	}
	return text[:n], 1
}

// walk calls visit with each character of a pass, the column at which it is printed, and its width.
func walk(pass string, visit func(char string, at, columns int)) {
	for at := 0; pass != ""; {
		char, columns := next(pass)
		pass = pass[len(char):]
		switch {
		case char == "\b":
			at = max(at-1, 0)
			continue
		case char == "\t" && at < maxLine:
			columns = tabWidth - at%tabWidth
		}
		visit(char, at, columns)
		at += columns
		if columns == 2 && char != "\t" && strings.HasPrefix(pass, "\b") && !strings.HasPrefix(pass, "\b\b") {
			at-- // one backspace goes back over a wide character, as two do
		}
	}
}

// collides reports whether a pass would put a letter or a digit on top of another one.
func (r *row) collides(pass string) (found bool) {
	isWord := func(char string) bool {
		first, _ := utf8.DecodeRuneInString(char)
		return unicode.IsLetter(first) || unicode.IsDigit(first)
	}
	walk(pass, func(char string, at, _ int) {
		found = found || at < len(r.cells) && isWord(char) && isWord(r.cells[at].text) && char != r.cells[at].text
	})
	return found
}

// strike prints a pass from the left margin.
func (r *row) strike(pass string) {
	walk(pass, func(char string, at, columns int) {
		for len(r.cells) < at+columns {
			r.cells = append(r.cells, cell{text: " ", tab: char == "\t"})
		}
		switch char {
		case boldOn, boldOff:
			r.style.Bold = char == boldOn
		case underlineOn, underlineOff:
			r.style.Underline = char == underlineOn
		case "\t":
		case " ":
			if r.style.Underline {
				r.cells[at].strike("_", Style{})
			}
		default:
			if r.cells[at].text == "" {
				at--
			}
			r.cells[at].strike(char, r.style)
			if columns == 2 && r.cells[at].text == char && strings.Trim(r.cells[at+1].text, " _") == "" {
				r.cells[at+1] = cell{}
			}
		}
	})
}

func (c *cell) strike(char string, s Style) {
	switch {
	case c.text == " ":
		c.text, c.tab = char, false
	case c.text == char:
		c.Bold = true
	case c.text == "_":
		c.text, c.Underline = char, true
	case char == "_":
		c.Underline = true
	default:
		c.Over, _ = utf8.DecodeRuneInString(char)
	}
	c.Bold, c.Underline = c.Bold || s.Bold, c.Underline || s.Underline
}

// flush puts out the row without the blanks at its end, empties it, and returns how many columns it had.
func (r *row) flush(put func(string, Style)) (columns int) {
	for columns = len(r.cells); columns > 0 && r.cells[columns-1].text == " "; {
		columns--
	}
	var style Style
	emit := func() {
		if len(r.text) > 0 {
			put(string(r.text), style)
		}
		r.text = r.text[:0]
	}
	for i, c := range r.cells[:columns] {
		if c.text != "" && c.Style != style {
			emit()
			style = c.Style
		}
		if c.tab && i%tabWidth == tabWidth-1 && r.cells[i-1].text != " " {
			c.text = "\t" // a single space would not separate the columns of a table
		}
		r.text = append(r.text, c.text...)
	}
	emit()
	r.cells = r.cells[:0]
	return columns
}
