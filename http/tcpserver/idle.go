package tcpserver

import (
	"errors"
	"os"
	"time"
)

// SetIdle sets how long each further read or write may wait.
func (c *Conn) SetIdle(d time.Duration) { c.idle = d }

// Within calls read, whose reads fail once d has passed. It reports whether one did. Unlike other errors, that one does not last.
func (c *Conn) Within(d time.Duration, read func()) (timedOut bool) {
	failedBefore := c.readErr != nil
	c.until = time.Now().Add(d)
	read()
	c.until = time.Time{}
	if failedBefore || !errors.Is(c.readErr, os.ErrDeadlineExceeded) {
		return false
	}
	c.readErr = nil
	return true
}
