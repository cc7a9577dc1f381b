// Package wire accepts the connections of an HTTP server. It serves TLS and plain HTTP on one port, finds out whether a client
// has received its answer, and tracks the open connections for shutdown.
package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	nethttp "net/http"
	"os"
	"sync"
	"sync/atomic"
)

// A Conn is a client's connection.
type Conn struct {
	net.Conn
	tls   *tls.ConnectionState // nil: the client does not use TLS
	guest *Guest
	place *Place // until its first request is known not to be a Print-Job, or is committed
	// Values that the requests of this connection share.
	values   sync.Map
	held     heldContinue
	broken   atomic.Bool                        // a read has failed
	followed atomic.Pointer[func(closing bool)] // see Follow
}

// A Listener accepts connections as conns.
type Listener struct {
	net.Listener
	Limiter *Limiter
	TLS     *tls.Config // nil: TLS is not served
	Logger  *slog.Logger
	lines   Lines
	warned  atomic.Int64 // when last of a PROXY header, in Unix nanoseconds
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		guest := l.Limiter.Admit(c)
		if guest == nil {
			_ = c.Close()
			continue
		}
		host, _, _ := net.SplitHostPort(c.RemoteAddr().String())
		plain := &Conn{Conn: c, guest: guest, place: l.lines.Join(host, c)}
		if l.TLS == nil {
			return plain, nil
		}
		return &mixedConn{Conn: plain, listener: l}, nil
	}
}

// Guest returns the connection as its listener's limiter knows it. c may be nil.
func (c *Conn) Guest() *Guest {
	if c == nil {
		return nil
	}
	return c.guest
}

// TLS returns the state of the connection, or nil if the client does not use TLS.
func (c *Conn) TLS() *tls.ConnectionState { return c.tls }

// Values returns the values that the requests of this connection share.
func (c *Conn) Values() *sync.Map { return &c.values }

type connKey struct{}

// From returns the connection of a request's context, or nil if it did not come from a Listener.
func From(ctx context.Context) *Conn {
	c, _ := ctx.Value(connKey{}).(*Conn)
	return c
}

// WithConn makes the connection available in the contexts of its requests.
func WithConn(ctx context.Context, c net.Conn) context.Context {
	if c := connOf(c); c != nil {
		return context.WithValue(WithPlace(ctx, c.place), connKey{}, c)
	}
	return ctx
}

// connOf returns the conn that c is or, with TLS, wraps. It returns nil if there is none.
func connOf(c net.Conn) *Conn {
	if wrapper, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = wrapper.NetConn()
	}
	found, _ := c.(*Conn)
	return found
}

// setState is called by http.Server.ConnState. A connection becomes idle once its response is written.
func (c *Conn) setState(state nethttp.ConnState) {
	if state == nethttp.StateActive {
		c.endFollow(false)
	}
	if state == nethttp.StateIdle {
		c.guest.Waits(true)
		c.place.Leave()
	}
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	c.continueIfAwaited()
	n, err := c.place.Read(c.Conn, p)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, os.ErrDeadlineExceeded) {
		c.broken.Store(true)
	}
	return n, err
}

// CloseWrite closes the sending side. net/http calls it before it closes a connection whose request it did not read
// completely.
func (c *Conn) CloseWrite() error {
	if tcp, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return tcp.CloseWrite()
	}
	return nil
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	c.endFollow(true)
	c.place.Leave()
	defer c.guest.Leave()
	return c.Conn.Close()
}

// Hangup returns the state of the connection. Outside Linux, it reports only a reset that a read has met.
func (c *Conn) Hangup() Hangup {
	h := HangupOf(c.Conn)
	h.Reset = h.Reset || c.broken.Load()
	return h
}

// A Client is what a server knows about the sender of a request. The zero value knows nothing.
type Client struct {
	// Hangup reports the state of the connection.
	Hangup func() Hangup
	// Values are shared by the requests of one connection.
	Values *sync.Map
	// Refused is why the request must be refused.
	Refused error
}
