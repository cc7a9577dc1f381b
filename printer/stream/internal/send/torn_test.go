package send_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

// The last bytes that are written to a stuckConn never arrive.
type stuckConn struct{ stream.Conn }

func (stuckConn) Unacknowledged() (int, error) { return 1 << 10, nil }

// A printer that waits in vain for the rest of a page ejects it, and reports it like any other.
func TestReportedPageMustHaveArrived(t *testing.T) {
	p, job := &FakePrinter{Status: Ready, Blank: true}, TextJob(2)
	WithPrinter(t, p, stream.Options{}, job, func(t *testing.T, d *Device) {
		dial := d.Dialer
		d.Dialer = func(ctx context.Context) (stream.Conn, error) {
			conn, err := dial(ctx)
			return stuckConn{conn}, err
		}
		if _, err := d.Ready(t.Context(), job); err != nil {
			t.Fatal(err)
		}
		conn := p.Conns[len(p.Conns)-1]
		time.AfterFunc(time.Second/2, func() {
			io.WriteString(conn, "@PJL USTATUS PAGE\r\n1\r\n\f")
			conn.Close()
		})
		if sent, err := d.Send(t.Context(), Window(job, 0, 1, Page)); !errors.Is(err, device.ErrUnclear) || sent.Out != 0 {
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
	p, job := new(FakePrinter), TextJob(2)
	WithPrinter(t, p, stream.Options{PJL: stream.Off}, job, func(t *testing.T, d *Device) {
		var conn gentleConn
		d.Dialer = func(ctx context.Context) (stream.Conn, error) {
			c, err := p.Dial(ctx)
			conn.Conn = c.(net.Conn)
			return &conn, err
		}
		ctx, lose := context.WithCancel(t.Context())
		defer lose()
		if _, err := d.Ready(ctx, job); err != nil {
			t.Fatal(err)
		}
		_, err := d.Send(ctx, Window(job, 0, 2, func(n int) (device.Piece, error) {
			lose()
			return Page(n)
		}))
		if !errors.Is(err, device.ErrUnclear) || !conn.closed {
			t.Errorf("closed gently: %v, %v", conn.closed, err)
		}
	})
}
