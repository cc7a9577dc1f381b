package audit

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// This file matches what a person has typed against the fields of a record.
//
// Every typed word must be part of some field, in any order. Case, accents and Unicode form do not count, nor does the
// punctuation between letters and numbers: ward4 finds "Ward 4". A number matches only a whole number, with or without
// leading zeros. The console searches by the same rules, and both are tested against testdata/cases.json.

// A Search is the words that were typed. An empty one matches everything.
type Search []string

// ParseSearch splits what was typed at white space. It drops words that are only punctuation.
func ParseSearch(typed string) (q Search) {
	for word := range strings.FieldsSeq(typed) {
		word = tokens(word)
		if word == " " {
			continue
		}
		// A word may begin or end amid letters, but not amid digits. A single letter after another word, as in "Ward A", begins a word.
		letters := []rune(strings.TrimSpace(word))
		isInitial := len(q) > 0 && len(letters) == 1 && unicode.IsLower(letters[0])
		if !isDigit(rune(word[1])) && !isInitial {
			word = word[1:]
		}
		if last := len(word) - 1; !isDigit(rune(word[last-1])) {
			word = word[:last]
		}
		q = append(q, word)
	}
	return q
}

// Matches reports whether each word is in one of the fields.
func (q Search) Matches(fields ...string) bool {
	if len(q) == 0 {
		return true
	}
	var all strings.Builder
	for _, field := range fields {
		all.WriteString(tokens(field)) // two spaces separate fields, so no word spans them
	}
	text := all.String()
	return !slices.ContainsFunc(q, func(word string) bool { return !strings.Contains(text, word) })
}

// Fold returns a text in lower case, without accents, apostrophes and invisible characters.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII || r == '\'' }) {
		return strings.ToLower(text)
	}
	return plainLetters.Replace(strings.Map(func(r rune) rune {
		if r == '\'' || r == '’' || r >= 0x300 && r <= 0x36f || r > unicode.MaxASCII && unicode.Is(unicode.Cf, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(text)))
}

// plainLetters replaces the letters that Unicode does not decompose.
var plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ı", "i", "ς", "σ")

// tokens returns the numbers and the runs of letters in a folded text, with one space before, between and after them.
func tokens(text string) string {
	out := append(make([]rune, 0, 64), ' ')
	for _, r := range Fold(text) {
		last := len(out) - 1
		switch {
		case unicode.IsSpace(r) || unicode.IsPunct(r):
			if out[last] != ' ' {
				out = append(out, ' ')
			}
		case out[last] != ' ' && isDigit(out[last]) != isDigit(r):
			out = append(out, ' ', r)
		case out[last] == '0' && out[last-1] == ' ':
			out[last] = r
		default:
			out = append(out, r)
		}
	}
	if out[len(out)-1] != ' ' {
		out = append(out, ' ')
	}
	return string(out)
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }
