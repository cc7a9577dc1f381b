package printer

import (
	"cmp"
	"slices"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file lets the driver send the next job to a stream printer while earlier jobs are still printing (rule R36). Those are called
// jobs ahead. The operation that sent such a job returns early, and a later operation on the same connection reports its progress.

// AheadReported tells the core what the operation with that ID has learned about a job ahead.
func (c *Core) AheadReported(id, attempt uint64, o device.Outcome) {
	if c.op == nil || c.op.ID != id || !c.current(c.op) {
		return
	}
	if i := slices.IndexFunc(c.op.Others, func(x *Operation) bool { return x.Work.Attempt == attempt }); i >= 0 {
		c.noteRemoteEnd(c.op.Others[i], o)
	} else {
		c.noteOutcome(attempt, o)
	}
}

func (c *Core) noteOutcome(attempt uint64, o device.Outcome) {
	outdated := func(e ended) bool { return e.attempt == attempt || findWork(c.drive, e.attempt) == nil }
	c.session.outcomes = append(slices.DeleteFunc(slices.Clone(c.session.outcomes), outdated), ended{attempt, o})
}

// outcome returns how far a job ahead has come, and whether it has ended. Usually AheadReported has said so. But the job's own
// operation may also have seen the end, just as the log assigned the next job.
func (c *Core) outcome(w *queue.Work) (o device.Outcome, known bool) {
	s := &c.session
	if s.token != c.drive.Token {
		return o, false
	}
	if i := slices.IndexFunc(s.outcomes, func(e ended) bool { return e.attempt == w.Attempt }); i >= 0 {
		return s.outcomes[i].Outcome, s.outcomes[i].End != device.Open
	}
	o = device.Outcome{Out: w.Printed, PassedOn: s.onlySent(w), Risk: c.risk.Of(w.Attempt)}
	if s.printed.attempt == w.Attempt {
		o.Out = max(o.Out, s.printed.units)
	}
	switch {
	case o.Out == lastUnit(w):
		o.End = device.Completed
	case unprinted(s.labels.beyond(w.Attempt, o.Out)):
		o.End, o.Detail = device.Untouched, s.failed.reason
	case s.unclear == w.Attempt && s.failed.attempt == w.Attempt:
		o.End, o.Detail, o.Cleared = device.Aborted, s.failed.reason, s.failed.cleared
	}
	return o, o.End != device.Open
}

// unprinted reports whether the printer discarded the rest of a window before any of those labels began to print.
func unprinted(s device.Sent) bool { return s.Discarded && s.PartAtMost == 0 }

// findWork returns the current job or the job ahead with this attempt, or nil.
func findWork(d queue.Drive, attempt uint64) *queue.Work {
	if d.Work != nil && d.Work.Attempt == attempt {
		return d.Work
	}
	if i := slices.IndexFunc(d.Ahead(), func(w *queue.Work) bool { return w.Attempt == attempt }); i >= 0 {
		return d.Ahead()[i]
	}
	return nil
}

// streamedAhead returns the jobs ahead, unless the device is a spooler.
func (c *Core) streamedAhead() []*queue.Work {
	if c.drive.Class == queue.WholeJob {
		return nil
	}
	return c.drive.Ahead()
}

// unitsAhead returns how much of the device's window the jobs ahead occupy, as far as the log knows.
func (c *Core) unitsAhead() (n int) {
	for _, w := range c.drive.Ahead() {
		n += lastUnit(w) - w.Printed
	}
	return n
}

// awaitsAhead reports whether the printer has yet to confirm a job ahead.
func (c *Core) awaitsAhead() bool {
	return slices.ContainsFunc(c.streamedAhead(), func(w *queue.Work) bool {
		_, known := c.outcome(w)
		return !known
	})
}

// owesAhead reports whether this leader still has to record the end of a job ahead, and is able to. It is false at a print head,
// because the head can report the end to the next leader.
func (c *Core) owesAhead() bool {
	if c.drive.Class == queue.Fenced {
		return false
	}
	return c.leads && len(c.streamedAhead()) > 0 && c.drive.Resumed && c.session.token == c.drive.Token && !c.session.broken
}

// stopsAhead reports whether the log has asked to stop a job ahead, as it does after a cancel, hold or move.
func (c *Core) stopsAhead() bool {
	return slices.ContainsFunc(c.streamedAhead(), func(w *queue.Work) bool { return w.Stopping })
}

// recordAhead proposes to record the progress or the end of the oldest job ahead. It reports whether its end is known.
func (p *planner) recordAhead() bool {
	if len(p.streamedAhead()) == 0 || !p.drive.Resumed {
		return false
	}
	w := p.drive.Oldest()
	o, known := p.outcome(w)
	switch {
	case !known && o.Out <= w.Printed, !p.riskAheadRecorded():
	case !known:
		p.propose(printedAhead, &queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
			Device: p.drive.Device, Token: p.token(), Attempt: w.Attempt, Units: uint32(o.Out), OnlySent: o.PassedOn,
		}}})
	case o.End == device.Completed:
		p.end(w, &queuepb.Done{Units: uint32(lastUnit(w)), OnlySent: o.PassedOn})
	default:
		end := &queuepb.Done{Units: uint32(o.Out), Stopped: true, Unclear: true, Failure: truncate(o.Detail), Cleared: o.Cleared}
		if end.OnlySent = o.PassedOn && o.Out > 0; o.End == device.Untouched {
			end.PartAtMost = new(uint32(0))
		}
		p.end(w, end)
	}
	return known
}

