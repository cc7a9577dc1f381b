package transport_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

// The leadership ends just after a page has begun to get lost. The next leader may send it again.
func TestLostPageIsNotDeliveredLate(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	job := TextJob(1)
	d := NewDevice("socket://printer", func(context.Context) (stream.Conn, error) { return net.Dial("tcp", listener.Addr().String()) }, stream.Options{PJL: stream.Off})
	if _, err := d.Ready(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	printer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer printer.Close()
	dropAll := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
	if err := Control(printer.(*net.TCPConn), func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &dropAll)
	}); err != nil {
		t.Skip("no socket filters:", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	quit := d.Printer.Conn().Quit()
	if _, err := d.Send(ctx, Window(job, 0, 1, func(n int) (device.Piece, error) { cancel(); return Page(n) })); !errors.Is(err, device.ErrUnclear) {
		t.Fatal(err)
	}
	select {
	case <-quit:
	case <-time.After(20 * time.Second):
		t.Error("the system still tries to deliver the page")
	}
}

// The printer has read everything, but its window has grown too little for Linux to announce that.
func TestUnannouncedWindowIsProbed(t *testing.T) {
	t.Parallel()
	job := TextJob(1000)
	d, printer := readySocket(t, "pcl", job)
	defer d.Printer.Abort()
	c, out := d.Printer.Conn(), 0
	send := func(size int) {
		w := Window(job, out, out+1, func(int) (device.Piece, error) { return Piece(strings.Repeat("a", size-1) + "\f"), nil })
		w.Waits = func(reason, detail string) { t.Errorf("the unit waits: %s: %s", reason, detail) }
		WantOut(t, d, w)
		out++
	}
	const step = 8 << 10
	for send(step); c.Fits(c.MaxWindow() - step); send(step) {
		if c.MaxWindow() < 6*step {
			t.Skipf("the window is only %d bytes", c.MaxWindow())
		}
	}
	window, _ := transport.Buffers(c.Raw())
	_, err := io.CopyN(io.Discard, printer, c.Written())
	Must(t, err)
	send(window + 1)
}
