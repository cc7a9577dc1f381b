package emulator

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"syscall"
	"time"

	"printq/internal/connect"
)

// A gate is a listener that can be closed and opened again at the same address while a server accepts from it.
//
// While it is closed, connections are refused. A listener that was passed to the emulator stays open, and new
// connections are reset.
type gate struct {
	mu sync.Mutex
	// cond is signalled when anything that mu guards changes.
	cond         *sync.Cond
	inner        net.Listener
	own          bool // the gate opened inner itself
	shut, closed bool // for now, and for good
	closings     int  // how often it was closed
	bufferSize   int  // size of the receive buffers; 0: the system's default

	key  *Key                 // nil: no TLS
	port *connect.Reservation // nil if the caller has chosen the address
}

func newGate(ln net.Listener, own bool) *gate {
	g := &gate{inner: ln, own: own}
	g.cond = sync.NewCond(&g.mu)
	return g
}

// listen opens a gate at a free port of loopback. The port stays reserved until Close, so that nothing else
// takes it while the printer is off.
func listen(bufferSize int) (*gate, error) {
	port, err := connect.ReservePorts(1)
	if err != nil {
		return nil, err
	}
	ln, err := listenAt(port.Addrs[0], bufferSize)
	if err != nil {
		port.Release()
		return nil, err
	}
	g := newGate(ln, true)
	g.bufferSize, g.port = bufferSize, port
	return g, nil
}

// listenAt listens at an address. Connections inherit the size of the receive buffer from the listener.
func listenAt(addr string, bufferSize int) (net.Listener, error) {
	var c net.ListenConfig
	if bufferSize > 0 {
		c.Control = func(_, _ string, raw syscall.RawConn) (err error) {
			return errors.Join(raw.Control(func(fd uintptr) { err = receiveBuffer(fd, bufferSize) }), err)
		}
	}
	return c.Listen(context.Background(), "tcp", addr)
}

// Accept waits for a connection. There is none while the gate is closed.
func (g *gate) Accept() (net.Conn, error) {
	conn, _, err := g.accept()
	return conn, err
}

// accept also returns how often the gate had been closed when the connection came, for unclosedSince.
func (g *gate) accept() (conn net.Conn, closings int, err error) {
	for {
		ln, err := g.listener()
		if err != nil {
			return nil, 0, err
		}
		conn, err := ln.Accept()
		switch closings, current := g.current(ln); {
		case err == nil && current:
			return conn, closings, nil
		case err == nil:
			reset(conn)
		case current || !g.own:
			return nil, 0, err
		}
	}
}

func (g *gate) listener() (net.Listener, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.shut && g.own && !g.closed {
		g.cond.Wait()
	}
	if g.closed {
		return nil, net.ErrClosed
	}
	return g.inner, nil
}

// current reports whether connections of ln may be served. Those of a listener that was closed may not, even when the
// gate is open again.
func (g *gate) current(ln net.Listener) (closings int, current bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.closings, !g.shut && g.inner == ln
}

// unclosedSince reports whether the gate has not been closed since accept returned closings.
func (g *gate) unclosedSince(closings int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.closings == closings
}

// close refuses connections until open is called.
func (g *gate) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.shut || g.closed {
		return
	}
	g.shut = true
	g.closings++
	if g.own {
		g.inner.Close()
	}
}

// open accepts connections again. It returns an error where another program has taken the port.
func (g *gate) open() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.shut || g.closed {
		return nil
	}
	if g.own {
		ln, err := listenAt(g.inner.Addr().String(), g.bufferSize)
		// A process that is being started has the old listener for a moment, until it runs its own program.
		for tries := 0; errors.Is(err, syscall.EADDRINUSE) && tries < 1000; tries++ {
			time.Sleep(time.Millisecond)
			ln, err = listenAt(g.inner.Addr().String(), g.bufferSize)
		}
		if err != nil {
			return err
		}
		g.inner = ln
	}
	g.shut = false
	g.cond.Broadcast()
	return nil
}

// Close closes the gate for good.
func (g *gate) Close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = true
	g.cond.Broadcast()
	if g.port != nil {
		defer g.port.Release()
	}
	return g.inner.Close()
}

// Addr returns the address, which never changes.
func (g *gate) Addr() net.Addr {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.inner.Addr()
}

// reset closes a connection. Over TCP, the peer sees a reset.
func reset(conn net.Conn) {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	conn.Close()
}
