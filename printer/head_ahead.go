package printer

import (
	"slices"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// This file is the driver's part of rule R36 at a print head. Each answer of the head says which jobs ahead have printed. If a job
// ahead ends in any other way, only a new claim can record that.

// mayShare reports whether the driver asks a print head for room for further jobs after w. The log decides whether another job
// actually follows.
func (c *Core) mayShare(w *queue.Work) bool {
	fits := lastUnit(w) == 1 || fitsWindow(w) && w.Start == 0 && c.session.state.SharesWindow
	return fits && (w.Pages == w.Units || w.Sheets != nil) && (w.Expires.IsZero() || c.session.state.SlidesLabels)
}

// followAtHead is like follow, for a fenced device.
func (p *planner) followAtHead(w *queue.Work) {
	first, stopping := p.drive.Oldest(), p.stoppingJobs()
	_, out := p.outcome(first) // if that job has printed, a request would only delay the job that the log is about to assign
	joins := p.mayJoin(w) && (lastUnit(w) == 1 || p.mayShare(w)) && !p.unwanted() && !p.allOut()
	if joins {
		p.recordProgress(w)
	} else if p.op != nil && (p.op.Kind == CountPages || p.unwanted()) {
		p.stopOperation()
	}
	switch {
	case len(stopping) > 0 && p.session.closed.attempt != stopping[0].Attempt:
		p.closeAttempt(stopping[0].Attempt, stopping[0])
	case joins && !p.planned(w):
	case joins && p.mayJoin(w) && p.mayShare(w):
		if p.session.offered != w.Attempt {
			p.retry.until = time.Time{} // this delay only spaces the requests for the previous job
		} else if out {
			return
		}
		p.printUnit(w, p.unitsTaken(w))
	case !out:
		unit := device.Unit{Token: p.drive.Token, Epoch: p.drive.Epoch, Attempt: first.Attempt}
		p.begin(&Operation{Kind: AwaitJob, Work: first, Unit: unit, discards: p.unwanted()})
	}
}

// stoppingJobs returns the device's jobs that the log has asked to stop, unless they were withdrawn or their end is already known.
func (c *Core) stoppingJobs() []*queue.Work {
	return slices.DeleteFunc(append(slices.Clone(c.drive.Ahead()), c.drive.Work), func(w *queue.Work) bool {
		if w == nil || !w.Stopping || w.Withdrawn {
			return true
		}
		_, known := c.outcome(w)
		return known
	})
}

// noteRecent records what a print head's answer says about the jobs ahead, and about a job that tried to follow them.
func (c *Core) noteRecent(op *Operation, r Result) {
	for _, w := range c.drive.Ahead() {
		m := findMark(r.Recent, w)
		o := device.Outcome{Out: m.Printed, PassedOn: m.OnlySent, Risk: m.Risk}
		if m.Out {
			o.End, o.Out = device.Completed, lastUnit(w)
		}
		if before, _ := c.outcome(w); m.Out || o.Out > before.Out {
			c.stats.Units += uint64(max(0, o.Out-before.Out))
			c.noteOutcome(w.Attempt, o)
		}
	}
	if op.Kind == PrintUnit && op.Follows && r.Err != nil && r.Intake.Room == 0 {
		c.session.waits = op.Work.Attempt
	}
}

// recentAhead returns queuepb.Mark.Recent: the print head's records of the jobs ahead, and of the current job if that was discarded.
func (c *Core) recentAhead() (recent []*queuepb.JobMark) {
	for _, w := range c.drive.Ahead() {
		if m := findMark(c.session.state.Recent, w); m.Attempt != 0 {
			recent = append(recent, &queuepb.JobMark{Attempt: m.Attempt, Out: m.Out, OnlySent: m.OnlySent, Discarded: m.Discarded, Printed: uint32(m.Printed)})
		}
	}
	if w := c.drive.Work; w != nil && findMark(c.session.state.Recent, w).Discarded {
		recent = append(recent, &queuepb.JobMark{Attempt: w.Attempt, Discarded: true})
	}
	return recent
}

func findMark(recent []device.JobMark, w *queue.Work) device.JobMark {
	if i := slices.IndexFunc(recent, func(m device.JobMark) bool { return m.Attempt == w.Attempt }); i >= 0 {
		return recent[i]
	}
	return device.JobMark{}
}
