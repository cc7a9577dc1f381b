package queue

import (
	"time"

	"printq/queue/queuepb"
)

// Some printers save their page counter only every few pages, and lose the rest with their power. Others count a sheet as it
// leaves the input tray, and it stays inside when the power fails. So after a restart a counter does not show what came out (rule R20).

// clockSlack is by how much the clocks that measure an age may be wrong.
const clockSlack = 10 * time.Minute

// OnSince reports whether a printer with this uptime was on already at a moment that wall clocks put age ago.
func OnSince(uptime, age time.Duration) bool { return age >= 0 && uptime-clockSlack > age }

// doubtRestart extends the doubt to all announced units if the device may have restarted. Before PaperVersion, the pages that its
// counter shows are taken as printed.
func (t *transition) doubtRestart(d *device, m *queuepb.Resume, e evidence) evidence {
	uptime := time.Duration(m.UptimeSeconds) * time.Second
	switch {
	case !m.MayHaveRestarted, OnSince(uptime, time.Duration(t.time-d.job.Began)):
	case d.Batch != nil && d.inFlight():
		return evidence{out: d.job.Printed, doubt: d.Intended, why: "labels-restarted"}
	case t.version >= PaperVersion && d.counterMayMislead() && e.out > d.job.Printed:
		return evidence{out: d.job.Printed, doubt: d.Intended, why: "sheets-under-way"}
	case max(e.out, e.doubt) >= d.Intended:
	case !d.counterMayMislead() && m.Counter > d.Counter: // with start=on, the owner vouches for a counter that has moved
	default:
		return evidence{out: e.out, doubt: d.Intended, why: "counter-restarted"}
	}
	return e
}

// inFlight reports whether only the device's page counter can tell what became of announced units.
func (d *device) inFlight() bool {
	return d.class() == Counted && (len(d.Ahead) > 0 || d.job != nil && d.Intended > d.job.Printed)
}

// holdsUncounted reports whether pages that count as out may still be inside a local laser that reports only its state.
func (d *device) holdsUncounted() bool {
	j := d.job
	return d.class() == Blind && Feedback(d.Feedback) == ReportsState && j != nil && j.Printed > j.attempt().From &&
		d.stock() == "" && !isLabelFormat(j.Format)
}

// noteInterruption is called before a claim. A second one in a term follows a broken connection, which is what a
// restart looks like.
func (t *transition) noteInterruption(d *device) {
	if t.version >= OutageVersion && d.Token != nil && d.inFlight() {
		d.Interrupted = true
		d.noteBreak()
	}
}

// watcher returns the term whose leader has kept its connection for the units in flight, or 0.
func (d *device) watcher() uint64 {
	if !d.inFlight() || d.Interrupted {
		return 0
	}
	return d.Announced.GetTerm()
}
