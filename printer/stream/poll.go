package stream

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"printq/internal/connect/sockerr"
	"printq/printer/device"
	"printq/printer/zpl"
	"printq/queue"
)

var _ device.Poller = (*Device)(nil)

// Poll implements device.Poller for sockets. A printer is asked in its own language if its URI has the option status, or says
// that it speaks ZPL. Any other gets no byte, because it might print it: its SNMP agent is asked, or else whether it accepts
// a connection.
func (d *Device) Poll(ctx context.Context) (*queue.Condition, error) {
	switch {
	case !d.socket:
		return nil, errors.ErrUnsupported
	case d.o.status != "":
		return d.visit(ctx, func(conn net.Conn, c *queue.Condition) error { return d.askState(ctx, conn, c) })
	case d.o.HostStatus, slices.Equal(d.o.Speaks, []string{"zpl"}):
		return d.visit(ctx, d.askHostStatus)
	}
	return d.agent.Poll(ctx, func(ctx context.Context) (*queue.Condition, error) {
		return d.visit(ctx, func(net.Conn, *queue.Condition) error { return nil })
	})
}

func (d *Device) visit(ctx context.Context, ask func(net.Conn, *queue.Condition) error) (*queue.Condition, error) {
	if len(d.lingering) > 0 { // the printer may still be reading a job
		return nil, device.ErrUsed
	}
	limited, cancel := context.WithTimeout(ctx, d.o.Connect)
	defer cancel()
	conn, err := d.dial(limited)
	if sockerr.Reset(err) {
		return nil, d.closesAtOnce(err)
	} else if err != nil {
		return nil, err
	}
	c, tcp := &queue.Condition{Source: device.ByConnect}, conn.(*net.TCPConn)
	device.Visit(ctx, tcp, func() { err = ask(tcp, c) })
	return c, err
}

// askHostStatus adds to c what a label printer answers.
func (d *Device) askHostStatus(conn net.Conn, c *queue.Condition) error {
	answers := zpl.NewReader(conn)
	ask := func(question string, limit time.Duration) (zpl.Status, error) {
		_ = conn.SetDeadline(time.Now().Add(limit)) // if it is closed, the write fails
		if _, err := io.WriteString(conn, question); err != nil {
			return zpl.Status{}, err
		}
		return answers.Next()
	}
	status, err := d.hostStatus(ask, os.ErrDeadlineExceeded)
	status.Waiting = false // a label that waits to be taken is normal
	switch {
	case status.Reason() != "":
		c.Source, c.Reasons, c.Detail = device.ByZPL, []string{status.Reason()}, reported(status)
	case err == nil && !status.ErrorsOnly:
		c.Source = device.ByZPL
	case !d.o.HostStatus: // not every printer that reads ZPL answers
	case err == nil, isTimeout(err):
		c.Source, c.Reasons, c.Detail = device.ByZPL, []string{timedOut}, "the printer does not answer ~HS: "+silenceCauses
	default:
		return d.closesAtOnce(readable(err))
	}
	return nil
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }
