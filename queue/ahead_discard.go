package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// A label printer cannot discard a single job, only all jobs in its buffer. A discarded job returns to the queue if it is known
// which of its labels have printed (rule R36).

// causeDiscarded is the reason why a job returns to the queue after the printer has discarded it.
const causeDiscarded = "discarded"

// discardedUnprinted reports whether a driver says that the printer has dropped the rest of a job before any of those labels began.
func (t *transition) discardedUnprinted(j *job, m *queuepb.Done) bool {
	none := m.Unclear && m.PartAtMost != nil && *m.PartAtMost == 0
	return t.version >= ownerVersion && none && m.Units == j.Printed && !j.insideUnit() && j.fitsWindow()
}

// markedDiscarded reports whether a print agent's mark says that the printer discarded an attempt before it began to print.
func markedDiscarded(mark *queuepb.Mark, attempt uint64) bool {
	return slices.ContainsFunc(mark.GetRecent(), func(m *queuepb.JobMark) bool { return m.Attempt == attempt && m.Discarded })
}

// endDiscarded ends the current attempt, whose remaining labels the printer has discarded. It reports whether the job has returned to the
// queue without having printed. In that case endDiscarded has already written the audit log line.
func (t *transition) endDiscarded(d *device) (returned bool) {
	if d.job.Stopping != notStopping {
		t.endStopped(d)
		return false
	}
	if f := d.suspended; f != nil && f.job != nil { // the suspended job may be unsent, and must not overtake the discarded job
		f.withdrawn = true
	}
	if j := d.job; j.begunAtDevice() {
		j.keepProgress()
		t.unbind(d, outcomeContinued)
		t.to(j, Pending, "")
		return false
	}
	t.giveBack(d, causeDiscarded)
	return true
}

// expireBound handles a job whose time to live ends while it is bound to a device. The job is marked as overdue. If it is a job ahead,
// the driver is asked to stop it, as for a cancel. If it is the current job and may have been sent, the driver is asked to stop the
// last job ahead, if there is one. A printer that has stopped printing then discards all its labels.
// Expired jobs that had not begun to print return to the queue, and are aborted there.
func (t *transition) expireBound(j *job) {
	d := j.device
	i := slices.Index(d.ahead, j)
	if i < 0 {
		t.markOverdue(d)
		if i = len(d.ahead) - 1; i < 0 || t.unsent(d) {
			return
		}
	}
	d.Ahead[i].Overdue = true
	t.deadlines.remove(d.ahead[i])
	d.addNeighbors()
	t.deviceChanged(d)
}

// isOverdue reports whether one of the device's jobs is marked as overdue.
func (d *device) isOverdue(j *job) bool {
	if i := slices.IndexFunc(d.Ahead, func(a *queuepb.JobAhead) bool { return a.Job == j.Id }); i >= 0 {
		return d.Ahead[i].Overdue
	}
	return d.Overdue
}
