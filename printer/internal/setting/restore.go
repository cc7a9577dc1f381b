package setting

import (
	"fmt"
	"slices"
	"strconv"

	"printq/internal/texts"
	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// When a job sets the speed or darkness, a label printer keeps that value for later jobs. The driver therefore saves the printer's own
// value first, and restores it before the next job that does not set the option. The saved values are stored in the printer's traits,
// so they survive a cancel or a failover.
//
// The driver does not restore them after every job, because that would wear out a printer that keeps its settings in flash memory.

// A labelSetting describes the speed or the darkness: its job option, and where the printer's own value is saved.
type labelSetting struct {
	option         string
	steps          float64 // values that can be saved per unit; TSPL has speeds such as 1.5
	saved, changed queue.Traits
}

var labelSettings = [...]labelSetting{
	{ticket.Speed, 2, queue.SavedSpeed, queue.SpeedChanged},
	{ticket.Darkness, 1, queue.SavedDarkness, queue.DarknessChanged},
}

// save stores a value in the traits, if it fits.
func (s labelSetting) save(t queue.Traits, value float64) queue.Traits {
	if largest := s.saved.Get(s.saved); value*s.steps > float64(largest) {
		return t
	}
	return t.With(s.saved, int(value*s.steps))
}

// A Query asks a label printer for its own settings.
type Query struct {
	Text   string
	Answer texts.Regexp // matches a complete answer; its groups are the values of labelSettings, in order
	// AskState is a query that the printer answers on arrival, even while earlier labels delay the answer to Text.
	AskState string
	// State parses the answer to AskState.
	State func(said []byte) State
}

// A labelLanguage says how to read and restore each of labelSettings.
type labelLanguage struct {
	format   string
	query    Query
	commands [len(labelSettings)]string
	standard [len(labelSettings)]float64 // used until the printer reports its own value
}

// labelLanguages must keep their order, because queue.SavedLanguage stores an index. The answers to ^HH and UQ follow published
// recordings, such as those of Cellivar/WebZLP. The keys of GETSETTING$ are those that public programs for TSC printers use. The queries for
// the state are in the programming manuals of the three languages.
var labelLanguages = [...]labelLanguage{
	{}, // nothing is saved yet
	{
		format:   document.ZPL,
		query:    Query{"^XA^HH^XZ", texts.LazyRegexp(`(?s)([\d.]+) IPS +PRINT SPEED.*\x03`), zpl.HostStatus + zpl.ErrorStatus, zplState},
		commands: [...]string{"^XA^PR%v^XZ", "^XA^MD%v^XZ"},
		standard: [...]float64{4, 0}, // ^MD is relative to the printer's own darkness, which therefore needs no query
	},
	{
		format:   document.EPL,
		query:    Query{"\nUQ\n", texts.LazyRegexp(`(?m)^S(\d) D(\d+) `), "^ee\n", eplState},
		commands: [...]string{"\nS%v\n", "\nD%v\n"},
		standard: [...]float64{2, 10},
	},
	{
		format: document.TSPL,
		query: Query{
			"\r\n" + `OUT "SPEED=";GETSETTING$("CONFIG","TSPL","SPEED");",DENSITY=";GETSETTING$("CONFIG","TSPL","DENSITY")` + "\r\n",
			texts.LazyRegexp(`SPEED= *([\d.]*),DENSITY= *(\d*) *[\r\n]`),
			"\x1b!?", tsplState,
		},
		commands: [...]string{"\r\nSPEED %v\r\n", "\r\nDENSITY %v\r\n"},
		standard: [...]float64{4, 8},
	},
}

// firstChanges finds the settings that the job changes and that still have the printer's own value. It returns their flags, such as
// queue.SpeedChanged, and the index in labelLanguages under which to save the values.
func firstChanges(t queue.Traits, j device.Job) (changed queue.Traits, language int) {
	language = slices.IndexFunc(labelLanguages[:], func(l labelLanguage) bool { return l.format == document.Canonical(j.Format) })
	for _, s := range labelSettings {
		savedByDriver := s.option == ticket.Speed && t&queue.ReportsSpeed != 0
		if language > 0 && !savedByDriver && changes(j.Options, s.option) {
			changed |= s.changed &^ t
		}
	}
	if t&(queue.SpeedChanged|queue.DarknessChanged) != 0 {
		language = t.Get(queue.SavedLanguage)
	}
	return changed, language
}

// QueryBefore returns the query whose answer Save needs before the job, or nil if it needs none.
func QueryBefore(t queue.Traits, j device.Job) *Query {
	changed, language := firstChanges(t, j)
	for i, s := range labelSettings {
		if changed&s.changed != 0 && i < labelLanguages[language].query.Answer().NumSubexp() {
			return &labelLanguages[language].query
		}
	}
	return nil
}

// Save returns a copy of t that records which settings the job changes. It also stores the printer's own values, which it takes from the
// answer to QueryBefore. If the answer lacks a value, Save keeps the one that was stored before.
func Save(t queue.Traits, j device.Job, answer []byte) queue.Traits {
	changed, index := firstChanges(t, j)
	if changed == 0 {
		return t
	}
	language := labelLanguages[index]
	reported := language.query.Answer().FindSubmatch(answer)
	for i, s := range labelSettings {
		if index != t.Get(queue.SavedLanguage) {
			t = s.save(t, language.standard[i])
		}
		if t&s.changed == 0 && i+1 < len(reported) {
			if value, err := strconv.ParseFloat(string(reported[i+1]), 64); err == nil {
				t = s.save(t, value)
			}
		}
	}
	return t.With(queue.SavedLanguage, index) | changed
}

// Restore returns the commands that a job needs in order to print with the printer's own settings, and the traits that become
// obsolete once the printer has those commands.
func (p Printer) Restore(t queue.Traits, j device.Job) (commands string, obsolete queue.Traits) {
	language := labelLanguages[t.Get(queue.SavedLanguage)]
	if language.format != document.Canonical(j.Format) && language.format != p.Drawing.Format {
		return "", 0
	}
	for i, s := range labelSettings {
		if t&s.changed != 0 && !changes(j.Options, s.option) {
			commands += fmt.Sprintf(language.commands[i], float64(t.Get(s.saved))/s.steps)
			obsolete |= s.changed
		}
	}
	return commands, obsolete
}
