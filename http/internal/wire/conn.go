// Package wire accepts the connections of an HTTP server. It serves TLS and plain HTTP on one port, finds out whether a client
// has read its responses, and tracks the open connections for shutdown.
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
	"time"

	"printq/http/admission"
	"printq/internal/wait/turn"
)

// A Conn is a client's connection that finds out whether the client has read the responses written to it. There are two
// proofs: another request that arrives after the response, and an orderly close once everything written is
// acknowledged. (A client that closes with unread data sends a reset.) A connection that breaks or times out proves
// nothing.
type Conn struct {
	net.Conn
	// With TLS, received bytes may belong to a request or to the alert that announces the close.
	encrypted bool
	tls       *tls.ConnectionState // nil: the client does not use TLS
	guest     *admission.Guest
	place     *turn.Place // until its first request is known not to be a Print-Job, or is committed
	// Values that the requests of this connection share.
	values sync.Map
	held   heldContinue

	mu sync.Mutex // guards the fields below
	// All responses so far were handed to the kernel, and no further request has begun.
	idle bool
	// The client closed its side in order. This may be noticed before the response is written: data sent after the
	// client's close is never acknowledged.
	eof    bool
	broken bool
	// The server closed the connection while a response was in transit.
	stranded bool
	// With TLS: something was written since the last request began, and something was received after that.
	wrote, received bool
	// Called once the client has read all responses so far.
	onRead []func()
}

// A Listener accepts connections as conns.
type Listener struct {
	net.Listener
	Limiter *admission.Limiter
	TLS     *tls.Config // nil: TLS is not served
	Logger  *slog.Logger
	lines   turn.Lines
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
func (c *Conn) Guest() *admission.Guest {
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
		return context.WithValue(turn.With(ctx, c.place), connKey{}, c)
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
	c.mu.Lock()
	c.idle = state == nethttp.StateIdle
	if c.idle {
		c.guest.Waits(true)
		c.place.Leave()
	}
	callbacks := c.takeIfRead(false)
	c.mu.Unlock()
	call(callbacks)
}

func call(callbacks []func()) {
	for _, f := range callbacks {
		f()
	}
}

// takeIfRead returns and removes the callbacks if the client is known to have read all responses. newRequest says that
// it has just sent another request. The caller holds the mutex.
func (c *Conn) takeIfRead(newRequest bool) (callbacks []func()) {
	if c.idle && !c.broken && (newRequest || c.eof && len(c.onRead) > 0 && Acknowledged(c.Conn)) {
		callbacks, c.onRead = c.onRead, nil
	}
	return callbacks
}

// NextRequest is called when a request has been received. With TLS, only this proves that earlier responses were read.
func (c *Conn) NextRequest() {
	if c == nil || !c.encrypted {
		return
	}
	c.mu.Lock()
	callbacks := c.onRead
	c.onRead, c.idle, c.wrote, c.received = nil, false, false, false
	c.mu.Unlock()
	call(callbacks)
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	c.mu.Lock()
	// What TLS writes between two requests is the reply to the client's closing alert. Wait for the client's close
	// first: data sent after it would never be acknowledged.
	closing := c.received && c.idle && !c.eof && !c.broken && c.onRead != nil
	c.wrote = true
	c.mu.Unlock()
	if closing {
		c.awaitClose()
	}
	return c.write(p)
}

const (
	// closeTimeout is how long the server waits for a client to close its side after the last response.
	closeTimeout = time.Second
	// maxTrailing bounds what a client may still send in that time.
	maxTrailing = 4096
)

// awaitClose reads until the client closes its side, which would otherwise go unnoticed.
func (c *Conn) awaitClose() {
	if c.SetReadDeadline(time.Now().Add(closeTimeout)) == nil {
		_, _ = io.Copy(io.Discard, io.LimitReader(c, maxTrailing))
	}
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	c.continueIfAwaited()
	n, err := c.place.Read(c.Conn, p)
	c.mu.Lock()
	switch {
	case errors.Is(err, io.EOF):
		c.eof = true
	case err != nil && !errors.Is(err, os.ErrDeadlineExceeded):
		c.broken, c.onRead = true, nil
	}
	// The connection may not be idle yet: net/http says so only after it has written the response.
	c.received = c.received || c.encrypted && c.wrote && n > 0
	callbacks := c.takeIfRead(n > 0 && !c.encrypted)
	c.mu.Unlock()
	call(callbacks)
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

// Close implements net.Conn. After the last response of a connection, it gives the client a moment to close its side.
func (c *Conn) Close() error {
	c.place.Leave()
	c.mu.Lock()
	last := !c.idle && !c.broken && c.onRead != nil
	c.idle = c.idle || last
	callbacks := c.takeIfRead(false)
	c.mu.Unlock()
	call(callbacks)
	if last && c.CloseWrite() == nil {
		c.awaitClose()
		stranded, _ := c.InTransit()
		c.mu.Lock()
		c.stranded = stranded
		c.mu.Unlock()
	}
	defer c.guest.Leave()
	return c.Conn.Close()
}

// WhenSeen arranges for f to be called once the client is known to have read all responses, including the one in progress.
func (c *Conn) WhenSeen(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.broken {
		c.onRead = append(c.onRead, f)
	}
}

// InTransit reports whether the client's host is known not to have acknowledged all that was written. If the connection has
// broken, that is not known: some clients and proxies end every connection with a reset.
func (c *Conn) InTransit() (yes, broken bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stranded || !c.broken && unacknowledged(c.Conn) > 1, c.broken // a FIN counts as a byte
}
