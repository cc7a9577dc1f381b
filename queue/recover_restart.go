package queue

import "time"

// This file tracks whether a printer may have restarted while units were in flight (rule R20).

// clockSlack is the error that OnSince allows for in an age that was measured with wall clocks.
const clockSlack = 10 * time.Minute

// OnSince reports whether a printer with the given uptime has certainly been on for longer than age.
func OnSince(uptime, age time.Duration) bool { return age >= 0 && uptime-clockSlack > age }

// inFlight reports whether the device has announced units whose outcome only its counter can reveal.
func (d *device) inFlight() bool {
	return (d.class() == Counted || d.Batch.GetReceipts()) && (len(d.Ahead) > 0 || d.job != nil && d.Intended > d.job.Printed)
}

// mayHoldPrintedPages reports whether pages that are recorded as printed may still be inside the printer. This applies to a local laser
// printer that reports its state but has no page counter.
func (d *device) mayHoldPrintedPages() bool {
	j := d.job
	return d.class() == Blind && Feedback(d.Feedback) == ReportsState && j != nil && j.Printed > j.attempt().From &&
		d.stock(Version) == "" && !isLabelFormat(j.Format, j.Edition) // a local device lists only languages that its cluster knows
}

// noteInterruption is called before a claim. A second claim in the same term means that the connection broke, which may be because the
// printer restarted.
func (t *transition) noteInterruption(d *device) {
	if t.version >= outageVersion && d.Token != nil && d.inFlight() {
		d.Interrupted = true
		d.noteBreak()
	}
}

// watcher returns the term in which the units in flight were announced, if that term's leader stayed connected to the printer.
// Otherwise it returns 0.
func (d *device) watcher() uint64 {
	if !d.inFlight() || d.Interrupted {
		return 0
	}
	return d.Announced.GetTerm()
}
