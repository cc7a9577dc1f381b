package stream

import (
	"context"
	"errors"
	"io"
	"time"

	"printq/internal/connect/sockerr"
	"printq/printer/device"
)

// At a printer that does not report its units, a unit counts as out when it has arrived. The printer may still lose that unit if
// either side resets the connection, or if the power fails. This file notices these events.

// An exposure says whether the end of a connection can destroy units that count as out.
type exposure struct {
	applies       bool // units count as out on arrival, and the cluster can put them in doubt later
	writeReset    bool // a write has received the connection's error, so the reader sees only an EOF
	beganAfterEOF bool // the printer had closed its side before the current unit
	readsAfterEOF bool // it has accepted such a unit, so its EOF does not mean that it has read everything
}

func (d *Device) newExposure(c *connection, j device.Job) exposure {
	onArrival := c.monitor.outOnArrival()
	if (d.crashResets || d.o.waitEOF) && d.socket && !c.asked {
		return exposure{applies: onArrival}
	}
	// If each unit has its own connection, a reset can be the printer's normal way to end it.
	return exposure{applies: onArrival && (d.socket || c.atPort) && j.KeepsTorn && !c.job.single(j)}
}

// holdsUnits reports whether the printer may still have to print such units from this connection.
func (c *connection) holdsUnits() bool { return c.exposure.applies && c.unconfirmed }

// wasReset reports whether the connection has ended with an error. The printer may then have dropped unread data.
func (c *connection) wasReset() bool {
	err := c.readError()
	return c.exposure.writeReset || err != nil && !errors.Is(err, io.EOF)
}

// closedInOrder reports whether the printer has read everything and then closed the socket, as after an idle timeout.
func (c *connection) closedInOrder() bool {
	return c.readError() != nil && !c.wasReset() && !c.exposure.readsAfterEOF
}

// noteIdleReset records whether the printer has reset a connection since its last window.
func (d *Device) noteIdleReset(c *connection) {
	if c.holdsUnits() && c.wasReset() && (d.socket || c.asked) { // some ports cannot be read at all
		d.undelivered.Store(c.job.attempt)
	}
}

// RecordReset makes Undelivered include a reset of the connection that is still open.
func (d *Device) RecordReset() {
	if d.conn != nil {
		d.noteIdleReset(d.conn)
	}
}

// ClosedWhileSettling reports whether the printer has closed the socket since the last unit began, on a system that waits for settleTime
// after each unit. A printer's idle timeout can be shorter than that wait, so the next unit needs a new connection.
func (d *Device) ClosedWhileSettling() bool {
	return d.crashResets && d.HungUp() && !d.conn.exposure.beganAfterEOF
}

// awaitReset delays the close, so that a reset with another cause is not mistaken for the printer's response to it.
func (d *Device) awaitReset(c *connection) {
	delay := settleTime / 4 // a printer that is serving another host resets a new connection at once
	switch {
	case !d.socket || !d.waitsForEOF() || c.asked || c.answers():
		return
	case c.unconfirmed && !d.alwaysResets:
		return
	case c.unconfirmed:
		delay = settleTime - time.Since(c.lastWrite)
	}
	select {
	case <-c.ended:
	case <-time.After(delay):
	}
}

// resetShowsLoss is called after printq has closed its side and waited for the printer. It updates alwaysResets, and reports
// whether the printer has unexpectedly reset a connection with unconfirmed units.
func (d *Device) resetShowsLoss(c *connection) bool {
	switch {
	case !d.socket || !d.waitsForEOF() || c.asked || c.readError() == nil:
	case !c.wasReset():
		d.alwaysResets = false
	case !c.unconfirmed:
		d.alwaysResets = true
	default:
		return !d.alwaysResets || !d.isStillOn()
	}
	return false
}

// isStillOn reports whether the printer accepts a new connection right after a reset. A printer that is restarting does not.
func (d *Device) isStillOn() bool {
	ctx, cancel := context.WithTimeout(context.Background(), restartTime)
	defer cancel()
	time.Sleep(restartTime / 20) // a printer may reset its connections just before it stops accepting new ones
	conn, err := d.dial(ctx)
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	return err == nil || sockerr.Reset(err)
}

// Undelivered reports whether the connection that carried an attempt's units has ended, and the printer may not have read them.
func (d *Device) Undelivered(attempt uint64) bool {
	return attempt != 0 && d.undelivered.Load() == attempt
}

// exposesSent reports whether a reset could destroy units that this attempt has already counted as printed.
func (s *sending) exposesSent() bool { return s.exposure.applies && s.sent.Out > s.w.Job.Start }

// mayHaveDropped is called after a window has ended. failed means that the printer or the connection has ended it.
func (s *sending) mayHaveDropped(failed bool) bool {
	switch {
	case !s.exposesSent():
		return false
	case !s.aborted: // some printers answer the end of a job with a reset
		return s.begun < s.w.Job.Total() && s.d.Undelivered(s.w.Job.Attempt)
	case !s.d.socket: // closing a port takes nothing from the printer
		return failed
	}
	return s.unseen || !s.closedInOrder()
}
