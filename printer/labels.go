package printer

import (
	"context"
	"fmt"
	"io"

	"printq/printer/device"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// A unit may make any number of labels. So a printer that counts labels gets one unit at a time, and each Intent has the count
// before its unit and the number of labels to expect.

// lateLabel is why a job is in doubt if the label count moves just after it has shown that a unit did not come out.
const lateLabel = "the printer counted a label late: it may be the one that the previous leader sent"

// batch returns the Batch of the Intent that announces a unit, or nil if the device does not count labels.
func (c *Core) batch(w *queue.Work, unit int) *queuepb.LabelBatch {
	r := c.session.ready
	if !r.Labels {
		return nil
	}
	b := &queuepb.LabelBatch{BootId: r.BootID}
	switch {
	case r.quantity != nil:
		b.Labels = uint32(r.quantity(unit))
	case c.drawing(w) == nil:
	case w.Sheets != nil:
		b.Labels = uint32(w.Sheets.Sides)
	case w.Units == w.Pages:
		b.Labels = 1
	}
	return b
}

// drained returns Resume.Drain, or nil if there is nothing to tell.
func (c *Core) drained() *queuepb.Drain {
	d, w := c.session.state.Drain, c.drive.Work
	if w != nil && (w.CountsLabels || w.Format == document.ZPL) && w.Intended > w.Printed && c.session.state.Class == queue.Blind {
		d.Orphaned = d.Orphaned || c.interruption == nil || c.interruption.attempt != w.Attempt
	}
	if i := c.interruption; i != nil && w != nil && i.attempt == w.Attempt && i.units == w.Printed {
		d.Part = uint32(i.part) // the log is up to a second behind
	}
	if d == (device.Drain{}) {
		return nil
	}
	return &queuepb.Drain{Part: d.Part, Orphaned: d.Orphaned, First: d.First, Last: d.Last, Gone: d.Gone, Counted: d.Counted}
}

// renew takes the label count after a window as the base of the next one.
func (r *readiness) renew(s device.Sent) {
	if r.Labels && s.Out > r.base {
		r.base, r.Counter = s.Out, s.Counter
	}
}

// awaitLabel remembers the unit that was in flight when the device was opened.
func (c *Core) awaitLabel(o device.Opening) {
	if w := c.drive.Work; o.Batch != nil && w != nil {
		c.session.awaited = progress{w.Attempt, w.Intended}
	}
}

// checkLateLabel ends the attempt in doubt if that unit is about to be sent again, and the count has risen since the device was
// opened. A port that serves several connections may still have received it.
func (c *Core) checkLateLabel() {
	s := &c.session
	if s.awaited == (progress{s.ready.attempt, s.ready.base + 1}) && s.ready.Counter > s.state.Counter {
		s.unclear, s.failed = s.ready.attempt, failedAttempt{attempt: s.ready.attempt, reason: lateLabel}
	}
}

// quantities reads a ZPL document and returns Result.Quantity. It returns nil for any other.
func (r *documentReader) quantities(ctx context.Context, d *Driver, op *Operation) (func(unit int) int, error) {
	w := op.Work
	if op.makesUnits() || w.Edition == 0 || document.Canonical(w.Format) != document.ZPL {
		return nil, nil
	}
	if err := r.open(ctx, d, op); err != nil {
		return nil, err
	}
	return readQuantities(r.document, w)
}

func readQuantities(doc Document, w *queue.Work) (func(unit int) int, error) {
	units, err := newUnitReader(doc, w)
	if err != nil {
		return nil, err
	}
	var labels []int32
	scan := document.NewQuantityScanner(func(q document.Quantity) {
		if q.Unknown || q.NoReprint { // a label that an error has spoiled would be counted, and not repeated
			q.Labels = 0
		}
		if len(labels) <= units.total {
			labels = append(labels, int32(q.Labels))
		}
	})
	if _, err := io.Copy(scan, io.NewSectionReader(doc, 0, doc.Size())); err != nil {
		return nil, fmt.Errorf("document of job %d: %w", w.Job, err)
	}
	if len(labels) != units.total { // it prints nothing, or has too many labels to be split
		return nil, nil
	}
	return func(unit int) int {
		number := units.page(units.order.At(unit))
		if w.Selects {
			number = units.selected.Page(number)
		}
		if unit == w.Start+1 {
			return max(0, int(labels[number-1])-w.Omit)
		}
		return int(labels[number-1])
	}, nil
}
