package tcpserver

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"printq/http/wire"
	"printq/internal/memlimit"
)

// ErrStopping ends a read on an idle connection when the server stops.
var ErrStopping = errors.New("member is stopping")

// A Conn is a connection with a deadline for every read and write. It must be used by one goroutine only.
type Conn struct {
	net.Conn
	idle    time.Duration
	until   time.Time // the deadline of all reads during Within; otherwise zero
	guest   *wire.Guest
	place   *wire.Place
	memory  memlimit.Reservation
	delayed bool // it had to wait for memory
	// readErr is the first error of Read, which returns it from then on: a socket reports a reset only once and then an
	// orderly end.
	readErr error

	mu             sync.Mutex
	busy, stopping bool          // guarded by mu
	silence        time.Duration // see stopAfter; guarded by mu
}

func (c *Conn) Read(p []byte) (int, error) {
	if c.readErr != nil {
		return 0, c.readErr
	}
	n, err := c.read(p)
	c.readErr = err
	return n, err
}

func (c *Conn) read(p []byte) (int, error) {
	if err := c.extendRead(); err != nil {
		return 0, err
	}
	c.guest.Waits(true)
	n, err := c.place.Read(c.Conn, p)
	c.guest.Waits(false)
	if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) && c.stopped() {
		err = ErrStopping
	}
	return n, err
}

// Refused returns why this connection must not be served, or nil. The client should be told, if the protocol can.
func (c *Conn) Refused() error {
	if c.guest == nil {
		return nil
	}
	return c.guest.Refused
}

func (c *Conn) Write(p []byte) (int, error) {
	if err := c.SetWriteDeadline(time.Now().Add(c.idle)); err != nil {
		return 0, err
	}
	return c.place.Write(c.Conn, p)
}

// extendRead sets the next read deadline.
func (c *Conn) extendRead() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopping && !c.busy {
		return c.SetReadDeadline(time.Now().Add(c.silence))
	}
	if !c.until.IsZero() {
		return c.SetReadDeadline(c.until)
	}
	return c.SetReadDeadline(time.Now().Add(c.idle))
}

// Busy sets whether a job is in progress, which a stopping server lets finish.
func (c *Conn) Busy(busy bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.busy = busy
}

func (c *Conn) stopped() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stopping && !c.busy
}

// stopAfter makes reads between jobs fail once the client has been silent for a time.
func (c *Conn) stopAfter(silence time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.delayed { // a job may be unread
		silence = lastCall
	}
	c.stopping, c.silence = true, silence
	if !c.busy {
		_ = c.SetReadDeadline(time.Now().Add(silence))
	}
}

// resetOnClose sets whether closing the connection resets it, which also covers the system closing it for a killed
// process (SO_LINGER 0). An orderly end would tell the client that its job is committed.
func (c *Conn) resetOnClose(yes bool) {
	if tcp, ok := c.Conn.(interface{ SetLinger(seconds int) error }); ok {
		seconds := -1
		if yes {
			seconds = 0
		}
		_ = tcp.SetLinger(seconds)
	}
}

// Reset closes the connection so that the client sees an error.
func (c *Conn) Reset() {
	c.resetOnClose(true)
	_ = c.Close()
}

// End closes the connection in good order.
func (c *Conn) End() {
	c.resetOnClose(false)
	_ = c.Close()
}

// Host returns the client's address without the port.
func (c *Conn) Host() string {
	addr, err := netip.ParseAddrPort(c.RemoteAddr().String())
	if err != nil {
		return c.RemoteAddr().String()
	}
	return addr.Addr().Unmap().WithZone("").String()
}

// A ProxiedConn is a connection that has come through a load balancer.
type ProxiedConn interface {
	net.Conn
	Proxied()
}
