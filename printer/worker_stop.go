package printer

import (
	"context"
	"time"

	"printq/printer/agent"
	"printq/printer/device"
	"printq/queue"
)

// headGrace delays the cancellation in untilUnwanted, so that a request that is about to succeed keeps its connection.
const headGrace = 100 * time.Millisecond

// untilUnwanted returns the context for a request that may wait for a unit at a print head. The context ends when the unit's job is
// stopped, so that the next request can tell the head to discard the unit.
func (w *worker) untilUnwanted(ctx context.Context, op *Operation) (context.Context, func()) {
	if _, ok := w.device.(*agent.Device); !ok || op.discards {
		return ctx, func() {}
	}
	return device.UntilStopped(ctx, op.discard, headGrace)
}

// stopRemoved tries once to stop the unit that a print head is sending, after its device was removed. The log no longer asks the
// driver to close attempts at a removed device.
func (l *loop) stopRemoved(w *worker) {
	h, ok := w.device.(*agent.Device)
	if !ok || w.unended == nil || !w.core.leads {
		return
	}
	ctx, cancel := context.WithTimeout(l.ctx, silence)
	l.running.Go(func() {
		defer cancel()
		_, _ = h.Close(ctx, *w.unended) // the job is in doubt either way
		_ = h.Release()
	})
}

// windDown drains the device if the next leader would have to ask a person about the units in its printer.
func (w *worker) windDown(now time.Time) {
	switch c := w.core; {
	case c.holdsReports():
		c.Drain()
	case c.lacksCount() && !w.pace.brisk(now), c.stopsLocally():
		c.runEmpty()
	}
}

// A pace holds the times at which the log last recorded progress for a device. It keeps more times than a window has labels, because
// all labels of a window may be recorded at once.
type pace struct {
	at    progress
	times [6]time.Time // oldest first
}

func (p *pace) note(d queue.Drive) {
	if w := d.Oldest(); w != nil && p.at != (progress{w.Attempt, w.Printed}) {
		copy(p.times[:], p.times[1:])
		p.at, p.times[len(p.times)-1] = progress{w.Attempt, w.Printed}, time.Now()
	}
}

func (p *pace) brisk(now time.Time) bool { return now.Sub(p.times[0]) < briskTime }
