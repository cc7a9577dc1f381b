package history

import (
	"slices"
	"time"

	"printq/node/audit"
	"printq/queue"
)

// seek returns the seq of the first line that counts and is reached, or End. Once a line that counts is reached, all later
// ones must be.
func (r *Reader) seek(counts, reached func(queue.Line) bool) uint64 {
	first := r.End
	for low, high := r.Oldest, r.End; low < high && r.err == nil; {
		middle := low + (high-low)/2
		line, ok := r.first(middle, high, counts)
		switch {
		case !ok:
			high = middle
		case reached(line):
			first, high = line.Seq, middle
		default:
			low = line.Seq + 1
		}
	}
	return first
}

func (r *Reader) first(from, to uint64, counts func(queue.Line) bool) (queue.Line, bool) {
	for line := range r.Forward(from, to, nil) {
		if counts(line) {
			return line, true
		}
	}
	return queue.Line{}, false
}

func anyLine(queue.Line) bool { return true }

// Range returns the seqs [from, to) of the lines in a period.
func (r *Reader) Range(p audit.Period) (from, to uint64) {
	at := func(t time.Time, open uint64) uint64 {
		if t.IsZero() {
			return open
		}
		return r.seek(anyLine, func(l queue.Line) bool { return !audit.Time(l.JSON).Before(t) })
	}
	return at(p.Since, r.Oldest), at(p.Until, r.End)
}

// creates reports whether a line is the first of its job.
func creates(l queue.Line) bool {
	if l.Job == 0 {
		return false
	}
	kind := audit.Type(l.JSON)
	return kind == "submit" || kind == "create" || kind == "part" || kind == "reprint"
}

// StartOfJob returns a seq before which the log has nothing about a job, nor about later jobs.
func (r *Reader) StartOfJob(id uint64) uint64 {
	if oldest, ok := r.first(r.Oldest, r.End, creates); !ok || oldest.Job > id { // its first line was deleted, but others may be left
		return r.Oldest
	}
	return r.seek(creates, func(l queue.Line) bool { return l.Job >= id })
}

// OldestTime returns the time of the oldest line, or zero if there is none.
func (r *Reader) OldestTime() time.Time {
	line, _ := r.first(r.Oldest, r.End, anyLine)
	return audit.Time(line.JSON)
}

// Reprints reports whether a line creates a reprint of a job.
func Reprints(l queue.Line, id uint64) bool {
	return l.Job > id && audit.Type(l.JSON) == "reprint" && audit.Number(l.JSON, "of") == id
}

// OriginalPrinter returns the printer of the job that a line reprints, if that is not the line's own. Otherwise it returns "".
func OriginalPrinter(l queue.Line) string { return audit.Text(l.JSON, "of_printer") }

// Deletes reports whether a line deletes the record of a finished job. No later line is about that job.
func Deletes(l queue.Line, id uint64) bool {
	return l.Job == 0 && audit.Type(l.JSON) == "expire" && slices.Contains(audit.Numbers(l.JSON, "finished"), id)
}
