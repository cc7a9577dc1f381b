package printer

import (
	"errors"
	"time"

	"printq/printer/device"
	"printq/printer/uri/field"
)

// When a job waits for a label or receipt printer, somebody is usually standing beside it. So such a printer is retried every
// attendedRetry while it is off. maxHurried limits the number of these early retries in a row, so that a fleet that is off for the night
// causes little load. That many retries take about half an hour or more.

const maxHurried = 900

// allowEarlyRetry allows an early retry after an operation has failed to reach a label or receipt printer. A printer that accepts the
// connection but does not answer when it is opened keeps the long backoff, because it may print each status query.
func (c *Core) allowEarlyRetry(now time.Time, op *Operation, err error) {
	off := errors.Is(err, device.ErrUnreachable) && c.options.site == "" || offBehindAgent(err)
	c.retry.soon = time.Time{}
	if (field.Language(c.drive.URI).Roll() || op.Kind == DetectPrinter) && reasonOf(err) == reasonConnecting && (off || op.Kind != OpenDevice) {
		c.retry.soon = now.Add(attendedRetry)
	}
	c.hurry()
}

// hurry applies the early retry that allowEarlyRetry has allowed, if a job is waiting for the printer.
func (c *Core) hurry() {
	switch r := &c.retry; {
	case c.drive.Oldest() == nil && !c.drive.Wanted:
		r.hurried = 0
	case !r.soon.IsZero() && r.soon.Before(r.until) && r.hurried < maxHurried:
		r.until, r.soon = r.soon, time.Time{}
		r.hurried++
	}
}
