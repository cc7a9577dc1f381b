package device

import (
	"errors"

	"printq/printer/internal/risk"
	"printq/queue"
	"printq/queue/doubt/evidence"
)

// ErrLate is returned by Window.Next if the next unit has not arrived. The window ends before that unit, and the next window may reuse
// the connection.
var ErrLate = errors.New("the next unit has not arrived")

// A Run lets a print head accept a unit before the earlier units have printed (State.TakesAhead). It holds what the head needs to know
// to group units into windows.
type Run struct {
	// Copies is the job's number of copies. If it is 0, the unit is not part of a run, and only Pages may be set.
	Copies int `json:"copies"`
	// Pages is Job.PagesPerUnit.
	Pages int `json:"pages,omitempty"`
	// Alone means that each unit of the job needs a window of its own.
	Alone bool `json:"alone,omitempty"`
	// OneLabel means that the unit may join a window of single labels (Readiness.SingleLabels).
	OneLabel bool `json:"one_label,omitempty"`
	// Settings replaces OneLabel for a label with settings that take effect on arrival. The label may begin such a window, or join
	// one that began with the same Settings.
	Settings string `json:"settings,omitempty"`
	// Shares means that the job has several units, and may share the printer with other jobs (State.SharesWindow).
	Shares bool `json:"shares,omitempty"`
	// WarnsAhead means that the printer is a laser without a counter, whose jobs ahead the driver can give a warning.
	// Without it, a head ignores Readiness.SharesPrinter.
	WarnsAhead bool `json:"warns_ahead,omitempty"`
	// Begin and End are how many bytes at each end of the unit are its Job.Frame.
	Begin int64 `json:"begin,omitempty"`
	End   int64 `json:"end,omitempty"`
}

// An Intake is a print head's answer to a unit of a Run. Out and Taken count units over all copies.
type Intake struct {
	// Out is the number of units that have printed, and that the mark durably includes.
	Out int `json:"out"`
	// Taken tells the driver to offer unit Taken+1 next. It stays the same while the head has no room, and falls if the head drops units.
	Taken int `json:"taken"`
	// Room is how many sheets the printer may have at once. It is 1 once a job that may share the printer has begun, and then rises to Sent.Room.
	Room int `json:"room,omitempty"`
}

// A JobMark is what a print head remembers of a job that may share the printer. The Mark is not enough for such a job, because later
// jobs may begin before it has printed.
type JobMark struct {
	Attempt uint64 `json:"attempt,omitempty"`
	Out     bool   `json:"out,omitempty"`
	// OnlySent is Sent.NoPaper.
	OnlySent bool `json:"only_sent,omitempty"`
	// Risk is as in Outcome.
	Risk risk.Level `json:"risk,omitempty"`
	// Discarded means that the printer has dropped the units after Printed before they began to print.
	Discarded bool `json:"discarded,omitempty"`
	// These are set only for a job of several units: how many are out, how many it has, and how many belong to each copy.
	Printed int `json:"printed,omitempty"`
	Units   int `json:"units,omitempty"`
	PerCopy int `json:"per_copy,omitempty"`
}

// A Flight is the window that a print head is sending, in units over all copies. The head saves it before the first byte of each unit.
// Its methods decide what is known after an interruption. In those methods, the parameter out is the number of printed units according
// to the mark.
type Flight struct {
	From  int `json:"from"`  // units that had printed when the counter was read
	Whole int `json:"whole"` // as in Sent
	Sent  int `json:"sent"`  // units that may have reached the printer
}

// Several reports whether the window has had more than one unit.
func (f Flight) Several() bool { return f.Sent > f.From+1 }

// Further returns Mark.Further.
func (f Flight) Further(out int) int { return max(0, f.Sent-out-1) }

// Pages returns the number of units that arrived whole, which is never less than the parameter out, and whether the page counter's rise
// proves that exactly those have printed. If the rise is smaller, any of them may be missing. If it is larger, the extra page may be
// incomplete.
func (f Flight) Pages(out int, rise uint64, perUnit int) (units int, certain bool) {
	units = max(f.Whole, out)
	return units, perUnit > 0 && f.proves(units, out, rise, evidence.Facts{PerUnit: uint32(perUnit), Announced: uint32(units + 1)})
}

// Labels returns how many single labels have printed if the label count has risen by rise, and whether that is certain. The caller
// must have ruled out a gap among the labels (queue.Batch.Due).
func (f Flight) Labels(out int, rise uint64) (units int, certain bool) {
	units = f.From + int(rise)
	return units, f.proves(units, out, rise, evidence.Facts{Labels: true, PerUnit: 1, Announced: uint32(f.Sent)})
}

// proves reports whether the rise of a reliable counter shows that exactly the given number of units have printed. e describes the
// units.
func (f Flight) proves(units, out int, rise uint64, e evidence.Facts) bool {
	e.Version = queue.Version
	e.Agent = true
	e.HasCounter = true
	e.Base = uint32(f.From)
	e.Recorded = uint32(f.From)
	e.Arrived = uint32(max(f.Whole, out))
	e.Before.Known, e.Now = true, evidence.Reading{Known: true, Count: rise}
	v := evidence.Judge(e)
	return v.Doubt == 0 && int(v.Out) == units
}
