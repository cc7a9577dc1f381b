package queue

import (
	"slices"

	"printq/queue/queuepb"
)

// A label printer can only drop all its jobs at once. Those that had not begun to print return to the queue (rule R36).

// causeDiscarded is why such a job leaves its device.
const causeDiscarded = "discarded"

// discardedUnprinted reports whether a driver says that the printer has dropped a job's only label before it began.
func (t *transition) discardedUnprinted(j *job, m *queuepb.Done) bool {
	none := m.Unclear && m.PartAtMost != nil && *m.PartAtMost == 0
	return t.version >= OwnerVersion && none && j.total() == 1 && !j.severalSheets()
}

// markedDiscarded reports whether a print head says the same about an attempt.
func markedDiscarded(mark *queuepb.Mark, attempt uint64) bool {
	return slices.ContainsFunc(mark.GetRecent(), func(m *queuepb.JobMark) bool { return m.Attempt == attempt && m.Discarded })
}

// endDiscarded ends the attempt of such a job, and reports whether the job has returned to the queue. If so, it has written the line.
func (t *transition) endDiscarded(d *device) (returned bool) {
	if d.job.Stopping != notStopping {
		t.endStopped(d)
		return false
	}
	if f := d.suspended; f != nil && f.job != nil { // the current job may be unsent, and must not overtake this one
		f.withdrawn = true
	}
	t.giveBack(d, causeDiscarded)
	return true
}
