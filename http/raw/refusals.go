package raw

import (
	"sync"
	"time"

	"printq/http/tcpserver"
)

// Refusals are the jobs that a server has not committed. Most raw clients ignore the reset and report success, so somebody else
// has to notice.
type Refusals struct {
	// Count is how many there were since New.
	Count uint64
	// The time, the client's address and the cause of the last one.
	Time  time.Time
	Host  string
	Cause error
}

// Refusals returns what the server has refused so far.
func (s *Server) Refusals() Refusals {
	s.refusals.mu.Lock()
	defer s.refusals.mu.Unlock()
	return s.refusals.all
}

type refusals struct {
	mu  sync.Mutex
	all Refusals // guarded by mu
}

// add counts a job of c, and returns the cause.
func (r *refusals) add(c *tcpserver.Conn, cause error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = Refusals{Count: r.all.Count + 1, Time: time.Now(), Host: c.Host(), Cause: cause}
	return cause
}
