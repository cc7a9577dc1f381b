package tcpserver

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/node"
)

type closingListener struct {
	net.Listener
	closed chan struct{}
}

func (closingListener) Addr() net.Addr { return new(net.TCPAddr) }

func (l closingListener) Close() error { close(l.closed); return nil }

func TestFailoverPorts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var taken atomic.Bool
		var cause atomic.Pointer[error]
		var open atomic.Int32
		f := &FailoverPorts{Logger: slog.New(slog.DiscardHandler), Probe: func(context.Context) error { return *cause.Load() }}
		for _, protocol := range []string{"raw", "ipp"} {
			f.Add(&FailoverPort{
				Protocol: protocol, Mute: protocol == "raw",
				Listen: func() (net.Listener, error) {
					if protocol == "raw" && taken.Load() {
						return nil, errors.New("address already in use")
					}
					return closingListener{closed: make(chan struct{})}, nil
				},
				Serve: func(ctx context.Context, l net.Listener) error {
					open.Add(1)
					defer open.Add(-1)
					if mute, ok := l.(lingeringListener); ok {
						l = mute.Listener
					}
					select {
					case <-l.(closingListener).closed:
						return net.ErrClosed
					case <-ctx.Done():
						return nil
					}
				},
			})
		}
		if f.Ready() == nil {
			t.Error("ready before any port is open")
		}
		cause.Store(&node.ErrNoQuorum)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- f.Run(ctx, func() {}) }()
		for i, step := range []struct {
			cause error
			taken bool
			open  int32
			why   string
		}{
			{node.ErrNoQuorum, false, 0, "no quorum"},
			{nil, false, 2, ""},
			{node.ErrNoQuorum, false, 0, "no quorum"},
			{node.ErrLeaderRefuses, false, 1, "no member accepts"},
			{node.ErrDiskFull, false, 0, "disk"},
			{nil, true, 1, "in use"},
			{nil, false, 2, ""},
		} {
			cause.Store(&step.cause)
			taken.Store(step.taken)
			time.Sleep(probeInterval)
			synctest.Wait()
			if err := f.Ready(); open.Load() != step.open || (err == nil) != (step.why == "") || err != nil && !strings.Contains(err.Error(), step.why) {
				t.Errorf("step %d: %d ports are open, and ready says %v", i, open.Load(), err)
			}
			if alarms := f.Alarms(); (len(alarms) > 0) != step.taken || step.taken && !strings.Contains(alarms[0], "cannot listen for raw (address already in use)") {
				t.Errorf("step %d: alarms %q", i, alarms)
			}
		}
		cancel()
		if err := <-ended; err != nil || open.Load() != 0 {
			t.Errorf("at the end: %v, %d ports are open", err, open.Load())
		}
	})
}

func TestUndrainedPortRaisesAnAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &FailoverPorts{Logger: slog.New(slog.DiscardHandler), Probe: func(context.Context) error { return node.ErrDiskFull }}
		// This socket takes no filter, like those of other systems than Linux.
		f.Add(&FailoverPort{Protocol: "raw", Mute: true, listener: closingListener{closed: make(chan struct{})}, Socket: &net.TCPListener{}})
		go f.Run(t.Context(), func() {})
		time.Sleep(time.Second)
		if got := f.Alarms(); len(got) != 1 || !strings.Contains(got[0], "the port for raw closed at") {
			t.Errorf("alarms %q", got)
		}
		time.Sleep(AlarmTime)
		if got := f.Alarms(); len(got) != 0 {
			t.Errorf("an hour later: %q", got)
		}
	})
}
