// Package quirk holds what others have recorded about printer models, with a source for each fact. Detection and the imports turn it
// into URI options. The driver keeps a receipt printer within those of its model, so such a row also changes stored devices.
package quirk

import (
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/language"
	"printq/printer/uri"
)

// A row is one fact about some models.
type row struct {
	models string // for the manual
	// match finds them by maker and model, as in a device ID or the name of a driver; nil: all models.
	match texts.Regexp
	// speaks has the languages for which the fact holds. The first is that of a driver whose name has none.
	speaks []string

	options  []string // for the URI, as NAME=VALUE
	firm     bool     // no variant of the model differs, so they replace those of the URI
	confirms bool     // the printer says when a receipt is out
	note     string   // for whoever adds the printer, if the first option is taken
	handling string   // for the manual: what printq does, if that is no option

	fact, source string
}

func named(pattern string) texts.Regexp { return texts.LazyRegexp(`(?i)` + pattern) }

func (r row) fits(name, speaks string) bool {
	return slices.Contains(r.speaks, speaks) && (r.match == nil || r.match().MatchString(name))
}

var dpiInName = named(`\b(152|180|200|203|300|600) ?dpi\b`)

// Apply adds the options that a model needs in a language to a device URI, and returns sentences for the person who adds it. Options
// that the URI has are kept, unless the model cannot print with them.
func Apply(device, name, speaks string) (_ string, notes []string) {
	if dpi := dpiInName().FindStringSubmatch(name); dpi != nil && language.Named(speaks).Roll() && !uri.Has(device, "dpi") {
		device = uri.With(device, "dpi", strings.Replace(dpi[1], "200", "203", 1))
	}
	for _, r := range table {
		if !r.fits(name, speaks) {
			continue
		}
		for i, option := range r.options {
			if key, _, _ := strings.Cut(option, "="); uri.Has(device, key) && !r.firm {
				continue
			}
			device = uri.WithAll(device, option)
			if i == 0 && r.note != "" {
				notes = append(notes, r.note)
			}
		}
	}
	return device, notes
}

// Learned precedes the name of a receipt printer's model in device.State.Learned. Alone, it says that the printer has named none.
const Learned = "model:"

// Needs returns the options that a model is known to need, without guesses. firm means that no variant of it differs.
func Needs(name, speaks string) (options []string, firm bool) {
	for _, r := range table {
		if r.match != nil && r.options != nil && r.fits(name, speaks) {
			return r.options, r.firm
		}
	}
	return nil, false
}

// Confirms reports whether a model is known to say when a receipt is out.
func Confirms(name, speaks string) bool {
	return slices.ContainsFunc(table, func(r row) bool { return r.confirms && r.fits(name, speaks) })
}

// Languages returns those of a model whose device ID does not tell them apart, or nil.
func Languages(name, dialect string) []string {
	for _, r := range table {
		if language.Named(r.speaks[0]).Dialect == dialect && r.fits(name, r.speaks[0]) {
			return slices.Clone(r.speaks)
		}
	}
	return nil
}

var (
	word = named(`ESC/\w+|\w+`)
	// epsonLaser matches Epson's EPL series, which has nothing to do with the language.
	epsonLaser = named(`\bEpson\b.*\bEPL\b|\bEPL-[A-Z]?\d{3}`)
)

// RollLanguage returns the keyword of the label or receipt language that the name of a driver states or implies, or "".
func RollLanguage(name string) string {
	candidates := word().FindAllString(epsonLaser().ReplaceAllString(name, ""), -1)
	candidates = slices.DeleteFunc(candidates, func(c string) bool { return strings.EqualFold(c, "Star") }) // the maker, not the language
	for _, r := range table {
		if r.match != nil && r.match().MatchString(name) {
			candidates = append(candidates, r.speaks[0])
		}
	}
	for _, c := range candidates {
		if l := language.Named(c); l.Roll() && l.Format != language.QL { // Zebra has a QL series, too
			return l.Keyword
		}
	}
	return ""
}

// IsHeadWidth reports whether a label printer's print width, in millimeters, may be that of its whole head, and so says nothing about
// its labels.
func IsHeadWidth(width float64) bool {
	return slices.ContainsFunc(headWidths, func(w [2]float64) bool { return w[0] <= width && width <= w[1] })
}
