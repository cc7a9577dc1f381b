package sim

import (
	"fmt"
	"slices"

	"printq/queue"
)

// This file checks rule R17; check_expiry.go does so for the time to live.

// unsent reports whether the log's lines prove that nothing of the attempt was sent.
func (a *attemptFacts) unsent() bool {
	return a.tray.plain != nil && a.announced == 0 && a.remote == ""
}

// unsent reports whether that is so for all attempts of a job.
func (j *jobHistory) unsent() bool {
	return !j.restored && !slices.ContainsFunc(j.facts, func(a *attemptFacts) bool { return !a.unsent() })
}

// unsentAt reports whether a device has an attempt of the job of which nothing was sent.
func (h *committedLog) unsentAt(d *queue.Drive, j *queue.Job) bool {
	if d.Oldest() == nil { // the job is parked, and no driver knows of it
		return true
	}
	return d.Work != nil && d.Work.Job == j.Id && !d.Work.Check && d.Work.PagesOut == 0 && h.attempts[attemptKey{d.Work.Job, d.Work.Attempt}].unsent()
}

// unasked reports whether a job's first attempt has recorded nothing at a fenced device that cannot print, and the device is not
// asked to give it back.
func (h *committedLog) unasked(j *queue.Job) bool {
	d := h.drive(j.Device)
	return d != nil && d.Class == queue.Fenced && d.Work != nil && d.Work.Job == j.Id && h.down(d) && !d.Work.Stopping && d.Work.Printed == d.Work.Start &&
		j.PrintedPiece == 0 && len(j.Attempts) == 1 && j.Reserved == 0
}

// begunByPolicy reports whether the job's attempt began in the entry in which the one before it ended in doubt. It may go on at its
// device; stranded checks that it does not stay at a broken one.
func (h *committedLog) begunByPolicy(j *queue.Job) bool {
	n := len(j.Attempts)
	if n < 2 || j.Attempts[n-2].Outcome != "in-doubt" {
		return false
	}
	before := h.attempts[attemptKey{j.Id, j.Attempts[n-2].Number}]
	return before != nil && before.ended == j.Attempts[n-1].Number
}

// down reports whether the log knows that a device cannot print.
func (h *committedLog) down(d *queue.Drive) bool {
	return d.Stopped || queue.Blocking(d.Reason) || h.siteAway(d)
}

// checkUnsent checks that a job does not stay where it is, if the log knows of something better.
func (h *committedLog) checkUnsent(j *queue.Job, jobs []*queue.Job) {
	d, host := h.drive(j.Device), h.routes.host(j.Printer)
	switch {
	case j.ChecksDevice != 0: // it stays with its device
	case d == nil && queue.JobState(j.State) != queue.Pending, d != nil && !h.unsentAt(d, j) && !h.unasked(j):
	case j.Stopping != 0:
		h.w.violated(unsentInvariant, "job %d does not stop, although nothing of it was sent to %s", j.Id, d.URI)
	case j.Reserved != 0, d != nil && h.begunByPolicy(j):
	case d != nil && d.Printer != host:
		h.w.violated(unsentInvariant, "job %d does not follow its route to %s, although nothing of it is out at %s", j.Id, host, d.URI)
	case d != nil && !h.down(d), d == nil && tied(j), h.halted(j.Printer):
	default:
		if ready := h.readyDevice(host, j, jobs); ready != nil && !h.waitsForTime(host, jobs) {
			h.w.violated(unsentInvariant, "job %d is %v, and waits beside %s", j.Id, queue.JobState(j.State), describe(*ready))
		}
	}
}

// readyDevice returns a device of the printer that has answered and is idle, or nil. In a standby pool, all devices before it
// must be down. One that may be waiting for a further document does not count.
func (h *committedLog) readyDevice(printer string, j *queue.Job, jobs []*queue.Job) *queue.Drive {
	for _, uri := range h.routes[printer].Settings.Devices {
		d := h.drive(h.w.trayAt(uri).deviceID())
		last := h.lastBegun[d.Device]
		switch {
		case h.down(d), !h.mayGet(d, j):
		case d.Resumed && d.Oldest() == nil && d.Closing == 0 && !reserved(d, jobs) && (last == nil || last.whole == nil):
			return d
		case h.w.plan.Pooling == "standby":
			return nil
		}
	}
	return nil
}

func reserved(d *queue.Drive, jobs []*queue.Job) bool {
	return slices.ContainsFunc(jobs, func(j *queue.Job) bool { return j.Reserved == d.Device })
}

// stranded describes a job that could go on although no device is repaired and nobody helps, or returns "". Unlike checkUnsent,
// it goes by the devices themselves, so the drivers have to find out which of them work.
func (h *committedLog) stranded(jobs []*queue.Job) string {
	for _, j := range jobs {
		if !h.free(j) {
			continue
		}
		for _, x := range h.drives {
			if x.Printer == h.routes.host(j.Printer) && x.Oldest() == nil && h.works(x) && !reserved(&x, jobs) {
				return fmt.Sprintf("job %d does not go to %s, which works and is idle: %s", j.Id, x.URI, h.state.Waits(j.Id))
			}
		}
	}
	return ""
}

// free reports whether a job may go to any device of its printer.
func (h *committedLog) free(j *queue.Job) bool {
	d := h.drive(j.Device)
	waits := queue.JobState(j.State) == queue.Pending || d != nil && h.unsentAt(d, j)
	return waits && j.Reserved == 0 && j.ChecksDevice == 0 && !h.followsPart(j) && !h.halted(j.Printer)
}

func (h *committedLog) works(d queue.Drive) bool { return !d.Stopped && !h.w.trayAt(d.URI).broken() }

// moving describes a job that a working device still has to finish, or returns "".
func (h *committedLog) moving() string {
	for _, d := range h.drives {
		if d.Oldest() != nil && h.works(d) {
			return describe(d)
		}
	}
	return ""
}
