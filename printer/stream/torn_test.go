package stream

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"printq/printer/device"
)

// The last bytes that are written to a stuckConn never arrive.
type stuckConn struct{ Conn }

func (stuckConn) Unacknowledged() (int, error) { return 1 << 10, nil }

// A printer that waits in vain for the rest of a page ejects it, and reports it like any other.
func TestReportedPageMustHaveArrived(t *testing.T) {
	p, job := &fakePrinter{status: ready, blank: true}, textJob(2)
	withPrinter(t, p, Options{}, job, func(t *testing.T, d *Device) {
		dial := d.dial
		d.dial = func(ctx context.Context) (Conn, error) {
			conn, err := dial(ctx)
			return stuckConn{conn}, err
		}
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		conn := p.conns[len(p.conns)-1]
		time.AfterFunc(time.Second/2, func() {
			io.WriteString(conn, "@PJL USTATUS PAGE\r\n1\r\n\f")
			conn.Close()
		})
		if sent, err := d.Send(t.Context(), window(job, 0, 1, page)); !errors.Is(err, device.ErrUnclear) || sent.Out != 0 {
			t.Errorf("%+v, %v", sent, err)
		}
	})
}

// A gentleConn notes that it was closed without a reset.
type gentleConn struct {
	net.Conn
	closed bool
}

func (c *gentleConn) CloseWrite() error {
	c.closed = true
	return c.Close()
}

func TestLostLeadershipDuringAWriteTearsNothing(t *testing.T) {
	p, job := new(fakePrinter), textJob(2)
	withPrinter(t, p, Options{PJL: Off}, job, func(t *testing.T, d *Device) {
		var conn gentleConn
		d.dial = func(ctx context.Context) (Conn, error) {
			c, err := p.dial(ctx)
			conn.Conn = c.(net.Conn)
			return &conn, err
		}
		ctx, lose := context.WithCancel(t.Context())
		defer lose()
		if _, err := d.Ready(ctx, job); err != nil {
			t.Fatal(err)
		}
		_, err := d.Send(ctx, window(job, 0, 2, func(n int) (device.Piece, error) {
			lose()
			return page(n)
		}))
		if !errors.Is(err, device.ErrUnclear) || !conn.closed {
			t.Errorf("closed gently: %v, %v", conn.closed, err)
		}
	})
}
