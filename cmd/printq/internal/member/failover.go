package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/tcpserver"
	"printq/internal/wait"
	"printq/node"
	"printq/node/consensus"
)

const (
	// probeTimeout is how long a member may be unable to commit before it closes its failover ports. An election takes up to
	// two seconds and should close none. Raw jobs that arrive within this time after a network failure can be lost.
	probeTimeout = 3 * time.Second
	// probeInterval is the pause between two probes.
	probeInterval = 200 * time.Millisecond
)

// probe returns why this member cannot commit a job now, or nil. Knowing a leader is not enough: the path to it may work in one
// direction only. A read is not enough either, because it needs only heartbeats.
func (m *Member) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if _, err := m.node.Barrier(ctx); err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: no majority of the members has answered for %v", node.ErrNoQuorum, probeTimeout)
	} else if err != nil {
		return err
	}
	if err := m.node.Ready(); errors.Is(err, node.ErrDiskFull) || errors.Is(err, node.ErrOpenFiles) || errors.Is(err, consensus.ErrCannotCommit) {
		return err
	}
	return nil
}

// failoverPorts listen only while the member can commit jobs. Print clients try another address when a connection is refused,
// but stay with a server that answers; and raw clients take an accepted connection for a printed job.
type failoverPorts struct {
	ports  []*failoverPort
	probe  func(context.Context) error
	logger *slog.Logger
	// dismissed is closed and replaced when raw senders should turn to another member. A shortage of disk space is no such
	// cause: their jobs can wait here, and they may miss a reset.
	dismissed chan struct{}
	// muteServers counts the running servers of mute ports.
	muteServers sync.WaitGroup

	mu     sync.Mutex
	closed error // why a port is closed; nil: all are open. Guarded by mu.
	// raised is what alarms returns. Guarded by mu.
	raised []string
}

type failoverPort struct {
	protocol string
	// mute says that the protocol cannot tell a client of a refusal. Other ports stay open if no member would do better.
	mute    bool
	printer func() string // the present name of a mute port's printer
	listen  func() (net.Listener, error)
	// serve returns net.ErrClosed when the listener was closed.
	serve    func(context.Context, net.Listener) error
	listener net.Listener     // nil while the port is closed
	socket   *net.TCPListener // under the listener; may be nil
	draining bool             // the socket takes no more connections
	blocked  bool             // the last attempt to open it failed
	reset    time.Time        // when it last closed with a backlog that could not be drained
}

// outlasts reports whether the port stays open in spite of a hindrance.
func (p *failoverPort) outlasts(cause error) bool {
	if p.printer != nil && node.Spares(cause, p.printer()) {
		return true
	}
	return !p.mute && errors.Is(cause, node.ErrLeaderRefuses)
}

func (f *failoverPorts) add(p *failoverPort) {
	f.ports = append(f.ports, p)
	f.closed = errors.New("this member is starting")
}

// ready returns nil while all ports are open.
func (f *failoverPorts) ready() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed != nil {
		return fmt.Errorf("the ports for IPP, LPD and raw TCP are closed: %w", f.closed)
	}
	return nil
}

// alarms names the ports that cannot be opened, although this member could serve them, and those that may have reset a sender.
func (f *failoverPorts) alarms() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.raised
}

// run opens and closes the ports until ctx ends or a server fails. It calls drained when the mute ports have finished their
// jobs after that, and returns when all connections have ended.
func (f *failoverPorts) run(ctx context.Context, drained func()) error {
	if len(f.ports) == 0 {
		context.AfterFunc(ctx, drained)
		return nil
	}
	group, ctx := errgroup.WithContext(ctx)
	f.dismissed = make(chan struct{})
	wait.NowAndEvery(ctx, probeInterval, func() {
		cause := f.probe(ctx)
		if errors.Is(cause, node.ErrDiskFull) {
			f.drainBacklogs(ctx, cause)
		} else if cause != nil {
			close(f.dismissed)
			f.dismissed = make(chan struct{})
		}
		if ctx.Err() != nil {
			return // the servers shut down gracefully
		}
		var closed error
		var alarms []string
		for _, p := range f.ports {
			if p.draining || cause != nil && !p.outlasts(cause) {
				closed = cause
				f.close(p, cause)
			} else if err := f.open(ctx, group, p); err != nil {
				closed = cmp.Or(closed, err)
				alarms = append(alarms, fmt.Sprintf("cannot listen for %s (%v): if another program has the port, senders reach that one: stop it", p.protocol, err))
			}
			if time.Since(p.reset) < rawAlarmTime {
				alarms = append(alarms, fmt.Sprintf("the port for %s closed at %s: a job that was connecting then was refused, and its sender may not know", p.protocol, p.reset.UTC().Format("15:04:05 UTC")))
			}
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.closed, f.raised = closed, alarms
	})
	f.mu.Lock()
	f.closed = node.ErrStopping
	f.mu.Unlock()
	f.muteServers.Wait()
	drained()
	return group.Wait()
}

// drainBacklogs lets the mute ports that are about to close accept what has connected. Closing resets the connections in the
// backlog, whose senders may have written their jobs and left.
func (f *failoverPorts) drainBacklogs(ctx context.Context, cause error) {
	draining := false
	for _, p := range f.ports {
		switch {
		case !p.mute || p.listener == nil || p.socket == nil || p.outlasts(cause):
		case ignoreHandshakes(p.socket) == nil:
			p.draining, draining = true, true
		default:
			p.reset = time.Now()
		}
	}
	if draining {
		_ = wait.Sleep(ctx, probeInterval)
	}
}

// open opens a port if it is closed, and serves it in group.
func (f *failoverPorts) open(ctx context.Context, group *errgroup.Group, p *failoverPort) error {
	if p.listener != nil {
		return nil
	}
	l, err := p.listen()
	if err != nil && !p.blocked {
		f.logger.Error("cannot listen; trying again", "for", p.protocol, "error", err)
	}
	if p.blocked = err != nil; p.blocked {
		return err
	}
	if p.mute {
		l = tcpserver.LingeringListener{Listener: l, Dismissed: f.dismissed}
	}
	p.listener = l
	f.logger.Info("listening", "for", p.protocol, "on", l.Addr())
	if p.mute {
		f.muteServers.Add(1)
	}
	group.Go(func() error {
		if p.mute {
			defer f.muteServers.Done()
		}
		if err := p.serve(ctx, l); !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil
	})
	return nil
}

func (f *failoverPorts) close(p *failoverPort, cause error) {
	if p.listener != nil {
		f.logger.Warn("not listening until this member can commit jobs again", "for", p.protocol, "on", p.listener.Addr(), "error", cause)
		_ = p.listener.Close()
		p.listener, p.draining = nil, false
	}
}
