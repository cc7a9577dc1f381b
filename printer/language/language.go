// Package language describes the languages that pages are written in, one row each. It holds only data: encoders are in
// printer/render/encode, sniffers in printer/document, and queries in package dialect.
//
// A lookup that finds nothing returns the zero Language.
package language

import (
	"slices"
	"strings"
)

// Paper is the kind of media that a language is used for.
type Paper string

// The kinds of paper.
const (
	Sheets   Paper = "sheets"
	Labels   Paper = "labels"
	Receipts Paper = "receipts"
)

// A Language is one that a printer may speak.
type Language struct {
	Keyword    string   // the value of the URI option speaks
	Typed      []string // what data sheets call it, in lower case and without punctuation
	Title      string
	Hint       string   // helps a person to choose it
	Format     string   // its media type
	Extension  string   // of its files, without a dot
	AlsoReads  []string // other formats that its printers get unchanged
	RenderedAs string   // the format of rendered pages; "": Format
	Commands   []string // its names in IEEE 1284 device IDs, in upper case and without punctuation; the first is the one in PJL
	Rank       int      // of the languages that a printer lists, the one with the lowest rank is used
	Paper      Paper
	DPI        int    // the default resolution
	Margin     int    // of a sheet, in hundredths of a millimeter
	Width      int    // of a roll by default, in hundredths of a millimeter
	Dialect    string // in which its printers are questioned; "": none
	Clear      string // the line that erases a label which has not printed yet; "": none
}

// Roll reports whether it is a language of label or receipt printers.
func (l Language) Roll() bool { return l.Paper == Labels || l.Paper == Receipts }

// NeedsLabelSize reports whether a person has to name the size and the resolution of labels. A Brother QL reports its roll.
func (l Language) NeedsLabelSize() bool { return l.Paper == Labels && l.Format != QL }

// Dots converts a length in hundredths of a millimeter, such as a Width, to dots. At 72 dpi, those are points.
func Dots(length, dpi int) int { return (length*dpi + 1270) / 2540 }

// A Kind is what a person can say about a printer that does not tell its language.
type Kind struct {
	Name         string   // the value of --kind
	Title, Words string   // for a menu, and for a sentence
	Language     string   // a keyword
	Asked        bool     // all such printers answer status queries
	Extra        []string // URI options for a port, which build on those queries; the driver does without a feature that a model lacks
	Quiet        string   // the URI option that is set to off, so that a socket gets no query that it might print
}

// KindNamed returns the kind with a name, or nil.
func KindNamed(name string) *Kind {
	if i := slices.IndexFunc(Kinds, func(k Kind) bool { return strings.EqualFold(k.Name, name) }); i >= 0 {
		return &Kinds[i]
	}
	return nil
}

// Options returns the URI options of such a printer, as NAME=VALUE. The first names its language.
func (k Kind) Options(scheme string) []string {
	asked := k.Asked && scheme != "lpd" // which cannot ask for the status
	switch dialect := Named(k.Language).Dialect; {
	case asked && dialect != k.Language:
		return []string{"speaks=" + k.Language, "status=" + dialect}
	case asked && scheme == "socket": // detection adds the rest
		return []string{"status=" + dialect}
	case asked:
		return append([]string{"status=" + dialect}, k.Extra...)
	case k.Quiet != "" && scheme == "socket":
		return []string{"speaks=" + k.Language, k.Quiet + "=off"}
	}
	return []string{"speaks=" + k.Language}
}

var punctuation = strings.NewReplacer(" ", "", "-", "", "_", "", "/", "")

// Named returns the language with a keyword, or with a name that people type, such as "ZPL II".
func Named(name string) Language {
	name = punctuation.Replace(strings.ToLower(name))
	for _, l := range Table {
		if l.Keyword == name || slices.Contains(l.Typed, name) {
			return l
		}
	}
	return Language{}
}

// Of returns the language with a canonical media type.
func Of(format string) Language {
	for i := range Table {
		if Table[i].Format == format {
			return Table[i]
		}
	}
	return Language{}
}

// Keywords returns those of all languages.
func Keywords() (keywords []string) {
	for _, l := range Table {
		keywords = append(keywords, l.Keyword)
	}
	return keywords
}

// Formats returns the media types of the languages for some kinds of paper.
func Formats(papers ...Paper) (formats []string) {
	for _, l := range Table {
		if slices.Contains(papers, l.Paper) {
			formats = append(formats, l.Format)
		}
	}
	return formats
}

// Listed translates the command set of a device ID into language keywords, in order of preference.
func Listed(commands []string) (keywords []string) {
	for _, l := range slices.SortedStableFunc(slices.Values(Table), func(a, b Language) int { return a.Rank - b.Rank }) {
		if slices.ContainsFunc(l.Commands, func(c string) bool { return slices.Contains(commands, c) }) {
			keywords = append(keywords, l.Keyword)
		}
	}
	return keywords
}
