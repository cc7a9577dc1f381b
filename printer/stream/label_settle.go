package stream

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/queue"
)

// settleInterval is the time between questions while a label count settles.
const settleInterval = 100 * time.Millisecond

// An odometer is what is known about a printer's label count between two connections.
type odometer struct {
	settled labelReading // the last label count of an idle printer
	settles time.Time    // when that is final, if it stays
	allOut  bool         // nothing was sent since that count
	trails  bool         // the count has risen after the printer had come to rest, if only by a moment
	gauge   gauge
}

// open adds to the state what the label count says about a unit in flight.
func (l *labelCounter) open(ctx context.Context, o device.Opening, state *device.State) error {
	if err := l.labelPrinter.open(ctx, o, state); err != nil {
		return err
	}
	state.Class, state.About = queue.Counted, "a label printer that answers ~HS and counts its labels"
	if l.d.odometer.allOut = false; o.Batch == nil {
		return l.checkCount(ctx)
	}
	r, err := l.settle(ctx, func(r labelReading, _ bool) time.Duration {
		if (r.count == o.Batch.Counter || r.count < o.Batch.Due) && r.bootID == o.Batch.BootID { // the count may lag, or the label may be on its way
			return settleMissing
		}
		return settleIdle
	})
	if errors.Is(err, errNoCount) { // the unit is in doubt, and the next Ready says why
		return nil
	} else if err != nil {
		return l.explain(err)
	}
	state.Counts, state.Counter = !l.d.losses.hideCounter, r.count
	if state.Counts && o.Batch.Due > 0 && r.count != o.Batch.Counter {
		if state.Counts, err = l.isDue(ctx, r.count); err != nil {
			return l.explain(err)
		}
	}
	if r.count > o.Batch.Counter && o.Batch.Due == 0 {
		state.Drain.Counted = uint32(min(r.count-o.Batch.Counter, math.MaxInt32))
	}
	if o.Batch.BootID != "" {
		state.MayHaveRestarted = r.bootID != o.Batch.BootID
	} else if !l.d.watch.OnSince(o.Since) {
		state.MayHaveRestarted, state.Uptime = true, r.uptime
	}
	return nil
}

// checkCount returns an error if the printer is idle and has no label count, so that its owner learns that before the first job.
func (l *labelCounter) checkCount(ctx context.Context) error {
	status, err := l.probe(ctx)
	if err == nil && status.Idle() {
		l.d.odometer.settled, err = l.readVariables(ctx)
		l.d.odometer.settles, l.d.odometer.allOut = time.Now().Add(settleIdle), err == nil
	}
	return l.explain(err)
}

// ready reads the count before the first unit on a connection.
func (l *labelCounter) ready(ctx context.Context, ready *device.Readiness) error {
	if err := l.checkPrintable(ctx); err != nil {
		return err
	}
	r, err := l.settle(ctx, func(r labelReading, wasBusy bool) time.Duration {
		needed := l.d.timeForLateCounts(r, wasBusy)
		l.rushed = needed == 0
		return needed
	})
	if err == nil && r.bootID == "" {
		if err = l.createBootID(ctx); err == nil {
			r, err = l.readVariables(ctx)
		}
		if r.bootID != "" { // it keeps one, so it has restarted
			l.d.traits &^= queue.NoReprint
		}
	}
	l.base = r
	ready.Counts, ready.Counter, ready.Labels, ready.BootID = true, r.count, true, r.bootID
	return l.explain(err)
}

// timeForLateCounts returns for how long a count must stand still before a job, so that no earlier label is counted as one of the job.
func (d *Device) timeForLateCounts(r labelReading, wasBusy bool) time.Duration {
	switch known := !d.odometer.settles.IsZero(); {
	case wasBusy, known && r.count > d.odometer.settled.count:
		return labelLag
	case !known, r.count != d.odometer.settled.count, d.odometer.trails, time.Now().Before(d.odometer.settles):
		return settleIdle
	}
	return 0
}

// settle waits until the printer is idle and its count has stood still for as long as needed says. It discards an unfinished
// format, of which nothing has come out.
func (l *labelCounter) settle(ctx context.Context, needed func(r labelReading, wasBusy bool) time.Duration) (r labelReading, err error) {
	d, begun := l.d, time.Now()
	var partial partialFormat
	for wasBusy := false; ; {
		status, err := l.probe(ctx)
		if err == nil && !status.Stopped() {
			err = partial.clear(status, d.name, func(p []byte) error { return l.write(ctx, p) })
		}
		switch {
		case err != nil:
			return r, err
		case status.Stopped():
			return r, trouble(d.name, status)
		case status.Idle():
			if r, err = l.readVariables(ctx); err != nil {
				return r, err
			}
			if l.stillFor(r) >= needed(r, wasBusy) {
				d.odometer.settled, d.odometer.settles, d.odometer.allOut = r, time.Now(), true
				return r, nil
			}
		default:
			if l.still = (time.Time{}); hasLabels(status) {
				if wasBusy = true; d.odometer.allOut {
					d.traits |= queue.Shared
				}
			}
		}
		if d.socket {
			d.watch.Seen(time.Now())
		}
		if time.Since(begun) > idleLimit {
			return r, fmt.Errorf("%w: %s is printing (%v): its labels are counted when it is idle", device.ErrUsed, d.name, status)
		}
		if err := wait.Sleep(ctx, settleInterval); err != nil {
			return r, err
		}
	}
}
