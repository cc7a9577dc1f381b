package printer

import (
	"errors"
	"slices"
	"time"

	"printq/printer/device"
	"printq/printer/uri"
	"printq/queue"
)

// A printer without IPP or SNMP has no name, so only a status query can show that it has been replaced. But a replacement of another kind
// may print that query as text. Two rules limit the wasted paper:
//
//   - If a Zebra ignores a query, the leader checks whether it has become a receipt printer.
//   - If a printer has been off and stays silent, it gets only a few queries.
//
// There is no limit for a silent printer that has not been off, because it may be serving another host.

// queryPauses are the waits between those queries. The first gives the printer time to start. The second is how long a Zebra keeps a
// broken connection open by default (internal_wired.ip.timeout.value). It answers no other connection during that time.
var queryPauses = [...]time.Duration{swapTime, 5 * time.Minute}

// errIgnores is what the printer shows while its queries are paused.
var errIgnores = &device.Trouble{Reason: reasonTimedOut, Detail: "the printer has been off, and now ignores status queries: " +
	"switch it off and on; if it has been replaced, run printq printer adopt"}

// ignoredQueries counts the queries that a printer has ignored since it last answered or was off.
type ignoredQueries struct {
	wasOff      bool // the printer has not answered since it was unreachable
	count       int
	last        time.Time
	askedESCPOS bool // an inquiry has asked whether it is a receipt printer
}

// inheritedQueries returns the state with which a new leader starts. If the previous leader had paused the queries, one more is allowed.
func inheritedQueries(d queue.Drive) ignoredQueries {
	if d.Detail == errIgnores.Detail {
		return ignoredQueries{wasOff: true, count: len(queryPauses)}
	}
	return ignoredQueries{wasOff: isOff(d.Condition)}
}

func (q *ignoredQueries) noteSilence(now time.Time) { q.count, q.last = q.count+1, now }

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

// ignoresQueries reports whether a printer without a name has ignored its last query.
func (c *Core) ignoresQueries() bool {
	return c.detection.ignored.count > 0 && c.drive.Detection.GetName() == "" && uri.Scheme(c.drive.Given) == "socket"
}

func (c *Core) queriesInZPL() bool { return uri.Get(c.drive.URI, "status") == "zpl" }

// mayBeReceiptPrinter reports whether the next inquiry has to ask in ESC/POS. A printer that falls silent in the middle of a job is not
// asked unless it has been off, because the inquiry would delay the job's recovery.
func (c *Core) mayBeReceiptPrinter() bool {
	q, w := &c.detection.ignored, c.drive.Oldest()
	printing := w != nil && w.Intended > w.Printed
	return c.ignoresQueries() && c.queriesInZPL() && !q.askedESCPOS && (q.wasOff || !printing)
}

// pausesQueries reports whether the printer must not get a status query now.
func (c *Core) pausesQueries(now time.Time) bool {
	q := &c.detection.ignored
	printable := !c.pollsQuery() || c.queriesInZPL()
	return q.wasOff && c.ignoresQueries() && printable && (q.count > len(queryPauses) || now.Sub(q.last) < queryPauses[q.count-1])
}

// queriesPrinter reports whether an operation begins with a status query.
func queriesPrinter(op *Operation) bool {
	return op.Kind == OpenDevice || op.Kind == ReadyDevice || op.Kind == PrintUnit
}
