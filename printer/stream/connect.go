package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"printq/internal/connect/sockerr"
	"printq/internal/wait"
	"printq/printer/device"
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
	if d.socket && (err == nil || sockerr.Reset(err)) { // a port opens whether or not its printer is on
		d.watch.Seen(time.Now())
	}
	if sockerr.Reset(err) { // the printer accepted the connection, and reset it before dial returned
		return nil, d.closesAtOnce(err)
	} else if err != nil {
		return nil, d.unreachable(err)
	}
	c := d.newConnection(conn)
	c.endTurn = endTurn
	if c.asked && c.writeOnly {
		c.abort()
		return nil, d.unreachable(errors.New("it cannot be read from: remove status=" + d.o.dialect().Name))
	}
	if !ask || c.asked {
		return c, nil
	}
	if err := d.probe(ctx, c); err != nil {
		c.abort()
		return nil, err
	}
	if c.answers() {
		d.pjl.answers = true
		d.watch.Seen(time.Now())
	}
	return c, nil
}

// probe finds out whether the printer answers PJL. No answer is an error only if the printer has answered before, or if
// pjl=on.
func (d *Device) probe(ctx context.Context, c *connection) error {
	required := d.o.PJL == On || d.pjl.answers
	if c.writeOnly {
		if required {
			return fmt.Errorf("%w: %s cannot be read from: use pjl=oneway or pjl=off", device.ErrUnreachable, d.name)
		}
		return nil
	}
	c.probed.Store(true)
	err := c.query(ctx, d.o.Probe, nil, nil)
	switch {
	case err == nil:
		c.monitorLaser(d.pjl.counts)
		return nil
	case ctx.Err() != nil:
		return d.unreachable(err)
	case errors.Is(err, errNotPJL) && required:
		return fmt.Errorf("%w: %s sends data that is not PJL: check what listens there (if it is a printer without PJL, use pjl=off)",
			device.ErrUnreachable, d.name)
	case errors.Is(err, errNoAnswer) && required:
		return silenceError{fmt.Errorf("%w: %s accepts connections but does not answer within %v: it is serving another host, or hangs "+
			"(if it never answers, use pjl=oneway or pjl=off)", device.ErrUsed, d.name, d.o.Probe)}
	case errors.Is(err, errNoAnswer), errors.Is(err, io.EOF) && !required && c.stillAccepts(ctx):
		c.unanswered = d.o.PJL == Auto && !errors.Is(err, errNotPJL)
		return nil
	}
	return d.closesAtOnce(err)
}

// answersLate waits a little longer for the answer to the only probe of pjl=auto, on a connection that is closing. A printer that
// has not closed its side may be asleep, or serve another host. If it answers even later, Ready notices.
func (d *Device) answersLate(ctx context.Context, c *connection) bool {
	if !c.unanswered {
		return false
	}
	for until := time.Now().Add(min(4*d.o.Probe, wakeTime-d.o.Probe)); time.Now().Before(until); {
		if d.pjl.echoed.Load() || wait.Closed(c.ended) || wait.Sleep(ctx, writeSlice) != nil {
			break
		}
	}
	return d.pjl.echoed.Load()
}

// broken explains the error of a query, if there is one.
func (d *Device) broken(err error) error {
	if errors.Is(err, io.EOF) || sockerr.Reset(err) {
		return d.closesAtOnce(readable(err))
	}
	return d.unreachable(err)
}

func (d *Device) closesAtOnce(err error) error {
	return fmt.Errorf("%w: %s closes connections at once: it is serving another host, or does not allow this one to print (%w)",
		device.ErrUsed, d.name, err)
}
