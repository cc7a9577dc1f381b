package spreadsheet

import (
	"strings"
	"unicode"

	"printq/internal/texts"
)

// notText matches what a spreadsheet takes for a formula, a number, a date or a truth value.
var notText = texts.LazyRegexp(`(?i)^[=+\-@]|^(true|false)$` +
	`|^[$€£(]?\.?\d+([.,:/ -]+\d+){0,2}(e[+-]?\d+)? ?([%)€]|[ap]m)?$` +
	`|^\d+[ ./-]*` + month + `[ ./-]*\d*$|^` + month + `[ ./-]*\d+$`)

const month = `(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)`

// With another separator than the comma, the quotes around a cell stand in the middle of a field and protect nothing. So a
// new cell may begin after any of these breaks. Programs may strip spaces and quotes from its start. Apostrophes are matched,
// too, so that a text that has its own comes back with them.
const (
	breaks       = ";\t\r\n"
	formulaStart = `(['"\p{Zs}]*[=+\-@])`
)

var (
	innerFormula = texts.LazyRegexp(`([` + breaks + `])` + formulaStart)
	innerGuard   = texts.LazyRegexp(`([` + breaks + `])'` + formulaStart)
)

// needsGuard reports whether a text would not come back as it is from a spreadsheet or from Unguard.
func needsGuard(text string) bool {
	text = strings.TrimLeft(text, "'")
	return text != strings.TrimSpace(text) || !isPlainlyText(text) && notText().MatchString(text)
}

// isPlainlyText recognizes most cells much faster than notText, which matches none of them: an empty cell, a JSON object, and a word
// that is no truth value and does not end in a digit, as a date does.
func isPlainlyText(text string) bool {
	if text == "" || text[0] == '{' {
		return true
	}
	first, last := rune(text[0]), rune(text[len(text)-1])
	return unicode.IsLetter(first) && first <= unicode.MaxASCII && !unicode.IsDigit(last) && !strings.EqualFold(text, "true") && !strings.EqualFold(text, "false")
}

// guard puts an apostrophe before a text that needs one to stay text, and before each part of it that could become a formula.
func guard(text string) string {
	if strings.ContainsAny(text, breaks) {
		text = innerFormula().ReplaceAllString(text, "$1'$2")
	}
	if needsGuard(text) {
		return "'" + text
	}
	return text
}

// Unguard returns the text of a cell without the apostrophes that this package adds. A cell that does not begin with one
// also loses the space around it.
func Unguard(cell string) string {
	text, ok := strings.CutPrefix(cell, "'")
	if !ok || !needsGuard(text) {
		text = strings.TrimSpace(cell)
	}
	return innerGuard().ReplaceAllString(text, "$1$2")
}
