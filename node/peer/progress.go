package peer

import (
	"io"
	"net"
	"sync"
	"time"
)

// A progressConn is a connection whose writes fail when nothing gets through for a while. A slow connection is given
// the time that it needs.
type progressConn struct {
	net.Conn
	timeout time.Duration

	mu   sync.Mutex // guards ends
	ends time.Time  // nothing is written after it; zero: no end
}

// pieceSize is how much a connection must get through within the timeout.
const pieceSize = 64 << 10

func (c *progressConn) Write(p []byte) (written int, err error) {
	for len(p) > 0 && err == nil {
		c.extend()
		var n int
		n, err = c.Conn.Write(p[:min(len(p), pieceSize)])
		written += n
		p = p[n:]
	}
	return written, err
}

func (c *progressConn) extend() {
	c.mu.Lock()
	defer c.mu.Unlock()
	deadline := time.Now().Add(c.timeout)
	if !c.ends.IsZero() && c.ends.Before(deadline) {
		deadline = c.ends
	}
	_ = c.SetWriteDeadline(deadline) // it fails on a closed connection, and so does the write
}

// endWithin lets no write take longer than d from now, the one under way included.
func (c *progressConn) endWithin(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ends = time.Now().Add(d)
	_ = c.SetWriteDeadline(c.ends)
}

// arrivalInterval is the least time between two calls of a handler's Arriving for one connection.
const arrivalInterval = 250 * time.Millisecond

// watched returns a reader that tells the handler when bytes arrive on a bulk connection. On a slow link a frame may take
// minutes, and only this tells it from a link that drops large packets.
func (t *Transport) watched(conn io.Reader, from uint64, p purpose) io.Reader {
	if p == bulk {
		return &arrivalReader{Reader: conn, tell: func() { t.handler.Arriving(from) }}
	}
	return conn
}

type arrivalReader struct {
	io.Reader
	tell func()
	told time.Time
}

func (r *arrivalReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if n > 0 && time.Since(r.told) >= arrivalInterval {
		r.told = time.Now()
		r.tell()
	}
	return n, err
}
