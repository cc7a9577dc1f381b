package printer

import (
	"errors"
	"math"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// watchRetries limits the backoff while the driver needs signs of life to rule out a restart. The longest delay, 3.2 s, leaves time
// for a probe within device.BootTime.
const watchRetries = 5

// A takeover is what a new leader knows about the units that it found in flight (R20). It is reset when this leader connects for a
// job, because if that connection breaks, the printer may have restarted, however soon it answers again.
type takeover struct {
	unwatched time.Duration // queue.Work.Unwatched, until the first Step
	since     time.Time     // since when nobody has recorded what the printer received; zero if unknown
}

func takeoverOf(d queue.Drive) takeover {
	if d.Oldest() == nil {
		return takeover{}
	}
	return takeover{unwatched: d.Oldest().Unwatched}
}

// date converts the duration t.unwatched into the time t.since. The first Step does that, because Lead is not told the time.
func (t *takeover) date(now time.Time) {
	if t.unwatched > 0 {
		*t = takeover{since: now.Add(-t.unwatched)}
	}
}

// askRestart sets the fields of o that describe the units in flight. If a counter will decide which of them have printed, Open must
// find out whether the printer has restarted. A blind printer is only told that units are in flight.
func (c *Core) askRestart(o *device.Opening) {
	w := c.drive.Oldest()
	o.Busy = w != nil
	o.Midway = w != nil && max(w.Printed, w.Intended) > w.Start
	switch {
	case w == nil || w.Intended <= w.Printed:
	case c.drive.Class == queue.Counted, w.Batch != nil && w.Batch.Receipts:
		o.InFlight = true
		o.Since = c.takeover.since
		o.Batch = w.Batch
		o.MayResend = w.Sent < w.Intended
	case c.drive.Class == queue.Blind:
		o.InFlight = true
	}
}

// keepWatching shortens the next retry delay if the printer is on, but cannot yet report what became of its pages.
func (c *Core) keepWatching(op *Operation, err error) {
	uncounted := (op.Opening.InFlight || op.Opening.Midway) && c.drive.Class != queue.Counted && reasonOf(err) != queue.WaitsForSite
	if (uncounted || !op.Opening.Since.IsZero()) && (errors.Is(err, device.ErrUsed) || errors.As(err, new(*device.Trouble))) {
		c.retry.count = min(c.retry.count, watchRetries)
	}
}

func seconds(d time.Duration) uint32 { return uint32(min(d/time.Second, math.MaxUint32)) }
