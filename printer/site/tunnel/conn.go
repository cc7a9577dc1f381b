package tunnel

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
	"sync/atomic"

	"github.com/coder/websocket"
)

// A conn is TLS inside a WebSocket. It hides its type, so that net/http does not negotiate a protocol.
type conn struct {
	net.Conn
	socket  *websocket.Conn
	once    sync.Once
	closed  chan struct{}
	written atomic.Int64 // bytes
}

func (c *conn) Write(p []byte) (int, error) {
	c.written.Add(int64(len(p)))
	return c.Conn.Write(p)
}

// secure begins TLS on a WebSocket, with tls.Client or tls.Server. After an error the socket is closed.
func secure(ctx context.Context, socket *websocket.Conn, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config) (*conn, tls.ConnectionState, error) {
	inner := side(websocket.NetConn(context.Background(), socket, websocket.MessageBinary), config)
	socket.SetReadLimit(2 * maxMessage) // each message is a TLS record, or the records of one step of the handshake
	c := &conn{Conn: inner, socket: socket, closed: make(chan struct{})}
	if err := c.during(ctx, inner.Handshake); err != nil {
		_ = c.Close()
		return nil, tls.ConnectionState{}, err
	}
	return c, inner.ConnectionState(), nil
}

// during calls talk, and closes the connection if ctx ends meanwhile.
func (c *conn) during(ctx context.Context, talk func() error) error {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	err := talk()
	if !stop() {
		return ctx.Err()
	}
	return err
}

// Close does not wait for the other end, which may be gone.
func (c *conn) Close() error {
	c.once.Do(func() {
		close(c.closed)
		_ = c.socket.CloseNow() // it is closed in any case
	})
	return nil
}
