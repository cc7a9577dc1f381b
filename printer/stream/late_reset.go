package stream

import "printq/printer/internal/witness"

// Unless it waits for the close (waiteof), a job for a printer without status completes when the printer has received it.
// If the printer then resets the connection, it may have dropped the end of the job, so the reset is reported afterwards.

// watchForLateReset is called before the connection of a job is closed without waiting.
func (s *sending) watchForLateReset() {
	if s.d.socket && !s.d.o.noWaitEOF && s.jobSent && s.holdsUnits() && s.sent.Out == s.w.Job.Total() {
		ctx, job := s.ctx, s.w.Job.ID
		s.onReset = func() { witness.LateReset(ctx, job) }
	}
}

// endClosed ends a connection of which printq has closed its side, and notes how the printer has ended it.
// Some printers end every connection with a reset, so a reset counts only after the printer has once closed in order.
func (d *Device) endClosed(c *connection) {
	if c.closedInOrder() {
		d.closesInOrder.Store(true)
	} else if c.onReset != nil && c.wasReset() && d.closesInOrder.Load() {
		c.onReset()
	}
	c.end()
}
