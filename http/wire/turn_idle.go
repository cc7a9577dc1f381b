package wire

import (
	"cmp"
	"container/list"
	"io"
	"time"
)

const (
	creditPerByte = time.Second / 4096
	maxDelay      = 30 * time.Second
)

func (s *Lines) grace() time.Duration { return cmp.Or(s.Grace, 500*time.Millisecond) }

// activity decides when a connection is idle. Only time spent waiting for the client counts, so a slow server keeps the order.
type activity struct {
	blocked  time.Time     // when the current read or write began; zero: there is none
	writing  bool          // it is a write
	credit   time.Duration // how long a read may take; received bytes add to it, up to the grace period
	delay    time.Duration // how long other connections have waited for this client
	complete bool          // the client has sent everything
}

func (p *Place) untilIdle() time.Duration {
	if p.writing {
		return p.lines.grace() - time.Since(p.blocked)
	}
	return min(p.credit, maxDelay-p.delay) - time.Since(p.blocked)
}

// Read reads from the connection through r.
func (p *Place) Read(r io.Reader, b []byte) (int, error) {
	p.block(false)
	n, err := r.Read(b)
	p.unblock(n)
	if err == io.EOF {
		p.Complete()
	}
	return n, err
}

// Write writes to the connection through w. A client that does not read becomes idle, too.
func (p *Place) Write(w io.Writer, b []byte) (int, error) {
	p.block(true)
	defer p.unblock(0)
	return w.Write(b)
}

// Rest tells that no data is expected, so the connection is idle without a grace period until the client sends more.
func (p *Place) Rest() { p.update(func() { p.credit = 0 }) }

// Complete tells that the client has sent everything. The connection is never idle after that.
func (p *Place) Complete() { p.update(func() { p.complete = true }) }

func (p *Place) block(writing bool) {
	p.update(func() { p.blocked, p.writing = time.Now(), writing })
}

func (p *Place) unblock(received int) {
	p.update(func() {
		used := min(time.Since(p.blocked), p.credit)
		if p.line.waiting > 0 {
			p.delay += used
		}
		p.credit = min(p.credit-used+time.Duration(received)*creditPerByte, p.lines.grace())
		p.blocked = time.Time{}
	})
}

// unreadBefore reports whether an earlier connection only seems idle, because its read has not returned yet.
func unreadBefore(e *list.Element) bool {
	for e = e.Prev(); e != nil; e = e.Prev() {
		if p := e.Value.(*Place); !p.writing && readable(p.conn) {
			return true
		}
	}
	return false
}
