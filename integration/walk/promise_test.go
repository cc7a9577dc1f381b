package walk

import (
	"fmt"
	"slices"
)

// mostTries is how often in_doubt=reprint may print a piece before it asks a person.
const mostTries = 3

// of returns the pieces of a document in an output.
func (o output) of(d *document) (pieces []piece) {
	for _, s := range o.sheets {
		if s.document == d {
			pieces = append(pieces, s.piece)
		}
	}
	return pieces
}

// promises compares all pieces of a job that have come out with its document. The log's counts excuse nothing here: only a policy or
// a person can allow a piece to be doubled or missing.
func (j *job) promises(out []piece) (faults []fault) {
	fail := func(kind, format string, args ...any) {
		faults = append(faults, fault{j.id, kind, fmt.Sprintf(format, args...)})
	}
	wanted, kept := without(j.pieces(j.units()), j.waived), without(out, j.discarded)
	if extra := without(kept, wanted); len(extra) > 0 && !j.repeats && !j.guessed {
		fail("twice", "these pieces came out too often: %v", extra)
	}
	if lost := without(wanted, kept); len(lost) > 0 && j.completed && !j.omits && !j.guessed {
		fail("lost", "it is completed without these pieces: %v", lost)
	}
	if most := mostTries * (1 + j.decisions); len(without(out, slices.Repeat(j.pieces(j.units()), most))) > 0 {
		fail("unbounded", "a piece came out more than %d times: %v", most, out)
	}
	if j.confirmed > len(out) {
		fail("overcounted", "usage confirms %d pieces, but %d came out", j.confirmed, len(out))
	}
	if len(out) > 0 && !j.expired.IsZero() && j.firstSent.After(j.expired) {
		fail("expired", "it began to print %v after its time to live", j.firstSent.Sub(j.deadline))
	}
	if j.overrun > fewLabels {
		fail("unstopped", "%d labels came out after it was called off", j.overrun)
	}
	return faults
}

// without returns what is left of the pieces when each of the others has taken away one that looks alike.
func without(pieces, others []piece) []piece {
	left := slices.Clone(pieces)
	for _, p := range others {
		if i := slices.Index(left, p); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	return left
}