// follow takes the next step at a stream that has jobs ahead. w is the current job, or nil. If w cannot be sent while those jobs are
// in the printer, it waits until the log has ended them all.
func (p *planner) follow(w *queue.Work) {
	joins := p.mayJoin(w)
	switch op := p.op; {
	case op != nil && op.Kind == SendWindow && w != nil && op.Work.Attempt == w.Attempt:
		p.recordProgress(w)
		if p.stops(w) {
			p.stopOperation()
		} else {
			p.slide(w)
		}
	case op != nil && op.Kind == SendWindow && joins && !op.passed && p.current(op):
		p.editOperation().passed, p.todo.Pass = true, op.ID
	case op != nil && op.Kind != CountPages, !p.awaitsAhead():
	case !joins && op == nil:
		p.start(&Operation{Kind: AwaitAhead, Work: p.drive.Oldest(), Cluster: p.drive.Cluster, Follows: true})
	case !joins:
		p.stopOperation()
	case !p.planned(w), !p.mayJoin(w):
	case p.session.ready.attempt == w.Attempt:
		p.window(w)
	default:
		p.begin(&Operation{Kind: ReadyDevice, Work: w, Cluster: p.drive.Cluster, Follows: true})
	}
}

// mayJoin reports whether, as far as the core knows, w may be sent while other jobs are in the printer.
func (p *planner) mayJoin(w *queue.Work) bool {
	if w == nil || p.stops(w) || !fitsWindow(w) || p.session.waits == w.Attempt || p.retry.count > 0 {
		return false
	}
	return !p.drain || p.owesUnit()
}

// fitsWindow reports whether the log lets a job of this length share a printer.
func fitsWindow(w *queue.Work) bool { return lastUnit(w) == 1 || w.Edition >= queue.TextEdition }

// readyToFollow handles the result of a ReadyDevice operation with Follows set. If w cannot join the jobs ahead, it must wait for
// them.
func (c *Core) readyToFollow(w *queue.Work) {
	if r := &c.session.ready; !r.Follows || c.lastSingleLabel(w, 0, 1) == 0 || lastUnit(w) > 1 && !c.maySlide(w) {
		c.session.ready, c.session.waits = readiness{}, w.Attempt
	}
}

// room returns Printed.Room: what the device offers, limited by the URI option jobs.
func (c *Core) room(w *queue.Work) uint32 {
	if c.options.jobs == 1 {
		return 0
	}
	return min(c.offeredRoom(w), uint32(cmp.Or(c.options.jobs, maxJobs)))
}

func (c *Core) offeredRoom(w *queue.Work) uint32 {
	if r := c.session.room; r.attempt == w.Attempt && r.units > 1 && !c.drain {
		return uint32(r.units)
	}
	if op := c.op; op != nil && op.MayPass && op.room > 1 && op.Work.Attempt == w.Attempt && !c.drain && c.current(op) {
		return uint32(op.room)
	}
	return 0
}

// noteForcedAhead checks whether next, the device's new state in the log, has ended a job ahead by force. The printer may still have
// that job, so the session ends, as it does when the current job is ended by force.
func (c *Core) noteForcedAhead(next queue.Drive) {
	recovered := next.Resumed && !c.drive.Resumed
	// The log remembers only one attempt to close at a print head, whereas a new claim fences off all of them.
	atHead := next.Class == queue.Fenced && next.CalledOff
	for _, w := range c.streamedAhead() {
		if _, known := c.outcome(w); (!known || atHead) && !recovered && findWork(next, w.Attempt) == nil {
			c.forced, c.session.broken = true, true
		}
	}
}
