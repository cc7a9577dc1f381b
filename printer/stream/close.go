package stream

import (
	"context"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/unsent"
	"printq/queue"
)

// Closing too early loses data. If a printer sends anything to a closed socket, the system resets the connection, and the
// printer may discard what it has acknowledged but not read. Closing a USB port cancels the pending transfer.

const (
	// The caller of close waits for linger, and for lingerUnsent while data is still on its way.
	linger, lingerUnsent = time.Second, 3 * time.Second
	// After that a connection stays open in the background until the printer has been silent for lingerSilent, as long as
	// in the socket backend of CUPS, and for at most lingerLimit.
	lingerSilent, lingerLimit = 90 * time.Second, 15 * time.Minute
	// maxLingering limits such connections for each device. Some printers never close theirs.
	maxLingering = 32
)

// abort resets the connection: data that the printer has not received yet is dropped.
func (c *connection) abort() {
	c.aborted = true
	unsent.Drop(c.conn)
	c.end()
}

// close ends a connection so that the printer keeps what it was sent. Nobody waits for the goroutine that it may leave:
// the next job and a handover must not depend on a printer that never closes.
func (d *Device) close(c *connection) { d.closeAfter(c, nil) }

// closeAfter is like close. If delivered is not nil, it leaves nothing open: it waits for that function, and resets the connection
// if the result is false.
func (d *Device) closeAfter(c *connection, delivered func() bool) {
	d.awaitReset(c)
	broken := c.wasReset() // before the close, which some printers answer at once with a harmless reset
	d.noteIdleReset(c)
	close(c.closing)
	half, ok := c.conn.(interface{ CloseWrite() error })
	c.halfClosed = ok && half.CloseWrite() == nil
	over := c.awaitEnd(linger, nil) || c.unsent() && c.awaitEnd(lingerUnsent-linger, nil)
	if !broken && d.resetShowsLoss(c) {
		broken = true
		d.noteIdleReset(c)
	}
	if delivered != nil || broken && !c.jobSent {
		c.onReset = nil // the reset causes a doubt instead
	}
	if delivered != nil && (broken || !over && !delivered()) {
		c.abort()
		return
	}
	if over || delivered != nil || !c.unconfirmed && !c.unanswered && !c.unsent() {
		d.endClosed(c, false)
		return
	}
	if !c.unsent() {
		c.endTurn()
	}
	select {
	case d.lingering <- struct{}{}:
		d.draining.Store(!ok)
		if d.socket && d.waitsForEOF() && !c.asked && c.holdsUnits() {
			d.earlier = c
		}
		go func() {
			if c.awaitEnd(lingerLimit, d.exiting); c.holdsUnits() && d.socket && !c.asked && !d.o.noWaitEOF && !wait.Closed(d.exiting) && !d.seemsDelivered(c) {
				d.undelivered.Store(c.job.attempt)
			}
			d.endLingered(c)
			d.draining.Store(false)
			<-d.lingering
		}()
	default:
		c.end()
	}
}

// waitsForEOF reports whether a job for a printer without status completes only when the printer closes the connection.
// This is the default on Windows, where a crash would reset a connection that is still open.
func (d *Device) waitsForEOF() bool {
	return d.o.waitEOF && d.socket || d.crashResets && !d.o.noWaitEOF
}

// awaitsClose reports whether a fully sent job must wait for the printer to close the connection.
func (s *sending) awaitsClose() bool {
	return s.jobSent && s.d.waitsForEOF() && (s.exposure.applies || s.d.crashResets)
}

// finishJob closes the job's connection.
func (s *sending) finishJob() {
	if s.awaitsClose() {
		s.d.finishJob(s.ctx, s.awaitDelivery)
	} else {
		s.d.finishJob(s.ctx, nil)
	}
}

