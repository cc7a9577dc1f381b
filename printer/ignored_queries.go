package printer

import (
	"errors"
	"slices"
	"time"

	"printq/printer/device"
	"printq/printer/uri"
	"printq/queue"
)

// If a printer has no name, only a status query can tell it from a replacement. A replacement of another kind prints a query in ZPL or
// PJL. So a printer that has been off, and has answered nothing since, gets only a few queries.

// queryPauses are the waits between those queries. The first two give the printer time to start. The last one outlasts the five
// minutes for which a Zebra keeps a broken connection by default (internal_wired.ip.timeout.value).
var queryPauses = [...]time.Duration{swapTime, time.Minute, 5 * time.Minute}

// errIgnores stands in for an operation that would send a query too early.
var errIgnores = &device.Trouble{Reason: reasonTimedOut, Detail: "the printer has been off, and now ignores status queries: " +
	"switch it off and on; if it has been replaced, run printq printer adopt"}

// ignoredQueries counts the queries that a printer has ignored since it was off.
type ignoredQueries struct {
	wasOff bool // the printer has not answered since it was unreachable
	count  int
	last   time.Time
}

// inheritedQueries returns the state with which a new leader starts. If the previous leader had paused the queries, one more is allowed.
func inheritedQueries(d queue.Drive) ignoredQueries {
	if d.Detail == errIgnores.Detail {
		return ignoredQueries{wasOff: true, count: len(queryPauses)}
	}
	return ignoredQueries{wasOff: isOff(d.Condition)}
}

func (q *ignoredQueries) noteSilence(now time.Time) {
	if q.wasOff {
		q.count, q.last = q.count+1, now
	}
}

// noteResult takes note of the result of an operation that queries the printer.
func (q *ignoredQueries) noteResult(now time.Time, err error) {
	switch {
	case errors.Is(err, device.ErrSilent):
		q.noteSilence(now)
	case errors.Is(err, device.ErrUnreachable), offBehindAgent(err):
		*q = ignoredQueries{wasOff: true}
	case err == nil, needsAttention(err):
		*q = ignoredQueries{}
	}
}

// notePoll takes note of the result of a poll that queries the printer.
func (q *ignoredQueries) notePoll(now time.Time, found *queue.Condition) {
	switch {
	case isOff(found):
		*q = ignoredQueries{wasOff: true}
	case found.Source != device.ByConnect:
		*q = ignoredQueries{}
	case slices.Contains(found.Reasons, reasonTimedOut):
		q.noteSilence(now)
	}
}

// allowOne allows the next query at once. After that query, the limit applies again.
func (q *ignoredQueries) allowOne() { q.count, q.last = min(q.count, len(queryPauses)), time.Time{} }

// pausesQueries reports whether the printer must not get a status query now.
func (c *Core) pausesQueries(now time.Time) bool {
	q := &c.detection.ignored
	if q.count == 0 || c.drive.Detection.GetName() != "" || uri.Scheme(c.drive.Given) != "socket" {
		return false
	}
	printable := !c.pollsQuery() || uri.Get(c.drive.URI, "status") == "zpl"
	return printable && (q.count > len(queryPauses) || now.Sub(q.last) < queryPauses[q.count-1])
}

// queriesPrinter reports whether an operation begins with a status query.
func queriesPrinter(op *Operation) bool {
	return op.Kind == OpenDevice || op.Kind == ReadyDevice || op.Kind == PrintUnit
}
