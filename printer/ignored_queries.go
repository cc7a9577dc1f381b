package printer

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/printer/device"
	"printq/printer/uri"
	"printq/queue"
)

// A printer without IPP or SNMP has no name, so only a status query can show that it has been replaced. But a replacement of another kind
// may print that query as text. These rules limit the wasted paper:
//
//   - If a Zebra ignores a query, the leader checks whether it has become a receipt printer.
//   - If a printer has been off and stays silent, it gets only a few queries.
//   - If a Zebra falls silent without having been off, the pause between its queries doubles each time.
//
// A print server accepts connections while its printer is off. Silence is normal there, and only a query shows that the printer is on
// again. So a Zebra gets pauses only if it has reported the address as its own. A laser cannot report that, and gets pauses only after
// its address has been unreachable.
//
// A printer that is busy with another host also ignores queries. So during a pause, the leader opens a connection and sends only a FIN.
// A free printer closes that connection. CUPS's socket backend relies on the same behavior. If the printer may have been busy during the
// last query, the pause ends as soon as it is free.

// queryPauses are the waits between the queries of a printer that has been off. The first gives the printer time to start. The second is
// how long a Zebra keeps a broken connection open by default (internal_wired.ip.timeout.value). It answers no other connection until then.
var queryPauses = [...]time.Duration{swapTime, 5 * time.Minute}

// The printer shows one of these errors while its queries are paused.
var (
	errIgnores = &device.Trouble{Reason: reasonTimedOut, Detail: "the printer has been off, and now ignores status queries: " +
		"switch it off and on; if it has been replaced, run printq printer adopt"}
	errAskedRarely = &device.Trouble{Reason: reasonTimedOut, Detail: "the printer ignores status queries, so it is asked less and less often: " +
		"check that it is on; if it has been replaced, run printq printer adopt"}
	errBusy = fmt.Errorf("the printer %w, and does not close an empty connection: %w, probably by another host", device.ErrSilent, device.ErrUsed)
)

// ignoredQueries counts the queries that a printer has ignored since it last answered or was off.
type ignoredQueries struct {
	wasOff      bool // the printer has not answered since it was unreachable
	count       int
	last        time.Time
	askedESCPOS time.Time // when an inquiry last asked whether it is a receipt printer
	free        bool      // it has closed the last empty connection, or has been off since
	askedFree   bool      // it was free before the last query
}

// afterOff is the state of a printer that is unreachable.
var afterOff = ignoredQueries{wasOff: true, free: true}

// inheritedQueries returns the state with which a new leader starts. If the previous leader had paused the queries, one more is allowed.
func inheritedQueries(d queue.Drive) ignoredQueries {
	switch {
	case d.Detail == errIgnores.Detail:
		q := afterOff
		q.count = len(queryPauses)
		return q
	case isOff(d.Condition):
		return afterOff
	}
	return ignoredQueries{}
}

func (q *ignoredQueries) noteSilence(now time.Time) {
	q.count, q.last, q.askedFree = q.count+1, now, q.free
}

// noteResult takes note of the result of an operation that queries the printer.
func (q *ignoredQueries) noteResult(now time.Time, err error) {
	switch {
	case errors.Is(err, device.ErrSilent):
		q.noteSilence(now)
	case errors.Is(err, device.ErrUnreachable), offBehindAgent(err):
		*q = afterOff
	case err == nil, needsAttention(err):
		*q = ignoredQueries{}
	}
}

// notePoll takes note of the result of a poll that queries the printer.
func (q *ignoredQueries) notePoll(now time.Time, found *queue.Condition) {
	switch {
	case isOff(found):
		*q = afterOff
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

// mayBeReceiptPrinter reports whether the next inquiry has to ask in ESC/POS. Behind a print server, that happens after each ignored
// query, because a receipt printer can be attached at any time. A printer that falls silent in the middle of a job is not asked unless it
// has been off, because the inquiry would delay the job's recovery.
func (c *Core) mayBeReceiptPrinter() bool {
	q, w := &c.detection.ignored, c.drive.Oldest()
	printing := w != nil && w.Intended > w.Printed
	due := q.askedESCPOS.IsZero() || !c.drive.Detection.GetOwnAddress() && q.askedESCPOS.Before(q.last)
	return c.ignoresQueries() && c.queriesInZPL() && due && (q.wasOff || !printing)
}

// pausesQueries reports whether the printer must not get a status query now.
func (c *Core) pausesQueries(now time.Time) bool {
	q, ownAddress := &c.detection.ignored, c.drive.Detection.GetOwnAddress()
	mayPause := !c.pollsQuery() || c.queriesInZPL() && ownAddress // the other polled printers get queries that cannot print
	switch {
	case !c.ignoresQueries(), !mayPause, q.free && !q.askedFree:
		return false
	case q.wasOff:
		return q.count > len(queryPauses) || now.Sub(q.last) < queryPauses[q.count-1]
	case !ownAddress, uri.Has(c.drive.URI, "tls"): // with TLS, a replacement would have another key
		return false
	}
	return now.Sub(q.last) < swapTime<<(q.count-1)
}

// pauseError returns the error to show if an inquiry finds the printer free. It returns nil if the printer may then be queried again.
func (q *ignoredQueries) pauseError() error {
	switch {
	case !q.askedFree:
		return nil
	case q.wasOff:
		return errIgnores
	}
	return errAskedRarely
}

// queriesPrinter reports whether an operation begins with a status query.
func queriesPrinter(op *Operation) bool {
	return op.Kind == OpenDevice || op.Kind == ReadyDevice || op.Kind == PrintUnit
}