// awaitEarlier keeps an attempt from continuing while the printer could still drop units from its previous connection.
// It returns an error until that connection has ended or its units are in doubt. It applies only with waitsForEOF.
func (d *Device) awaitEarlier(ctx context.Context, attempt uint64) error {
	if c := d.earlier; c != nil && c.job.attempt == attempt && !d.Undelivered(attempt) {
		ctx, cancel := context.WithTimeout(ctx, lingerUnsent)
		defer cancel()
		if wait.For(ctx, c.quit) != nil {
			return &device.Trouble{Reason: timedOut, Detail: "the printer has not read all pages yet, and may be out of paper"}
		}
	}
	d.earlier = nil
	return nil
}

// awaitDelivery waits for the printer to close the connection, and reports whether the job counts as delivered.
func (s *sending) awaitDelivery() bool {
	s.reportReason(queue.Delivering, "")
	defer s.reportReason("", "")
	if s.awaitEnd(lingerLimit, s.ctx.Done()); !s.d.seemsDelivered(s.connection) && !s.wasReset() && !s.awaitClose() {
		return false
	}
	s.d.alwaysResets = s.d.alwaysResets && !s.closedInOrder()
	return s.d.seemsDelivered(s.connection)
}

// awaitClose raises an alarm until the printer ends the connection. It returns false if the job is stopped first.
func (s *sending) awaitClose() bool {
	s.reportReason(timedOut, "the printer has not closed the connection, so it may be out of paper, and may not have read the job (if it never closes, add waiteof=false to its URI)")
	defer s.reportReason("", "")
	select {
	case <-s.ended:
		return true
	case <-s.w.Discard:
	case <-s.ctx.Done():
	}
	return false
}

func (s *sending) reportReason(reason, detail string) {
	if s.w.Waits != nil {
		s.w.Waits(reason, detail)
	}
}

// seemsDelivered reports whether the printer has closed the connection in order, or is known to have received everything.
// The latter is not enough if printq waits for the close and the printer has closed other connections: it still has the job.
func (d *Device) seemsDelivered(c *connection) bool {
	if wait.Closed(c.ended) {
		return !c.wasReset()
	}
	closeIsDue := d.waitsForEOF() && d.closes.Load()
	return !closeIsDue && !hidesLastBytes(c.conn) && !c.unsent()
}

// Lingering reports whether a socket is open in the background, and the printer is expected to close it.
func (d *Device) Lingering() bool { return d.socket && !d.o.noWaitEOF && len(d.lingering) > 0 }

// EndLingering closes the sockets that Release has left open in the background, and lets no further socket stay open.
// Call it before the process exits on Windows, which would reset them.
func (d *Device) EndLingering() {
	if !d.socket || wait.Closed(d.exiting) {
		return
	}
	for close(d.exiting); len(d.lingering) > 0; {
		time.Sleep(time.Millisecond)
	}
}

// awaitEnd drops what the printer sends until it has closed its side of a socket, or has taken all data from a device.
// It reports whether that has happened within the limit, or the connection has to be given up.
func (c *connection) awaitEnd(limit time.Duration, exiting <-chan struct{}) bool {
	until := time.Now().Add(limit)
	silentUntil := time.Now().Add(lingerSilent)
	for pause := time.Millisecond; c.halfClosed || c.unsent(); pause = min(2*pause, 250*time.Millisecond) {
		if c.delivery.orphaned && c.losesPackets() {
			unsent.Drop(c.conn)
			return true
		}
		if c.heard.Swap(false) || c.unsent() || c.unanswered {
			silentUntil = time.Now().Add(lingerSilent)
		}
		left := min(time.Until(until), time.Until(silentUntil))
		if left <= 0 {
			return false
		}
		select {
		case <-exiting:
			return true
		case <-c.ended:
			return true
		case <-time.After(min(pause, left)):
		}
	}
	return true
}

// unsent reports whether data is known to be on its way.
func (c *connection) unsent() bool {
	n, _, err := c.unacknowledged()
	return err == nil && n > 0
}

func (c *connection) end() {
	close(c.quit)
	_ = c.conn.Close() // whatever matters was acknowledged before
	c.reading.Wait()
	c.endTurn()
}
