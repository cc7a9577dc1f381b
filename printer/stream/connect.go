package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"printq/printer/device"
	"printq/printer/pjl"
	"printq/queue"
)

// connect makes a connection. If ask is set, it also makes sure that the printer answers on it: then the printer serves
// this connection and no other.
func (d *Device) connect(ctx context.Context, ask bool) (*connection, error) {
	if d.draining.Load() {
		return nil, fmt.Errorf("%w: %s has not yet taken the end of the last job: check that it has paper and is on line", device.ErrUsed, d.name)
	}
	limited, cancel := context.WithTimeout(ctx, d.o.Connect)
	conn, endTurn, err := d.dialInTurn(limited)
	cancel()
	if d.socket && (err == nil || isReset(err)) { // a port opens whether or not its printer is on
		d.watch.Seen(time.Now())
	}
	if isReset(err) { // the printer accepted the connection, and reset it before dial returned
		return nil, d.closesAtOnce(err)
	} else if err != nil {
		return nil, d.unreachable(err)
	}
	c := d.newConnection(conn)
	c.endTurn = endTurn
	if !ask {
		return c, nil
	}
	if err := d.probe(ctx, c); err != nil {
		c.abort()
		return nil, err
	}
	if c.answers {
		d.answers = true
		d.watch.Seen(time.Now())
	}
	return c, nil
}

// dialInTurn connects when no other name of the printer's address has a connection, so that their pages cannot mix.
func (d *Device) dialInTurn(ctx context.Context) (_ Conn, endTurn func(), _ error) {
	for {
		conn, err := d.dial(ctx)
		socket, ok := conn.(net.Conn)
		if err != nil || !ok || d.policy == nil {
			return conn, func() {}, err
		}
		release, holder, over := d.policy.TakeTurn(socket.RemoteAddr().String(), d.name)
		if release != nil {
			return conn, release, nil
		}
		_ = conn.Close() // or the printer might serve it first
		select {
		case <-over:
		case <-ctx.Done():
			return nil, nil, fmt.Errorf("%w: %s is the same printer as %s, which has a job", device.ErrUsed, d.name, holder)
		}
	}
}

// probe finds out whether the printer answers PJL. No answer is an error only if the printer has answered before, or if
// pjl=on.
func (d *Device) probe(ctx context.Context, c *connection) error {
	required := d.o.PJL == On || d.answers
	if c.writeOnly {
		if required {
			return fmt.Errorf("%w: %s cannot be read from: use pjl=oneway or pjl=off", device.ErrUnreachable, d.name)
		}
		return nil
	}
	err := c.query(ctx, d.o.Probe, nil, nil)
	switch {
	case err == nil:
		c.answers = true
		return nil
	case ctx.Err() != nil:
		return d.unreachable(err)
	case errors.Is(err, errNotPJL) && required:
		return fmt.Errorf("%w: %s sends data that is not PJL: check what listens there (if it is a printer without PJL, use pjl=off)",
			device.ErrUnreachable, d.name)
	case errors.Is(err, errNoAnswer) && required:
		return fmt.Errorf("%w: %s accepts connections but does not answer within %v: it is serving another host, or hangs "+
			"(if it never answers, use pjl=oneway or pjl=off)", device.ErrUsed, d.name, d.o.Probe)
	case errors.Is(err, errNoAnswer), errors.Is(err, io.EOF) && !required && c.stillAccepts(ctx):
		return nil
	}
	return d.closesAtOnce(err)
}

// isReset reports whether the other side has reset the connection.
func isReset(err error) bool {
	const windowsReset = syscall.Errno(10054) // WSAECONNRESET
	return errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.Is(err, windowsReset)
}

func (d *Device) closesAtOnce(err error) error {
	return fmt.Errorf("%w: %s closes connections at once: it is serving another host, or does not allow this one to print (%w)",
		device.ErrUsed, d.name, err)
}

// readCounter reads the printer's page counter and its status.
func (d *Device) readCounter(ctx context.Context, c *connection) (counter uint64, err error) {
	found := false
	d.status = pjl.Status{}
	err = c.query(ctx, d.answerTimeout(), pjl.Begin().Info("STATUS").Info("PAGECOUNT"), func(m pjl.Message) {
		if s, ok := m.Status(); ok {
			d.updateStatus(s)
		}
		if n, ok := m.PageCount(); ok {
			counter, found = n, true
		}
	})
	switch {
	case err != nil:
		return 0, d.unreachable(err)
	case !found:
		return 0, fmt.Errorf("%w: %s no longer reports its page count", device.ErrUnreachable, d.name)
	}
	d.watch.Seen(time.Now())
	return counter, nil
}

const (
	// The counter is final once it has not changed for this long, if the printer reports that it is idle, and if it
	// reports no state.
	settleIdle    = 500 * time.Millisecond
	settleUnknown = 10 * time.Second
	// awaitIdle gives up after idleLimit, so that the caller learns what it waits for. The first time that a printer
	// has stopped it gives up after stoppedLimit.
	idleLimit    = 30 * time.Second
	stoppedLimit = 5 * time.Second
)

// awaitIdle waits until the printer has nothing left to print and returns its counter.
func (d *Device) awaitIdle(ctx context.Context, c *connection) (uint64, error) {
	begun := time.Now()
	var last uint64
	since := begun
	for first := true; ; first = false {
		counter, err := d.readCounter(ctx, c)
		if err != nil {
			return 0, err
		}
		d.counting.withheld = d.counting.withheld || d.status.Reason() == queue.Jammed
		now := time.Now()
		if first || counter != last || d.status.Busy() || d.status.Stopped() {
			last, since = counter, now
		}
		if unchanged := now.Sub(since); unchanged >= settleUnknown || unchanged >= settleIdle && d.status.Idle() {
			d.stopReported = false
			return counter, nil
		}
		if waited := now.Sub(begun); waited > idleLimit || waited > stoppedLimit && d.status.Stopped() && !d.stopReported {
			return 0, d.notIdle()
		}
		if err := sleep(ctx, settleIdle); err != nil {
			return 0, d.unreachable(err)
		}
	}
}

func (d *Device) notIdle() error {
	if d.stopReported = d.status.Stopped(); d.stopReported {
		return &device.Trouble{Reason: d.status.Reason(), Detail: fmt.Sprintf(
			"%s has stopped (%v) with pages left to print, so its counter is not final: attend to the printer", d.name, d.status)}
	}
	return fmt.Errorf("%w: %s is printing (%v): its counter is read when it is idle", device.ErrUsed, d.name, d.status)
}

func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}
