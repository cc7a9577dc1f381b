package printer

import (
	"slices"
	"time"

	"printq/queue"
)

// This file implements rule R15. The log can end an attempt without the driver, either by force or because none of its units was
// announced. From then on, no byte of that attempt may be sent.

// checkEnded aborts an operation that could send more of an attempt that has ended, and any operation of a removed device. During a
// drain it also aborts a printer check, which would delay the handover by minutes.
func (p *planner) checkEnded() {
	if p.op == nil || p.op.aborted || !p.leads {
		return
	}
	forced := p.forced && p.session.broken && p.op.Follows && p.op.Kind.long()
	if forced || p.drive.Removed || p.op.Kind == RunCheck && p.drain || p.op.Kind.readsDocument() && p.calledOff(p.op.Work, p.drive) {
		p.editOperation().aborted = true
		p.todo.Abort = p.op.ID
	} else if p.op.Kind == FollowJob && !p.current(p.op) && len(p.drive.Ahead()) > 0 { // the new claim has to watch the jobs ahead
		p.stopOperation()
	}
}

func (k Kind) readsDocument() bool { return k == PrintUnit || k.long() && k != AwaitAhead }

// calledOff reports whether attempt w has ended in d before all its units printed. A fully printed attempt does not count, because its
// operation may still be closing the connection, and an abort would reset that.
func (c *Core) calledOff(w *queue.Work, d queue.Drive) bool {
	out := c.session.printed
	return findWork(d, w.Attempt) == nil && (out.attempt != w.Attempt || out.units < lastUnit(w))
}

// afterAbort handles the end of an aborted operation, whose result says nothing about the device.
func (c *Core) afterAbort(now time.Time, op *Operation) {
	if op.Kind == SendWindow || op.Kind == AwaitAhead { // the printer may have pages left, and only a new claim waits until its counter is final
		c.breakSession(now, op)
		c.forced = true
	}
}

// noteEnded checks whether next, the device's new state in the log, ends or stops an attempt that must also be ended at the device. If
// so, it cancels the current retry delay, so that earlier failures do not delay the stop.
func (c *Core) noteEnded(next queue.Drive) {
	w := c.drive.Work
	stops := func(x *queue.Work) bool {
		now := findWork(next, x.Attempt)
		return !x.Stopping && now != nil && now.Stopping
	}
	switch first := next.Abandoned; {
	case first != nil && (c.drive.Abandoned == nil || c.drive.Abandoned.Attempt != first.Attempt):
		c.abandoned, c.retry.until = first, time.Time{}
	case first == nil && w != nil && w.Remote != "" && !c.hasEnded(w) && c.calledOff(w, next):
		c.abandoned, c.retry.until = w, time.Time{}
	case w != nil && (next.Closing == w.Attempt || !w.Stopping && next.Work != nil && next.Work.Stopping), slices.ContainsFunc(c.remoteJobs(), stops):
		c.retry.until = time.Time{}
	case c.drive.Class == queue.Fenced && slices.ContainsFunc(c.drive.Ahead(), stops):
		c.retry.until = time.Time{}
	}
	c.abandonUnused(w, next)
	c.remoteEnds = slices.DeleteFunc(slices.Clone(c.remoteEnds), func(e ended) bool { return findWork(next, e.attempt) == nil })
}

// abandonUnused arranges to cancel the job that a spooler has created for w, if w's attempt has ended in d before the log recorded the
// job's ID. That job has no document, but the printer may wait minutes for one. w may be nil.
func (c *Core) abandonUnused(w *queue.Work, d queue.Drive) {
	if w != nil && w.Remote == "" && c.session.created.attempt == w.Attempt && findWork(d, w.Attempt) == nil && c.abandoned == nil {
		unused := *w
		unused.Remote = c.session.created.id
		c.abandoned = &unused
	}
}

// abandonedCanceled reports whether all jobs that the log has ended were also canceled at the spooler. If not, it cancels the next such
// job. The log remembers each such job, also for the next leader, until the driver records the cancel.
func (p *planner) abandonedCanceled() bool {
	if p.abandoned != nil && p.drive.Class == queue.WholeJob {
		if p.op != nil && !p.op.aborted {
			p.stopOperation()
		}
		p.begin(p.remoteOperation(CancelJob, p.abandoned))
		return false
	}
	p.abandoned = nil
	if w := p.drive.Abandoned; w != nil {
		p.recordClosed(w.Attempt)
		return false
	}
	return true
}
