// Package risk decides when a printer that confirms nothing may have lost units that count as out because they have arrived.
// The driver, the print agent and package stream report what has happened to such units, and [After] returns the level.
package risk

import "cmp"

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
	// Reset means that the connection to a printer without status was reset.
	// The job is in doubt, and gets the warnings of both Disconnected and Dropped.
	Reset
)

// A Note is the highest level and the latest shortage of the last attempt that had either.
type Note struct {
	Attempt  uint64   `json:"attempt"`
	Level    Level    `json:"level"`
	Shortage Shortage `json:"shortage,omitzero"`
}

// For returns the note if it is about the given attempt, or else an empty note for that attempt.
func (n Note) For(attempt uint64) Note {
	if n.Attempt != attempt {
		return Note{Attempt: attempt}
	}
	return n
}

// Warns reports whether the note calls for a warning.
func (n Note) Warns() bool { return n.Level != None || n.Shortage.Due > 0 }

// Of returns the level of an attempt. Any level above Dropped, including one from a newer program, is returned as Dropped.
func (n Note) Of(attempt uint64) Level { return min(n.For(attempt).Level, Dropped) }

// Raise records a level, and reports whether it is higher than the attempt's previous one.
func (n *Note) Raise(attempt uint64, l Level) bool { return n.Merge(Note{Attempt: attempt, Level: l}) }

// Merge records what another note says, and reports whether any of it is new.
func (n *Note) Merge(other Note) bool {
	old := n.For(other.Attempt)
	merged := Note{other.Attempt, max(old.Level, other.Level), cmp.Or(other.Shortage, old.Shortage)}
	if merged == old {
		return false
	}
	*n = merged
	return true
}
