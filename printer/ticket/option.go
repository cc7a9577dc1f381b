package ticket

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// A Stage is the step on a document's way to paper at which an option takes effect.
type Stage uint8

const (
	Receiving   Stage = iota // when the job is accepted, and its format is detected
	Selecting                // when pages are picked from the document
	Ordering                 // when sheets and their copies are put in order
	Typesetting              // when a text is broken into lines and pages
	Arranging                // when pages are placed on a sheet
	Printing                 // in the printer
)

// An Option is a row of the [Table].
type Option struct {
	Name string
	// Aliases are other names. In names and keywords, case, spaces, hyphens and underscores do not matter.
	Aliases []string
	// Help says what the option is for, and Takes describes its values.
	Help, Takes string
	// Syntax is the type of its values in IPP. With Several, it has a comma-separated list of them.
	Syntax  goipp.Tag
	Several bool
	// Neutral are the values that ask for nothing special. The first one is the default.
	Neutral []string
	// Values are those that print dialogs offer, as far as the printer carries them out.
	Values []string
	Stage  Stage
	// Essential refuses a job instead of printing it without the option, where the protocol allows that.
	Essential bool
	// Edition is the first queue.Edition whose drivers know the option.
	Edition uint32

	later     map[string]uint32 // the editions of values that were added after the option
	spellings spellings         // of values
	flags     spellings         // words that stand for the name and a value, such as landscape
	// parse returns the stored form of a value that the row does not list, or "" if it is invalid. nil: all are listed.
	parse func(string) string
}

// EditionOf returns the first queue.Edition whose drivers know a value of the option.
func (o *Option) EditionOf(value string) uint32 { return max(o.Edition, o.later[value]) }

// spellings maps stored values to what else people write for them, separated by spaces.
type spellings map[string]string

func (s spellings) find(typed string) string {
	for value, others := range s {
		if among(words(others), typed) != "" {
			return value
		}
	}
	return ""
}

func words(list string) []string { return strings.Fields(list) }

// among returns the word of the list that was typed, or "".
func among(list []string, typed string) string {
	typed = fold(typed)
	if i := slices.IndexFunc(list, func(word string) bool { return fold(word) == typed }); i >= 0 {
		return list[i]
	}
	return ""
}

// fold returns what the spellings of a word have in common. Numbers stay as they are: -1 is not 1.
func fold(word string) string {
	if !strings.ContainsFunc(word, unicode.IsLetter) {
		return word
	}
	return strings.ToLower(texts.Remove(word, func(r rune) bool { return r == ' ' || r == '-' || r == '_' }))
}

// byName has the rows by their names, and by their folded names, aliases and flags.
var byName = func() map[string]*Option {
	index := map[string]*Option{}
	for i := range Table {
		o := &Table[i]
		index[o.Name] = o
		for _, name := range slices.Concat([]string{o.Name}, o.Aliases, o.Flags()) {
			index[fold(name)] = o
		}
	}
	return index
}()

// Find returns the option with a name in any of its spellings, or nil.
func Find(name string) *Option {
	if o := byName[name]; o != nil {
		return o
	}
	return byName[fold(name)]
}

// Names returns the sorted names of all options.
func Names() (names []string) {
	for _, o := range Table {
		names = append(names, o.Name)
	}
	slices.Sort(names)
	return names
}

// Flags returns the sorted words that set the option without a value.
func (o *Option) Flags() (flags []string) {
	for _, list := range o.flags {
		flags = append(flags, words(list)...)
	}
	slices.Sort(flags)
	return flags
}

// Say returns the option with a value as people know it: by its word, if IPP has a number for it. It leaves out an
// account, because warnings are shown to people who may not know that.
func (o *Option) Say(value string) string {
	if o.Name == Account {
		return o.Name
	}
	if names := words(o.spellings[value]); o.Syntax == goipp.TagEnum && len(names) > 0 {
		value = names[0]
	}
	return o.Name + "=" + value
}

// maxValue is the length of the longest value, which is that of an IPP keyword.
const maxValue = 255

// Normalize returns a value as it is stored. Its error says which values the option takes.
func (o *Option) Normalize(typed string) (string, error) {
	if o.Syntax == goipp.TagRange && len(typed) > maxValue && len(typed) <= 2*maxValue { // IPP spells page 5 as 5-5
		typed = cmp.Or(o.parse(typed), typed)
	}
	if typed == "" || len(typed) > maxValue {
		return "", fmt.Errorf("%s must have 1 to %d bytes, got %d", o.Name, maxValue, len(typed))
	}
	values := []string{typed}
	if o.Several && o.Syntax != goipp.TagRange { // ranges are sorted and merged as a whole
		values = strings.Split(typed, ",")
	}
	for i, v := range values {
		values[i] = o.normalize(strings.TrimSpace(v))
	}
	value := strings.Join(slices.Compact(slices.Clone(values)), ",")
	if o.Name == Finishings && slices.Contains(strings.Split(typed, ","), "0") {
		return "", fmt.Errorf("%s must be 3 or more, got %q: lp sends 0 for a name, so give IPP's number, such as 4 (staple), 11 (trim) or 60 (trim-after-pages)", o.Name, typed)
	}
	if slices.Contains(values, "") || len(value) > maxValue {
		return "", fmt.Errorf("%s must be %s, got %q", o.Name, o.Takes, typed)
	}
	return value, nil
}

func (o *Option) normalize(typed string) string {
	value := o.listed(typed)
	if value == "" && o.parse != nil {
		return o.parse(typed)
	}
	return value
}

// listed returns the stored form of a value that the row lists, or "".
func (o *Option) listed(typed string) string {
	stored := slices.Concat(o.Values, o.Neutral, slices.Collect(maps.Keys(o.spellings)))
	return cmp.Or(among(stored, typed), o.spellings.find(typed))
}
