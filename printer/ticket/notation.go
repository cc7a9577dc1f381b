package ticket

import (
	"encoding/csv"
	"strings"

	"printq/internal/texts"
)

// A Notation is a way to write several options in one text. Values contain commas too, so it must say where an option ends.
type Notation struct {
	words func(list string) []string
	// continues reports whether a word without = belongs to the option before it, which has the given value so far.
	continues func(value, word string) bool
}

var (
	// FlagList is the notation of --option. Only commas separate, so that a value may contain spaces: tray=Tray 2,landscape.
	FlagList = Notation{csvFields, func(_, word string) bool { return Find(word) == nil }}
	// LPDList is the notation of LPRng and Solaris. Only a number continues a value, as in page-ranges=1,3, so that an
	// unknown word does not spoil the option before it.
	LPDList = Notation{lpdWords, func(_, word string) bool { return strings.Trim(word, "0123456789-") == "" }}
	// DefaultsList is the notation of a printer's default options in a spreadsheet: media=A4,Tray2 landscape.
	DefaultsList = Notation{cellWords, func(value, word string) bool { return value != "" && Find(word) == nil }}
	// OffersList is like DefaultsList, but a word such as landscape is a value: orientation=portrait,landscape.
	OffersList = Notation{cellWords, func(value, _ string) bool { return value != "" }}
)

// Split returns the options of a list, each as NAME=VALUE or as a word. It checks neither names nor values.
func (n Notation) Split(list string) (options []string) {
	var value string
	for i, word := range n.words(list) {
		if i > 0 && !strings.Contains(word, "=") && n.continues(value, word) {
			options[len(options)-1] += "," + word
			continue
		}
		options = append(options, word)
		_, value, _ = strings.Cut(word, "=")
	}
	return options
}

func csvFields(list string) []string {
	r := csv.NewReader(strings.NewReader(list))
	r.LazyQuotes = true
	fields, _ := r.Read() // with lazy quotes, only an empty list fails
	return fields
}

func lpdWords(list string) []string { return words(strings.ReplaceAll(list, ",", " ")) }

var spacedEquals = texts.LazyRegexp(`\s+=\s*`)

// cellWord matches the text between spaces, commas and semicolons. These do not separate in a quoted value, and neither does
// the space in Tray 2.
var cellWord = func() texts.Regexp {
	const numbered = `(?i:tray|bin) \d+\b`
	const part = `="(?:[^"\\]|\\.)*"|=` + numbered + `|[^\s\v\x85\pZ,;]`
	return texts.LazyRegexp(`(?:` + numbered + `|` + part + `)(?:` + part + `)*`)
}()

func cellWords(list string) []string {
	return cellWord().FindAllString(spacedEquals().ReplaceAllString(list, "="), -1)
}
