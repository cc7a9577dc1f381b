package stream

import (
	"context"
	"time"

	"printq/internal/wait"
	"printq/printer/internal/unsent"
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
	c.lossUnknown = hidesLastBytes(c.conn)
	unsent.Drop(c.conn)
	c.end()
}

// close ends a connection so that the printer keeps what it was sent. Nobody waits for the goroutine that it may leave:
// the next job and a handover must not depend on a printer that never closes.
func (d *Device) close(c *connection) { d.closeWithin(context.Background(), c, false) }

// closeWithin is like close. If complete is set, it leaves nothing open: it waits as awaitDelivery does.
func (d *Device) closeWithin(ctx context.Context, c *connection, complete bool) {
	close(c.closing)
	half, ok := c.conn.(interface{ CloseWrite() error })
	c.halfClosed = ok && half.CloseWrite() == nil
	over := c.awaitEnd(linger, nil) || c.unsent() && c.awaitEnd(lingerUnsent-linger, nil)
	if complete && !over && !c.awaitDelivery(ctx) {
		c.abort()
		return
	}
	if over || complete || !c.unconfirmed && !c.unanswered && !c.unsent() {
		c.end()
		return
	}
	if !c.unsent() {
		c.endTurn()
	}
	select {
	case d.lingering <- struct{}{}:
		d.draining.Store(!ok)
		go func() {
			c.awaitEnd(lingerLimit, d.exiting)
			c.end()
			d.draining.Store(false)
			<-d.lingering
		}()
	default:
		c.end()
	}
}

// awaitDelivery waits until the printer closes its side or times out, or until ctx ends. It reports whether the job has arrived.
// If the system cannot tell, only the printer's close proves that, so there is no timeout. The agent then reports a stall.
func (c *connection) awaitDelivery(ctx context.Context) bool {
	if c.awaitEnd(lingerLimit, ctx.Done()); !hidesLastBytes(c.conn) {
		return true
	}
	return wait.Closed(c.ended) || wait.For(ctx, c.ended) == nil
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
