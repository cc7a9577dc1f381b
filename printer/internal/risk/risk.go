// Package risk names the reasons why a printer that confirms nothing may have lost units that count as out.
package risk

// A Level is a reason why units may be lost. A higher level replaces a lower one. Print heads store and send the values.
type Level uint8

// The levels.
const (
	None Level = iota
	// Unwatched means that nobody was connected to the printer for a while.
	Unwatched
	// Disconnected means that the connection broke.
	Disconnected
	// Jammed means that paper was stuck.
	Jammed
	// Dropped means that the printer has reported a loss, or was cut off before it could report the job's end.
	Dropped
)

// A Note is the highest level of the last attempt that had one.
type Note struct {
	Attempt uint64 `json:"attempt"`
	Level   Level  `json:"level"`
}

// Of returns the level of an attempt. One that only a newer program knows counts as the highest.
func (n Note) Of(attempt uint64) Level {
	if n.Attempt != attempt {
		return None
	}
	return min(n.Level, Dropped)
}

// Raise records a level, and reports whether it is higher than the attempt's previous one.
func (n *Note) Raise(attempt uint64, l Level) bool {
	if l <= n.Of(attempt) {
		return false
	}
	*n = Note{attempt, l}
	return true
}
