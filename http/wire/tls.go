package wire

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"sync/atomic"
)

// A mixedConn is a connection whose client decides whether to use TLS, so that one port serves http, https, ipp and ipps.
// The client's first byte tells: no HTTP request begins like a handshake.
//
// net/http takes it for a connection without TLS. Package http gives the requests their TLS state.
type mixedConn struct {
	*Conn
	listener *Listener
	begun    bool                     // the first bytes have arrived; only Read uses it
	secure   atomic.Pointer[tls.Conn] // nil: the client has not begun a handshake
}

// handshakeByte is the first byte of a TLS handshake (RFC 8446 §5.1).
const handshakeByte = 22

// Read implements net.Conn.
func (c *mixedConn) Read(p []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Read(p)
	}
	n, err := c.Conn.Read(p)
	if c.begun || n == 0 {
		return n, err
	}
	c.begun = true
	switch {
	case p[0] == handshakeByte:
		if err := c.handshake(bytes.Clone(p[:n])); err != nil {
			return 0, err
		}
		return c.Read(p)
	case asksForTLS(p[:n]):
		if _, err := c.Conn.Write([]byte(switching)); err != nil {
			return 0, err
		}
		return n, c.handshake(nil) // the request itself is answered with TLS
	case isProxyHeader(p[:n]):
		c.listener.warnOfProxy(c.RemoteAddr()) // net/http refuses it without a word
	}
	return n, err
}

// switching is the answer to a client that asks for TLS with its first request, as CUPS does for ipp URIs (RFC 2817 §3.3).
const switching = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: TLS/1.2, HTTP/1.1\r\n\r\n"

// asksForTLS reports whether the first bytes of a connection are such a request and nothing else. Whatever followed it
// would count as sent with TLS, although anybody between client and server may have added it.
func asksForTLS(first []byte) bool {
	request, rest, whole := bytes.Cut(first, []byte("\r\n\r\n"))
	return whole && len(rest) == 0 && bytes.HasPrefix(request, []byte("OPTIONS * ")) &&
		bytes.Contains(bytes.ToLower(request), []byte("\r\nupgrade: tls/"))
}

// handshake begins TLS with a client whose first bytes have already been read.
func (c *mixedConn) handshake(first []byte) error {
	secure := tls.Server(&replayConn{c.Conn, first}, c.listener.TLS)
	c.secure.Store(secure)
	if err := secure.Handshake(); err != nil {
		c.listener.Logger.Debug("a TLS handshake failed", "client", c.RemoteAddr(), "error", err)
		return io.EOF // net/http has nobody to answer
	}
	state := secure.ConnectionState()
	c.Conn.tls = &state
	return nil
}

// Write implements net.Conn.
func (c *mixedConn) Write(p []byte) (int, error) { return c.current().Write(p) }

// Close implements net.Conn.
func (c *mixedConn) Close() error {
	c.endFollow(true) // before TLS writes its last record
	return c.current().Close()
}

// CloseWrite closes the sending side, as net/http expects.
func (c *mixedConn) CloseWrite() error { return c.current().CloseWrite() }

// NetConn returns the connection below TLS.
func (c *mixedConn) NetConn() net.Conn { return c.Conn }

func (c *mixedConn) current() interface {
	net.Conn
	CloseWrite() error
} {
	if secure := c.secure.Load(); secure != nil {
		return secure
	}
	return c.Conn
}

// A replayConn begins with bytes that were already read.
type replayConn struct {
	*Conn
	first []byte
}

// Read implements net.Conn.
func (c *replayConn) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}
