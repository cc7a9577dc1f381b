// Package printersetting describes each setting of a printer once, as a row of the [Table]. The JSON API, the command line, CSV
// files and the references all follow from the rows.
//
// A row finds its fields by its name: in api.PrinterSettings as it is requested, in queuepb.PrinterSettings as it is stored, in
// queue.Settings as it takes effect, and in api.Printer as it is shown. A parameter named request points to the first of these,
// and one named printer to the last. Rules between settings are left to the server.
//
// Package queue does not use the table, because what Apply accepts must not change when a row does.
package printersetting

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"
)

// A Kind is the type of a setting's values.
type Kind int

const (
	Text     Kind = iota
	Keyword       // one of Values
	Duration      // up to Max; 0 means the default
	Devices       // a list of URIs
	Networks      // a list of IP networks
	Defaults      // job options, each with its value
	Offers        // job options, each with a list of values
	Number        // up to Most; 0 means the default
	State         // yes or no. It is changed by an action, not by PUT or PATCH.
)

// A Setting is a row of the [Table].
type Setting struct {
	// Name is the JSON name. Column, the CSV column, defaults to it, and so does Flag, with hyphens.
	Name, Column, Flag string
	// Headers are other names of the column, in lower case and separated by spaces.
	Headers string
	Kind    Kind
	// Apart says that it is stored beside queuepb.PrinterSettings, so that PUT leaves it alone.
	Apart bool

	// Help says what it is, with the name of the flag's value in backquotes. More has further sentences for the references.
	Help, More string
	// Default says what applies if it is not set, and Example is a value as people type it. A Keyword needs neither.
	Default, Example string
	// Label begins its line in printq printer show; empty: it is shown with something else.
	Label string

	// Values are those of a Keyword. The first is the default, which is stored as "" unless StoreDefault is set.
	Values       []string
	StoreDefault bool

	// Max is the longest Duration, and None is what the word none stands for; 0: the word is not accepted.
	Max, None time.Duration
	// Most is the largest Number.
	Most uint32
	// OmitZero leaves the default out of responses.
	OmitZero bool
	// Usual is the Duration that applies if it is not set, unless the setting that AtLeast names is longer.
	Usual   time.Duration
	AtLeast string

	// On and Off are the actions that change a State; empty: it cannot be changed that way.
	On, Off string
	// Transient leaves a State out of exports: applying an old export must not undo a pause.
	Transient bool

	indexes sync.Map // of its field, by the type of the struct
}

// complete fills in the names that rows leave out.
func complete(table []*Setting) []*Setting {
	for _, s := range table {
		s.Column, s.Flag = cmp.Or(s.Column, s.Name), cmp.Or(s.Flag, strings.ReplaceAll(s.Name, "_", "-"))
	}
	return table
}

// Find returns the setting with a name, or nil.
func Find(name string) *Setting {
	if i := slices.IndexFunc(Table, func(s *Setting) bool { return s.Name == name }); i >= 0 {
		return Table[i]
	}
	return nil
}

// Usage returns Help with the values and the default.
func (s *Setting) Usage() string {
	switch {
	case s.Kind == Keyword:
		return s.Help + ": " + s.choices() + " (default " + s.Values[0] + ")"
	case s.Default != "":
		return s.Help + " (default " + s.Default + ")"
	case s.Kind == Defaults, s.Kind == Offers:
		return s.Help + ", such as " + s.Example
	}
	return s.Help
}

func (s *Setting) choices() string {
	last := len(s.Values) - 1
	return strings.Join(s.Values[:last], ", ") + " or " + s.Values[last]
}
