package wire

import (
	"container/list"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
)

// This file lets connections that are served concurrently take turns in the order in which they were accepted.
//
// A connection has a [Place] in a line until it leaves. Its turn has come when all earlier connections of that line are idle.
// An idle connection keeps its place, so it is ahead again as soon as it sends something.
//
// A server cannot tell a connection that stays open from one that the client has closed while its data is still in transit.
// So a connection is idle only if the server is waiting for the client, nothing is unread, and one of these is true:
//
//   - The client has been silent for the grace period.
//   - The client sends less than 4 KiB a second.
//   - Later connections have waited for this client for 30 seconds in total.
//
// All methods are safe for concurrent use. A nil Place, and a Place that has left, always has its turn.

// Lines holds one line for each key. The zero value is ready to use.
type Lines struct {
	// Grace is how long a client may be silent before it is idle. 0: 500 ms, which covers the retransmission of a lost packet.
	Grace time.Duration

	mu    sync.Mutex // guards the lines and their places
	lines map[string]*line
}

type line struct {
	key     string
	places  list.List   // of *Place, oldest first
	waiting int         // how many places are in the state waiting
	timer   *time.Timer // fires when the connection that holds up the line may have become idle
}

type state int

const (
	working state = iota
	waiting       // for its turn
	carried       // an earlier connection is handling its job
	served        // an earlier connection has handled its job
)

// A Place is the position of a connection in a line.
type Place struct {
	lines *Lines
	conn  net.Conn
	wake  chan struct{}
	left  atomic.Bool

	line    *line
	element *list.Element
	state   state
	offer   offer
	activity
}

// Join puts a connection at the end of a line. The caller must call Leave.
func (s *Lines) Join(key string, c net.Conn) *Place {
	if s == nil {
		return nil
	}
	p := &Place{lines: s, conn: c, wake: make(chan struct{}, 1), activity: activity{credit: s.grace()}}
	p.update(func() { p.enter(key) })
	return p
}

// Leave takes the connection out of its line. It may be called more than once.
func (p *Place) Leave() {
	p.update(func() {
		p.setState(working)
		p.exit()
		p.left.Store(true)
	})
}

// Branch moves the connection to a separate line for those of its key that choose the same name, such as that of a printer.
// It first waits for its turn, so that they keep their order.
func (p *Place) Branch(ctx context.Context, name string) error {
	err := p.Await(ctx)
	p.update(func() {
		p.exit()
		p.lines.advance(p.line)
		p.enter(p.line.key + "\x00" + name)
	})
	return err
}

// Await waits for the connection's turn, or returns the error of ctx.
func (p *Place) Await(ctx context.Context) error {
	_, err := p.await(ctx, offer{})
	return err
}

// await returns the state working or served. It outlasts ctx while the job is carried, because the outcome is still open.
func (p *Place) await(ctx context.Context, o offer) (now state, err error) {
	p.update(func() {
		p.offer = o
		p.setState(waiting)
	})
	for {
		now = working
		p.update(func() {
			if p.state == waiting && ctx.Err() != nil {
				err = ctx.Err()
				p.setState(working)
			}
			if now = p.state; now == working || now == served {
				p.state, p.offer = working, offer{}
			}
		})
		switch now {
		case waiting:
			select {
			case <-p.wake:
			case <-ctx.Done():
			}
		case carried:
			<-p.wake
		default:
			return now, err
		}
	}
}

// update makes a change under the mutex, and then passes on the turn. It does nothing if p is not in a line.
func (p *Place) update(change func()) {
	if p == nil || p.left.Load() {
		return
	}
	p.lines.mu.Lock()
	defer p.lines.mu.Unlock()
	if !p.left.Load() {
		change()
		p.lines.advance(p.line)
	}
}

func (p *Place) enter(key string) {
	s := p.lines
	if s.lines == nil {
		s.lines = map[string]*line{}
	}
	if s.lines[key] == nil {
		s.lines[key] = &line{key: key}
	}
	p.line = s.lines[key]
	p.element = p.line.places.PushBack(p)
}

func (p *Place) exit() {
	p.line.places.Remove(p.element)
	if p.line.places.Len() == 0 {
		delete(p.lines.lines, p.line.key)
	}
}

func (p *Place) setState(to state) {
	if p.state == waiting {
		p.line.waiting--
	}
	p.state = to
	if to == waiting {
		p.line.waiting++
	}
	if to != carried {
		wait.Signal(p.wake)
	}
}

// advance gives the turn to the first connection that is not idle, if that connection is waiting. The caller holds the mutex.
func (s *Lines) advance(l *line) {
	if l.timer != nil {
		l.timer.Stop()
	}
	for e := l.places.Front(); e != nil && l.waiting > 0; e = e.Next() {
		switch p := e.Value.(*Place); {
		case p.state == waiting:
			if !unreadBefore(e) {
				p.setState(working)
			}
			return
		case p.blocked.IsZero() || p.complete:
			return
		case p.untilIdle() > 0:
			l.timer = time.AfterFunc(p.untilIdle(), func() { p.update(func() {}) })
			return
		}
	}
}
