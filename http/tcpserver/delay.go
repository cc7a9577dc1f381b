package tcpserver

import (
	"context"

	"printq/internal/memlimit"
)

const (
	// connBytes estimates the stack and the buffers of a connection that is being handled.
	connBytes = 48 << 10
	// guaranteedConns is how many connections a port handles at once however low memory is.
	guaranteedConns = 128
)

// A delayedConn waits for memory. It has no goroutine and no buffers yet.
type delayedConn struct {
	*Conn
	handle func(context.Context, *Conn)
}

// startOrDelay starts connections in the order of their arrival, as memory allows. Leaving them in the listener's backlog instead
// would lose their jobs without an alarm when the port closes.
func (s *server) startOrDelay(work context.Context, c *Conn) {
	c.memory = memlimit.Reservation{Pool: &s.memory, Bytes: connBytes}
	s.mu.Lock()
	first := len(s.delayed) == 0
	s.mu.Unlock()
	if c.Refused() != nil || first && c.memory.Try() {
		s.start(work, c, s.handle)
		return
	}
	c.delayed = true
	c.guest.Waits(false) // it must not be closed as idle
	d := delayedConn{c, s.handle}
	if s.options.Delayer != nil {
		d.handle = s.options.Delayer.Delay(c)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.delayed = append(s.delayed, d); len(s.delayed) == 1 {
		s.open.Go(func() { s.startDelayed(work, d) })
	}
}

// startDelayed starts delayed connections until none is left. It continues after work has ended, so that their handlers can report
// the lost jobs.
func (s *server) startDelayed(work context.Context, next delayedConn) {
	for more := true; more; {
		_ = next.memory.Wait(context.WithoutCancel(work)) // fails only if its context ends
		s.start(work, next.Conn, next.handle)
		s.mu.Lock()
		s.delayed = s.delayed[1:]
		if more = len(s.delayed) > 0; more {
			next = s.delayed[0]
		} else {
			s.delayed = nil
		}
		s.mu.Unlock()
	}
}
