package printer

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"time"

	"printq/printer/device"
	"printq/printer/uri"
	"printq/queue"
)

// This file extends rule R11 to devices that lead to the same printer: they take turns, one job at a time. A device that waits has
// sent nothing, and a device that has begun a job never waits, so two devices cannot deadlock. The device that has waited longest goes
// first, so none starves.

var errSameDevice = fmt.Errorf("%w: it is the same device as that of printer", device.ErrUsed)

// standardPorts are the ports at which a printer offers each protocol. Any other port may lead to another printer of a print server.
var standardPorts = map[string][]string{"socket": {"9100", "9143"}, "ipp": {"631", "80", "443"}, "lpd": {"515"}}

// A turn is the state of a device that has a job.
type turn struct {
	uri            string
	protocol, host string // empty unless the URI has a standard port

	holds        bool      // the device has begun a job, so the printer's other devices must wait
	admitted     uint64    // the attempt that checkTurn has let begin, which the log does not show at once
	since, asked time.Time // the first and the latest refusal of the current wait
}

func newTurn(device string) *turn {
	t := &turn{uri: device}
	endpoint, _, _ := queue.DeviceEndpoint(uri.Base(device)) // empty for a malformed URI
	if u, err := url.Parse(endpoint); err == nil && slices.Contains(standardPorts[u.Scheme], u.Port()) {
		t.protocol, t.host = u.Scheme, u.Hostname()
	}
	return t
}

// waits reports whether the device is waiting for its turn. A device that has stopped asking loses its place.
func (t *turn) waits() bool { return time.Since(t.asked) < 2*attendedRetry }

// samePrinter reports whether two devices have last answered at the same address, or reach one host by different protocols. Two
// queues of the same protocol are different printers.
func (l *loop) samePrinter(a, b *worker) bool {
	x, y := l.turns[a], l.turns[b]
	switch {
	case a == b, a.core.options.site != b.core.options.site:
		return false
	case a.core.drive.Address != "" && a.core.drive.Address == b.core.drive.Address:
		return true
	case x.host == "", y.host == "", x.protocol == y.protocol:
		return false
	}
	ipOfA, _, _ := net.SplitHostPort(a.core.drive.Address) // only a socket has an address
	ipOfB, _, _ := net.SplitHostPort(b.core.drive.Address)
	return x.host == y.host || x.host == ipOfB || y.host == ipOfA
}

// noteTurn keeps loop.turns up to date. When a device's turn ends, it wakes the devices that wait for the printer.
func (l *loop) noteTurn(w *worker) {
	d, t := &w.core.drive, l.turns[w]
	if t == nil && d.Oldest() == nil && d.Unfinished == 0 {
		return
	} else if t == nil || t.uri != d.URI {
		t = newTurn(d.URI)
		l.turns[w] = t
	}
	held := t.holds
	t.holds = !d.Removed && (t.hasBegun(d) || len(d.Ahead()) > 0)
	if held && !t.holds {
		for other, o := range l.turns {
			if o.waits() && l.samePrinter(w, other) {
				other.core.Wake()
				l.schedule(other, time.Now())
			}
		}
	}
	if d.Removed || !t.holds && d.Work == nil {
		delete(l.turns, w)
	}
}

// hasBegun reports whether the device's current job has the turn.
func (t *turn) hasBegun(d *queue.Drive) bool {
	return d.Unfinished != 0 || d.Work != nil && (d.Work.Remote != "" || d.Work.Attempt == t.admitted)
}

// checkTurn returns an error if an operation would begin a job while another device of the printer has a job, or has waited longer.
func (l *loop) checkTurn(w *worker, op *Operation) error {
	t := l.turns[w]
	begins := op.Kind == ReadyDevice || op.Kind == CreateJob || op.Kind == PrintUnit && op.Unit.First
	if !begins || t == nil || t.hasBegun(&w.core.drive) {
		return nil
	}
	if !t.waits() {
		t.since = time.Now()
	}
	for other, o := range l.turns {
		if (o.holds || o.waits() && o.since.Before(t.since)) && l.samePrinter(w, other) {
			t.asked = time.Now()
			return fmt.Errorf("%w %s, whose job prints first", errSameDevice, other.core.drive.Printer)
		}
	}
	t.holds, t.admitted, t.asked = true, op.Work.Attempt, time.Time{}
	return nil
}

// returnTurn gives up the turn of a job that could not begin, so that a protocol that is turned off does not block the others. A print
// agent that still answers may be printing the unit.
func (l *loop) returnTurn(w *worker, op *Operation, r Result) {
	mayPrint := op.Kind == PrintUnit && r.Err != nil && reasonOf(r.Err) != reasonConnecting
	if t := l.turns[w]; t != nil && r.Err != nil && !mayPrint {
		t.admitted = 0
	}
}
