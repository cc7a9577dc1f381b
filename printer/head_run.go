package printer

import (
	"context"
	"fmt"
	"math"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/labelrun"
	"printq/queue"
)

// This file is the driver's part of rule R37: a print head takes the units of a job ahead of the paper, and forms the windows itself.

// run returns Unit.Run, as far as it does not depend on the document.
func (c *Core) run(w *queue.Work, unit int) device.Run {
	if !c.session.state.TakesAhead || !w.Watched {
		return device.Run{}
	}
	if w.Units*w.Copies == 1 && !c.mayShare(w) {
		if w.Omit > 0 || overflows(w, c.drawing(w)) { // its pages are not known
			return device.Run{}
		}
		return device.Run{Pages: w.Pages}
	}
	blanks := w.Sheets != nil && w.Sheets.Sides > 1 && w.Sheets.Reordered() // the head does not know where they are
	return device.Run{
		Copies: w.Copies, Alone: blanks || w.WindowEnd > 0, OneLabel: c.labelsOf(w, unit) == 1 && !overflows(w, c.drawing(w)),
		WarnsAhead: c.drive.WarnsAhead && c.uncountedLaser(),
	}
}

// unitsTaken returns how many units of the attempt a fenced device need not be offered again.
func (c *Core) unitsTaken(w *queue.Work) int {
	if c.session.taken.attempt != w.Attempt {
		return c.unitsOut()
	}
	return max(c.unitsOut(), c.session.taken.units)
}

func (op *Operation) inRun() bool { return op.Unit.Run.Copies > 0 }

// unitNumber returns the number of a PrintUnit's unit over all copies.
func (op *Operation) unitNumber() int { return (op.Unit.Copy-1)*op.Work.Units + op.Unit.Page }

// noteIntake takes a head's answer. It cannot confirm more than it was offered.
func (c *Core) noteIntake(op *Operation, in device.Intake) {
	s, w, n := &c.session, op.Work, op.unitNumber()
	s.printed.raise(w.Attempt, w.Printed)
	c.stats.Units += uint64(max(0, min(in.Out, n)-s.printed.units))
	s.printed.raise(w.Attempt, min(in.Out, n))
	s.taken = progress{w.Attempt, min(in.Taken, n, w.Units*w.Copies-1)}
	if w.Units*w.Copies == 1 && in.Room > 1 {
		s.room, s.accepted = progress{w.Attempt, min(in.Room, math.MaxInt8)}, progress{w.Attempt, 1}
	}
}

// unitAnswered takes the success of a PrintUnit.
func (c *Core) unitAnswered(op *Operation, in device.Intake) {
	if n := op.unitNumber(); !op.inRun() {
		c.session.printed = progress{op.Unit.Attempt, n}
	} else if in.Out < n && c.session.taken.units < n { // a head that answers at once must not keep the driver busy
		c.retry.until = c.flow.since.Add(repeatInterval)
	}
}

// repeatInterval is the least time between two requests that bring a head no further unit.
const repeatInterval = 50 * time.Millisecond

// A runReader is what a documentReader keeps between the units of a run.
type runReader struct {
	attempt uint64
	last    int // the unit that was read last
	labelUnits
}

// completeRun adds to a unit's Run what the document says.
func (r *documentReader) completeRun(ctx context.Context, d *Driver, op *Operation, run *device.Run) error {
	n := op.unitNumber()
	if r.run.attempt == op.Work.Attempt && n < r.run.last { // the head has dropped units, and the settings in them
		r.close()
	}
	if err := r.open(ctx, d, op); err != nil {
		return err
	}
	if r.run.attempt != op.Work.Attempt {
		units, err := r.quantities(ctx, d, op)
		if err != nil {
			return err
		}
		r.run = runReader{attempt: op.Work.Attempt, labelUnits: units}
	}
	outOfTurn := n > op.Work.Start+1 && (n != r.run.last+1 || r.token != op.Token)
	r.run.last = n
	if r.run.quantity != nil {
		settings := r.run.settingsOf(n)
		single := r.run.quantity(n) == 1 && settings != labelrun.Alone
		if r.run.downloads && outOfTurn { // the unit repeats the downloads, and the head may still be printing the units before it
			settings += fmt.Sprint(" again at ", n)
		}
		run.OneLabel = single && settings == ""
		if single {
			run.Settings = settings
		}
	}
	run.Alone = run.Alone || r.run.overwrites && !op.slidesLabels
	one := *op
	one.From, one.To = n-1, n
	job, err := one.job()
	run.Pages = job.PagesPerUnit()
	switch {
	case job.Frame == nil:
	case job.Format == document.URF: // its frame depends on the number of pages
		run.Alone = true
	case op.framed:
		run.Begin, run.End = int64(len(job.Frame.Begin)), int64(len(job.Frame.End))
	}
	return err
}
