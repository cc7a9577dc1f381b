package tcpserver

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

	"printq/internal/wait"
	"printq/node"
)

const (
	// probeInterval is the pause between two probes.
	probeInterval = 200 * time.Millisecond
	// AlarmTime is how long a refused job is an alarm.
	AlarmTime = time.Hour
)

// FailoverPorts listen only while the member can commit jobs. Print clients try another address when a connection is refused,
// but stay with a server that answers; and raw clients take an accepted connection for a printed job.
type FailoverPorts struct {
	ports  []*FailoverPort
	Probe  func(context.Context) error
	Logger *slog.Logger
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

// A FailoverPort is one of the [FailoverPorts].
type FailoverPort struct {
	Protocol string
	// Mute says that the protocol cannot tell a client of a refusal. Other ports stay open if no member would do better.
	Mute    bool
	Printer func() string // the present name of a mute port's printer
	Listen  func() (net.Listener, error)
	// Serve returns net.ErrClosed when the listener was closed.
	Serve    func(context.Context, net.Listener) error
	listener net.Listener     // nil while the port is closed
	Socket   *net.TCPListener // under the listener; may be nil
	draining bool             // the socket takes no more connections
	blocked  bool             // the last attempt to open it failed
	reset    time.Time        // when it last closed with a backlog that could not be drained
}

// outlasts reports whether the port stays open in spite of a hindrance.
func (p *FailoverPort) outlasts(cause error) bool {
	if p.Printer != nil && node.Spares(cause, p.Printer()) {
		return true
	}
	return !p.Mute && errors.Is(cause, node.ErrLeaderRefuses)
}

// Add adds a port. It must be called before Run.
func (f *FailoverPorts) Add(p *FailoverPort) {
	f.ports = append(f.ports, p)
	f.closed = errors.New("this member is starting")
}

// Ready returns nil while all ports are open.
func (f *FailoverPorts) Ready() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed != nil {
		return fmt.Errorf("the ports for IPP, LPD and raw TCP are closed: %w", f.closed)
	}
	return nil
}

// Alarms names the ports that cannot be opened, although this member could serve them, and those that may have reset a sender.
func (f *FailoverPorts) Alarms() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.raised
}

// Run opens and closes the ports until ctx ends or a server fails. It calls drained when the mute ports have finished their
// jobs after that, and returns when all connections have ended.
func (f *FailoverPorts) Run(ctx context.Context, drained func()) error {
	if len(f.ports) == 0 {
		context.AfterFunc(ctx, drained)
		return nil
	}
	group, ctx := errgroup.WithContext(ctx)
	f.dismissed = make(chan struct{})
	wait.NowAndEvery(ctx, probeInterval, func() {
		cause := f.Probe(ctx)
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
				alarms = append(alarms, fmt.Sprintf("cannot listen for %s (%v): if another program has the port, senders reach that one: stop it", p.Protocol, err))
			}
			if time.Since(p.reset) < AlarmTime {
				alarms = append(alarms, fmt.Sprintf("the port for %s closed at %s: a job that was connecting then was refused, and its sender may not know", p.Protocol, p.reset.UTC().Format("15:04:05 UTC")))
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
func (f *FailoverPorts) drainBacklogs(ctx context.Context, cause error) {
	draining := false
	for _, p := range f.ports {
		switch {
		case !p.Mute || p.listener == nil || p.Socket == nil || p.outlasts(cause):
		case ignoreHandshakes(p.Socket) == nil:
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
func (f *FailoverPorts) open(ctx context.Context, group *errgroup.Group, p *FailoverPort) error {
	if p.listener != nil {
		return nil
	}
	l, err := p.Listen()
	if err != nil && !p.blocked {
		f.Logger.Error("cannot listen; trying again", "for", p.Protocol, "error", err)
	}
	if p.blocked = err != nil; p.blocked {
		return err
	}
	if p.Mute {
		l = lingeringListener{Listener: l, Dismissed: f.dismissed}
	}
	p.listener = l
	f.Logger.Info("listening", "for", p.Protocol, "on", l.Addr())
	if p.Mute {
		f.muteServers.Add(1)
	}
	group.Go(func() error {
		if p.Mute {
			defer f.muteServers.Done()
		}
		if err := p.Serve(ctx, l); !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil
	})
	return nil
}

func (f *FailoverPorts) close(p *FailoverPort, cause error) {
	if p.listener != nil {
		f.Logger.Warn("not listening until this member can commit jobs again", "for", p.Protocol, "on", p.listener.Addr(), "error", cause)
		_ = p.listener.Close()
		p.listener, p.draining = nil, false
	}
}
