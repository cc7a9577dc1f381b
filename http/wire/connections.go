package wire

import (
	"net"
	nethttp "net/http"
	"sync"
	"time"
)

// Connections tracks the open connections of a listener. http.Server.Shutdown waits 5 s for each connection that has
// not sent anything, and browsers open such connections in advance, so shutdown closes them itself.
type Connections struct {
	mu     sync.Mutex        // guards the fields below
	unused map[net.Conn]bool // the open connections; true: nothing has been received yet
	closed *sync.Cond        // a connection was closed
}

func NewConnections() *Connections {
	c := &Connections{unused: make(map[net.Conn]bool)}
	c.closed = sync.NewCond(&c.mu)
	return c
}

// SetState is called by http.Server.ConnState.
func (c *Connections) SetState(accepted net.Conn, state nethttp.ConnState) {
	conn := connOf(accepted)
	conn.setState(state)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case nethttp.StateNew, nethttp.StateActive:
		c.unused[conn.Conn] = state == nethttp.StateNew
	case nethttp.StateClosed, nethttp.StateHijacked:
		delete(c.unused, conn.Conn)
		c.closed.Broadcast()
	}
}

// Wait returns when all connections are closed or the timeout has passed.
func (c *Connections) Wait(timeout time.Duration) {
	expired := false
	timer := time.AfterFunc(timeout, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		expired = true
		c.closed.Broadcast()
	})
	defer timer.Stop()
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.unused) > 0 && !expired {
		c.closed.Wait()
	}
}

func (c *Connections) CloseUnused() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for conn, unused := range c.unused {
		if unused {
			conn.Close()
		}
	}
}
