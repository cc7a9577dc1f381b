package dialect

import (
	"cmp"

	"printq/printer/codec/ql"
)

// A Report is something that the printer has said. Zero fields were not said.
type Report struct {
	State  *State
	Count  *uint64
	Tally  *uint64 // the answer to AskTally
	Uptime *int64  // seconds
	BootID *bool   // whether a variable that is neither of these exists
	Marked *bool   // whether the answer to Marker.Ask shows the marker
	// Receipt is the number of a sheet that is out, or 0 for the one in the greeting. Pages is how many of the job are out.
	Receipt *int
	Pages   int
}

// Facts are what a survey has found. Their texts are the printer's own, and not yet cleaned.
type Facts struct {
	Answers, Counts bool
	Model, Paper    string
	Fault           string // why a receipt printer cannot print
	Address         string // a Zebra's own IP address
	Languages       []string
	DPI             int
	Width, Length   float64 // of labels, in millimeters; continuous media has no length
}

// A Condition is a printer-state-reasons keyword (RFC 8011 §5.4.12), and the same in a few words.
type Condition struct{ Reason, Words string }

// A State is the answer to AskState. The zero State is ready and idle.
type State struct {
	Fault, Warning Condition
	Busy, Paused   bool
	Waiting        bool       // for somebody to take a label or to press a key
	LabelOut       bool       // set with Waiting if a printed label waits to be taken
	QL             ql.Printer // the model and the roll of a Brother QL
}

// A Status is a State, or its like from a codec.
type Status interface {
	// Stopped reports whether nothing is printed until somebody attends to the printer.
	Stopped() bool
	// Reason and String are as in a Condition.
	Reason() string
	String() string
}

func (s State) Stopped() bool  { return s.Fault.Reason != "" || s.Paused || s.Waiting }
func (s State) Reason() string { return s.worst().Reason }
func (s State) String() string { return s.worst().Words }

func (s State) worst() Condition {
	return cmp.Or(s.Fault, when(s.Waiting, "output-area-full", "waiting for a label to be taken, or for its key"),
		when(s.Paused, "paused", "paused"), s.Warning, Condition{Words: "ready"})
}

func when(holds bool, reason, words string) Condition {
	if holds {
		return Condition{reason, words}
	}
	return Condition{}
}

func stateOf(s Status, busy bool) *State {
	return &State{Fault: when(s.Stopped(), s.Reason(), s.String()), Warning: when(!s.Stopped() && s.Reason() != "", s.Reason(), s.String()), Busy: busy}
}

// Each passes the answers of next to take, until next fails or take returns false.
func Each[T any](next func() (T, error), take func(T) bool) error {
	for {
		if answer, err := next(); err != nil || !take(answer) {
			return err
		}
	}
}
