package interop

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

// p910nd has no option for its TCP port, so each test gives it another address.

func TestP910ndZPL(t *testing.T) {
	ctx, h := newHost(t)
	out := newPort(t, zplText)
	addr := h.p910nd(ctx, "127.0.0.2", out.path)
	printWithFailover(ctx, t, out.printer("socket://"+addr+"?speaks=zpl", func() bool { return served(ctx, t, addr, out.drain) }), labels, 40)
}

func TestP910ndPCL(t *testing.T) {
	ctx, h := newHost(t)
	out := newPort(t, pcl)
	addr := h.p910nd(ctx, "127.0.0.3", out.path)
	printWithFailover(ctx, t, out.printer("socket://"+addr+"?speaks=pcl&pjl=oneway", func() bool { return served(ctx, t, addr, out.drain) }), rendertest.Coded, 5)
}

// With -b, p910nd passes on the PJL responses of a printer, here an emulated one. Unlike a network printer, that one
// does not notice when a connection ends.
func TestP910ndBidirectional(t *testing.T) {
	ctx, h := newHost(t)
	laser, path := attachedPrinter(t)
	laser.AfterPages(3, laser.Offline)
	addr := h.p910nd(ctx, "127.0.0.4", path, "-b")
	printWithFailover(ctx, t, printer{
		uri:     "socket://" + addr + "?speaks=pcl&dpi=75&pjl=on",
		midJob:  func() bool { return len(laser.Pages()) >= 3 },
		advance: laser.Online,
		idle:    func() bool { return true }, // the printer is counted, so printq itself must wait for the pages
		pages: func() (numbers []int) {
			for _, p := range laser.Pages() {
				numbers = append(numbers, pcl.numbers(p.Data)...)
			}
			return numbers
		},
	}, rendertest.Coded, 12)
}

// p910nd starts p910nd for a device, and returns its address.
func (h *host) p910nd(ctx context.Context, ip, device string, args ...string) string {
	h.t.Helper()
	addr := net.JoinHostPort(ip, "9100")
	h.run(ctx, "mkdir", "-p", "/run/lock/p910nd")
	h.serve(ctx, "tcp", addr, "p910nd", append(args, "-d", "-i", ip, "-f", device)...)
	return addr
}

// served waits until p910nd has served all connections so far. It serves them in turn, so it is enough to see it close
// an empty one.
func served(ctx context.Context, t *testing.T, addr string, advance func()) bool {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "p910nd closes an empty connection", func() bool {
		advance()
		conn.SetReadDeadline(time.Now().Add(5 * time.Millisecond))
		_, err := io.Copy(io.Discard, conn)
		return err == nil
	})
	return true
}

// attachedPrinter returns an emulated laser printer, and the path of the terminal that it is attached to.
func attachedPrinter(t *testing.T) (*emulator.JetDirect, string) {
	t.Helper()
	var cable sync.WaitGroup
	t.Cleanup(cable.Wait)
	end, path := newTerminal(t)
	laser := emulator.NewJetDirect(emulator.Options{PageTime: 50 * time.Millisecond})
	t.Cleanup(func() { laser.Close() })
	addr, err := laser.Start()
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	cable.Go(func() { io.Copy(conn, end) })
	cable.Go(func() { io.Copy(end, conn) })
	return laser, path
}
