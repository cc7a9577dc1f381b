// Package history searches the lines that the audit log keeps. Lines are in the order of their times and of the jobs
// that they create, so a binary search finds where to begin. A [Sieve] then skips the lines about other jobs or people.
//
// A search reads beside the node's loop, holds one batch of lines at a time, and ends with its context.
package history

import (
	"context"
	"errors"
	"iter"
	"runtime"
	"slices"
	"time"

	"printq/http/api"
	"printq/node"
	"printq/node/audit"
	"printq/queue"
)

// PageTime is how long a request for one page searches. Then it answers with what it has, and says where to go on.
const PageTime = 5 * time.Second

// batch is how many lines are read at a time.
const batch = 512

// A Node is what this package uses of the member's node. Package http describes the methods.
type Node interface {
	Lines(from uint64, max int) ([]queue.Line, error)
	BriefStats() node.Stats
}

// A Log lets searches take turns, so that however many there are, half of the processors stay free for printing.
type Log struct {
	node  Node
	turns chan struct{}

	jobs, names index
}

// New returns the Log of a node.
func New(n Node) *Log {
	return &Log{node: n, turns: make(chan struct{}, max(runtime.GOMAXPROCS(0)/2, 1))}
}

// A Reader reads the log for one request. It has a turn from each read until the next, so its user must call [Reader.Rest]
// before waiting for anything, and at the end.
//
// After an error, its methods find nothing, and Err returns the error. Lines that are deleted during a search are no error.
type Reader struct {
	// Oldest is the seq of the oldest line, and End the one after the newest when the Reader was made.
	Oldest, End uint64

	log     *Log
	ctx     context.Context
	hasTurn bool
	err     error
}

// Reader returns a Reader that fails when ctx ends.
func (l *Log) Reader(ctx context.Context) *Reader {
	stats := l.node.BriefStats()
	return &Reader{Oldest: max(stats.OldestLine, 1), End: stats.Lines + 1, log: l, ctx: ctx}
}

// Err returns the first error.
func (r *Reader) Err() error { return r.err }

// Rest gives up the turn.
func (r *Reader) Rest() {
	if r.hasTurn {
		<-r.log.turns
		r.hasTurn = false
	}
}

// AwaitTurn lets others go first. It returns false after an error.
func (r *Reader) AwaitTurn() bool {
	r.Rest()
	runtime.Gosched()
	if r.err == nil {
		select {
		case r.log.turns <- struct{}{}:
			r.hasTurn = true
		case <-r.ctx.Done():
		}
		r.err = r.ctx.Err()
	}
	return r.err == nil
}

// read returns up to n of the kept lines in [from, to).
func (r *Reader) read(from, to, n uint64) []queue.Line {
	for r.AwaitTurn() {
		if from = max(from, r.Oldest); from >= to {
			break
		}
		lines, err := r.log.node.Lines(from, int(min(n, to-from)))
		if errors.Is(err, node.ErrTrimmed) {
			if r.Oldest = r.log.node.BriefStats().OldestLine; r.Oldest > from {
				continue
			}
		}
		r.err = err
		for len(lines) > 0 && lines[len(lines)-1].Seq >= to { // after the gap of a restore
			lines = lines[:len(lines)-1]
		}
		return lines
	}
	return nil
}

// Forward returns the kept lines in [from, to) that the sieve does not skip, oldest first.
func (r *Reader) Forward(from, to uint64, sieve *Sieve) iter.Seq[queue.Line] {
	return func(yield func(queue.Line) bool) {
		for next, n := from, uint64(8); ; n = min(4*n, batch) { // a binary search needs only the first few
			lines := r.read(sieve.Next(next, to), to, n)
			if len(lines) == 0 {
				return
			}
			for _, line := range lines {
				if !yield(line) {
					return
				}
			}
			next = lines[len(lines)-1].Seq + 1
		}
	}
}

// Backward returns the kept lines in [from, to) that the sieve does not skip, newest first.
func (r *Reader) Backward(from, to uint64, sieve *Sieve) iter.Seq[queue.Line] {
	return func(yield func(queue.Line) bool) {
		for end := min(to, r.End); end > max(from, r.Oldest) && r.err == nil; {
			end = sieve.previous(from, end)
			start := max(from, end-min(end, batch))
			lines := r.read(start, end, batch)
			for _, line := range slices.Backward(lines) {
				if !yield(line) {
					return
				}
			}
			end = start
			if len(lines) == 0 {
				end = r.beforeGap(start)
			}
		}
	}
}

// beforeGap returns the first seq of the gap that a restore has left around seq, or else seq.
func (r *Reader) beforeGap(seq uint64) uint64 {
	if next := r.read(seq, r.End, 1); len(next) > 0 && audit.Type(next[0].JSON) == api.LineRestored {
		return min(seq, audit.Number(next[0].JSON, "after")+1)
	}
	return seq
}
