package wire

import (
	"bufio"
	"net"
	"net/netip"
	"syscall"

	"github.com/pires/go-proxyproto"
)

// headerBuffer is the size of the longest header, in bytes. Version 2 may carry details of TLS beside the addresses.
const headerBuffer = 4096

// A socket is what servers use of a net.TCPConn. Its WriteTo would skip what was read with the header.
type socket interface {
	net.Conn
	syscall.Conn
	CloseWrite() error
	SetKeepAlive(on bool) error
	SetLinger(seconds int) error
}

// A conn is a proxy's connection with the addresses of its client's.
type conn struct {
	socket
	first         []byte // what was read with the header
	local, remote net.Addr
}

// newConn returns the connection that follows a header. One that names no TCP client, such as a health check, is the proxy's own.
func newConn(s socket, header *proxyproto.Header, r *bufio.Reader) *conn {
	c := &conn{socket: s, first: make([]byte, r.Buffered()), local: s.LocalAddr(), remote: s.RemoteAddr()}
	_, _ = r.Read(c.first) // from the buffer
	if from, to, ok := header.TCPAddrs(); ok && header.Command.IsProxy() {
		c.local = to
		if !addrOf(from).IsLoopback() { // else the client runs on the proxy's host
			c.remote = from
		}
	}
	if addrOf(c.remote).IsLoopback() {
		c.remote = &net.TCPAddr{IP: net.IPv4zero, Port: c.remote.(*net.TCPAddr).Port}
	}
	return c
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if len(c.first) == 0 {
		return c.socket.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

// Proxied marks the connection as a proxy's, for tcpserver.ProxiedConn.
func (*conn) Proxied() {}

// LocalAddr returns the address that the client connected to.
func (c *conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr returns the client's address.
func (c *conn) RemoteAddr() net.Addr { return c.remote }

func addrOf(tcp net.Addr) netip.Addr {
	return tcp.(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
}
