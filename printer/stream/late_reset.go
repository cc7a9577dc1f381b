package stream

import (
	"time"

	"printq/printer/internal/witness"
)

// Unless it waits for the close (waiteof), a job for a printer without status completes when the printer has received it.
// A failover does not wait for the close either: the job continues on a new connection. In both cases, the printer can still reset
// the old connection and drop pages. This file reports such a reset.

// resetWatchTime limits the wait for the end of a job's connection, if the printer is known to close connections.
const resetWatchTime = 24 * time.Hour

// watchForLateReset arranges for a later reset of the connection to be reported. It is called after each window, because any window
// may be the connection's last. It does nothing on Windows, where printq waits for the close and a reset causes a doubt.
func (s *sending) watchForLateReset() {
	if s.d.socket && !s.d.o.noWaitEOF && !s.d.crashResets && !s.asked && s.holdsUnits() {
		ctx, job := s.ctx, s.w.Job.ID
		s.onReset = func() { witness.LateReset(ctx, job) }
	}
}

// endClosed ends a connection of which printq has closed its side, and notes how the printer has ended it. late means that the
// printer has kept it open for a while. Some printers answer every close with a reset at once, also if there was no job.
func (d *Device) endClosed(c *connection, late bool) {
	switch {
	case c.closedInOrder():
		d.resetsAtClose.Store(false)
		d.closes.Store(true)
	case !c.wasReset():
	case c.onReset != nil && (late || !d.resetsAtClose.Load() || !d.isStillOn()):
		c.onReset()
	case !c.unconfirmed && !late:
		d.resetsAtClose.Store(true)
	}
	c.end()
}

// endLingered is like endClosed, for a connection that has stayed open in the background. If a printer that normally closes its
// connections has not closed this one, it still has the job, for example because it is out of paper. The watch then continues,
// but no longer counts as lingering, which would suspend polling.
func (d *Device) endLingered(c *connection) {
	if c.onReset == nil || c.readError() != nil || !d.closes.Load() {
		d.endClosed(c, true)
		return
	}
	select {
	case d.watching <- struct{}{}:
		c.endTurn()
		go func() {
			select {
			case <-c.ended:
			case <-d.exiting:
			case <-time.After(resetWatchTime):
			}
			d.endClosed(c, true)
			<-d.watching
		}()
	default:
		c.end()
	}
}
