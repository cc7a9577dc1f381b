package spreadsheet

import (
	"regexp"
	"strings"
)

// notText matches what a spreadsheet takes for a formula, a number, a date or a truth value.
var notText = regexp.MustCompile(`(?i)^[=+\-@]|^(true|false)$` +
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
	innerFormula = regexp.MustCompile(`([` + breaks + `])` + formulaStart)
	innerGuard   = regexp.MustCompile(`([` + breaks + `])'` + formulaStart)
)

// needsGuard reports whether a text would not come back as it is from a spreadsheet or from Unguard.
func needsGuard(text string) bool {
	text = strings.TrimLeft(text, "'")
	return text != strings.TrimSpace(text) || notText.MatchString(text)
}

// guard puts an apostrophe before a text that needs one to stay text, and before each part of it that could become a formula.
func guard(text string) string {
	if strings.ContainsAny(text, breaks) {
		text = innerFormula.ReplaceAllString(text, "$1'$2")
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
	return innerGuard.ReplaceAllString(text, "$1$2")
}
