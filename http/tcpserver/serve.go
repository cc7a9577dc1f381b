package tcpserver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"printq/http/wire"
	"printq/internal/memlimit"
	"printq/internal/wait"
)

// Options of [Serve]. All fields but Persist and Delayer are required.
type Options struct {
	// Name of the protocol, for errors and logs.
	Name string
	// Limiter limits the connections, together with those of the other servers that it was given to.
	Limiter *wire.Limiter
	// Idle is how long a read or write may make no progress.
	Idle time.Duration
	// Drain is how long busy connections may go on after Serve's context has ended. Then they are reset.
	Drain time.Duration
	// Persist keeps trying to commit the jobs under way after the caller has closed the listener. It is for protocols that
	// cannot tell a client to send a job again.
	Persist bool
	Logger  *slog.Logger
	// Delayer is told of each connection that has to wait for memory, and returns the handler for that connection.
	Delayer interface {
		Delay(*Conn) (handle func(context.Context, *Conn))
	}
}

// Serve calls handle for each connection until ctx ends, and closes l. The context of handle lives up to Options.Drain
// longer than ctx. A connection that handle does not close with Conn.End is reset.
//
// The caller may close l to send clients to another member. Idle connections then end, and so does the context of handle
// unless Options.Persist is set. Serve returns net.ErrClosed. With Options.Persist, a [lingeringListener]
// decides when its idle connections end.
func Serve(ctx context.Context, l net.Listener, o Options, handle func(context.Context, *Conn)) error {
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	s := &server{options: o, handle: handle, conns: map[*Conn]bool{}, memory: memlimit.Pool{Guaranteed: guaranteedConns}}
	stop := context.AfterFunc(ctx, func() { l.Close() })
	err := s.accept(ctx, work, l)
	if stop() {
		l.Close() // accept failed by itself
	}
	if err != nil && !o.Persist {
		cancel()
	}
	ended := make(chan struct{})
	go func() {
		s.open.Wait()
		close(ended)
	}()
	if err != nil && o.Persist {
		if l, ok := l.(lingeringListener); ok {
			select {
			case <-l.Dismissed:
			case <-ended:
			case <-ctx.Done():
			}
		}
		s.each(func(c *Conn) { c.stopAfter(lastCall) })
	} else {
		s.each(func(c *Conn) { c.stopAfter(0) })
	}
	s.drain(ctx, cancel, ended)
	return err
}

// A lingeringListener is a listener whose idle connections outlast it until the channel Dismissed is closed.
type lingeringListener struct {
	net.Listener
	Dismissed <-chan struct{}
}

// lastCall is how long a connection must be silent to count as idle, with Options.Persist. A job may be on its way, or unread.
const lastCall = 250 * time.Millisecond

type server struct {
	options Options
	handle  func(context.Context, *Conn)
	open    sync.WaitGroup
	memory  memlimit.Pool

	mu      sync.Mutex
	conns   map[*Conn]bool // guarded by mu
	delayed []delayedConn  // oldest first; guarded by mu
}

// acceptPause is how long accept waits after an error, such as too many open files.
const acceptPause = 100 * time.Millisecond

func (s *server) accept(ctx, work context.Context, l net.Listener) error {
	for {
		inner, err := l.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				(&Conn{Conn: inner}).Reset()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("serve %s on %s: %w", s.options.Name, l.Addr(), err)
		case err != nil:
			s.options.Logger.Warn("cannot accept a connection", "server", s.options.Name, "error", err)
			_ = wait.Sleep(ctx, acceptPause)
		default:
			s.add(work, &Conn{Conn: inner, idle: s.options.Idle, guest: s.options.Limiter.Admit(inner)})
		}
	}
}

// add registers a connection that was just accepted.
func (s *server) add(work context.Context, c *Conn) {
	c.resetOnClose(true)
	if c.guest == nil {
		_ = c.Close()
		return
	}
	s.mu.Lock()
	s.conns[c] = true
	s.mu.Unlock()
	c.place = wire.LinesOf(work).Join(c.Host(), c.Conn) // here, because goroutines start in any order
	s.startOrDelay(work, c)
}

// start handles a connection in a goroutine, for which drain waits.
func (s *server) start(work context.Context, c *Conn, handle func(context.Context, *Conn)) {
	s.open.Go(func() {
		defer func() {
			c.memory.Release()
			c.place.Leave()
			_ = c.Close()
			c.guest.Leave()
			s.mu.Lock()
			delete(s.conns, c)
			s.mu.Unlock()
		}()
		handle(wire.WithPlace(work, c.place), c)
	})
}

// drain waits until all connections have ended. It resets those that remain Options.Drain after ctx has ended.
func (s *server) drain(ctx context.Context, cancel context.CancelFunc, ended <-chan struct{}) {
	select {
	case <-ended:
		return
	case <-ctx.Done():
	}
	timer := time.AfterFunc(s.options.Drain, func() {
		cancel()
		s.each((*Conn).Reset)
	})
	defer timer.Stop()
	<-ended
}

func (s *server) each(do func(*Conn)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.conns {
		do(c)
	}
}
