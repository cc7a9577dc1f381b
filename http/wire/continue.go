package wire

import (
	"sync"
	"time"
)

// A client that closes without reading "100 Continue" resets the connection, and its host discards the data that it has not sent yet.
// So the message is held until the client seems to wait for it, or else goes out with the final response.

// continueDelay is how long a client must be silent to get a held message.
const continueDelay = 2 * time.Millisecond

type heldContinue struct {
	mu       sync.Mutex // guards the fields below, and keeps writes in order
	next     bool       // the next write is the message
	message  []byte     // already encrypted if the client uses TLS, so it cannot be left out
	unwanted bool
}

// HoldContinue holds the next write, which must be "100 Continue". The caller must read the request's body before it responds.
func (c *Conn) HoldContinue() {
	c.held.mu.Lock()
	defer c.held.mu.Unlock()
	c.held.next, c.held.unwanted = true, false
}

// SkipContinue says that the client does not wait for "100 Continue". c may be nil.
func (c *Conn) SkipContinue() {
	if c != nil {
		c.held.mu.Lock()
		defer c.held.mu.Unlock()
		c.held.next, c.held.unwanted = false, true
	}
}

// continueIfAwaited is called before each read.
func (c *Conn) continueIfAwaited() {
	h := &c.held
	if h.wanted() && !readableWithin(c.Conn, continueDelay) && h.wanted() {
		_, _ = c.Write(nil) // the read reports a broken connection
	}
}

func (h *heldContinue) wanted() bool {
	if !h.mu.TryLock() { // a write is sending the message, or it is being skipped
		return false
	}
	defer h.mu.Unlock()
	return h.message != nil && !h.unwanted
}

// Write implements net.Conn. It holds p, or sends it behind the held message.
func (c *Conn) Write(p []byte) (int, error) {
	h := &c.held
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.next:
		h.next, h.message = false, append(h.message, p...)
		return len(p), nil
	case h.message == nil:
		return c.Conn.Write(p)
	}
	n, err := c.Conn.Write(append(h.message, p...))
	n, h.message = max(0, n-len(h.message)), nil
	return n, err
}
