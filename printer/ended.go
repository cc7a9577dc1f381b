package printer

import (
	"slices"
	"time"

	"printq/queue"
)

// This file is rule R15. The log can end an attempt without the driver: by force, or because nothing of it was announced. From
// then on no byte of it may be sent.

// checkEnded aborts an operation that could send more of an attempt that has ended, and any operation of a removed device.
// A leader that hands over does not wait for a check, which takes minutes.
func (p *planner) checkEnded() {
	if p.op == nil || p.op.aborted || !p.leads {
		return
	}
	forced := p.forced && p.session.broken && p.op.Follows && p.op.Kind.long()
	if forced || p.drive.Removed || p.op.Kind == RunCheck && p.drain || p.op.Kind.readsDocument() && p.calledOff(p.op.Work, p.drive) {
		p.editOperation().aborted = true
		p.todo.Abort = p.op.ID
	} else if p.op.Kind == FollowJob && !p.current(p.op) && len(p.drive.Ahead()) > 0 { // the new claim has to watch them
		p.stopOperation()
	}
}

func (k Kind) readsDocument() bool { return k == PrintUnit || k.long() && k != AwaitAhead }

// calledOff reports whether the attempt w has ended in d with units left. One that is all out may still be closing its
// connection, and must do so gently.
func (c *Core) calledOff(w *queue.Work, d queue.Drive) bool {
	out := c.session.printed
	return findWork(d, w.Attempt) == nil && (out.attempt != w.Attempt || out.units < lastUnit(w))
}

// afterAbort takes the end of an aborted operation. Its result says nothing about the device.
func (c *Core) afterAbort(now time.Time, op *Operation) {
	if op.Kind == SendWindow || op.Kind == AwaitAhead { // the printer may have pages left, and only a new claim waits until its counter is final
		c.breakSession(now, op)
		c.forced = true
	}
}

// noteEnded looks at a change of the device's state for an attempt that has to be ended at the device, too. That must not wait
// for the backoff of the operations that failed before.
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

// abandonUnused has a spooler's job canceled if its attempt, which may be nil, has ended in d before the log had its ID. It has no document,
// but the printer may wait minutes for one.
func (c *Core) abandonUnused(w *queue.Work, d queue.Drive) {
	if w != nil && w.Remote == "" && c.session.created.attempt == w.Attempt && findWork(d, w.Attempt) == nil && c.abandoned == nil {
		unused := *w
		unused.Remote = c.session.created.id
		c.abandoned = &unused
	}
}

// cleared reports whether a spooler has no job that the log has ended, and cancels it if there is one. From
// queue.PaperVersion on, the log keeps such jobs for the next leader until it is told of each cancel.
func (p *planner) cleared() bool {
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
