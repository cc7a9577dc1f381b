package printer

import (
	"time"

	"printq/printer/device"
	"printq/printer/internal/setting"
	"printq/queue"
)

// fenced takes the next step of a job at a fenced device. Units are sent one at a time. The device acknowledges each unit when it has
// printed, or earlier if the unit is part of a run (see head_run.go).
func (p *planner) fenced(w *queue.Work) {
	switch {
	case !p.stops(w) && p.allOut():
		p.complete(w)
	case !p.stops(w) && p.session.expired == w.Attempt && !w.Expires.IsZero():
		p.yield(w) // the log withdraws the attempt (R28)
	case !p.stops(w) && (p.givesBack(w) || p.swapsJob(w)):
		p.yield(w) // the log withdraws the attempt (R17)
	case !p.stops(w):
		p.recordProgress(w)
		p.printUnit(w, p.unitsTaken(w))
	case p.session.closed.attempt != w.Attempt:
		p.closeAttempt(w.Attempt, w) // close it before the log ends it, so that nothing of it can print later (R9)
	default:
		p.endEarly(w, max(p.session.closed.units, w.Printed))
	}
}

// printUnit starts printing unit n+1 of the job, counted over all copies.
func (p *planner) printUnit(w *queue.Work, n int) {
	if p.room(w) > 0 && w.Room == 0 { // a request now would delay the job that the log is about to assign
		return
	}
	page, sides := n%w.Units+1, 0
	if w.Sheets != nil {
		sides = w.Sheets.Sides
	}
	options := setting.EncodeRendered(w.Options)
	if p.drawing(w) == nil {
		options = setting.Encode(w.Format, w.Options, p.wouldShareSheet(w))
	}
	var expires time.Time
	if n == w.Start {
		expires = w.Expires
	}
	p.begin(&Operation{Kind: PrintUnit, Work: w, Number: page, Follows: len(p.drive.Ahead()) > 0, Unit: device.Unit{
		Token: p.drive.Token, Epoch: p.drive.Epoch, Attempt: w.Attempt, Job: w.Job,
		Copy: n/w.Units + 1, Page: page, PerCopy: w.Units,
		Torn: w.Torn && n == w.Start, TornBytes: w.TornBytes, TornFormat: w.TornFormat,
		First: n == w.Start, Last: n+1 == w.Units*w.Copies, Sides: sides, Options: options, Expires: expires, Run: p.run(w, n+1),
	}})
}

// closeAttempt closes an attempt at the device. w is its job if the device is still bound to it.
func (p *planner) closeAttempt(attempt uint64, w *queue.Work) {
	p.begin(&Operation{Kind: CloseAttempt, Work: w, Closing: p.closing(attempt)})
}

// closing returns the request to close an attempt. If the log has already ended the attempt, the request has Force set, because no
// further byte may be sent (R15).
func (c *Core) closing(attempt uint64) device.Closing {
	w := findWork(c.drive, attempt)
	ended := w == nil
	return device.Closing{
		Token: c.drive.Token, Epoch: c.drive.Epoch, Attempt: attempt, Discard: ended || c.unwanted(), Force: ended,
		Hold: !ended && w.Holding, Move: !ended && w.Moving,
	}
}
