package check

import (
	"cmp"

	"printq/printer/codec/dialect"
	"printq/printer/language"
)

// dialectFor returns the dialect for the first language that has one, or nil. Office printers are asked in PJL, whatever they print.
func dialectFor(speaks []string) *dialect.Dialect {
	for _, name := range speaks {
		if d := dialect.Named(cmp.Or(language.Named(name).Dialect, name)); d != nil {
			return d
		}
	}
	return nil
}

// dialectNamed returns the dialect of a record, or nil.
func dialectNamed(name string) *dialect.Dialect {
	if name == overIPP.Name {
		return overIPP
	}
	return dialect.Named(name)
}

// stateOf returns the state in the keywords of a record.
func stateOf(s *dialect.State) string {
	switch reason := s.Reason(); {
	case s.Stopped() && (reason == coverOpen || reason == mediaEmpty):
		return reason
	case s.Stopped():
		return stopped
	case s.Busy:
		return busy
	}
	return ready
}

// stateWords continue a sentence that begins with "The printer".
var stateWords = map[string]string{
	ready:        "says that it is ready",
	busy:         "says that it is busy",
	coverOpen:    "says that its cover is open",
	mediaEmpty:   "says that it is out of {paper}",
	stopped:      "says that it has stopped",
	silent:       "does not answer",
	disconnected: "has closed the connection",
}
