package member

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

	"printq/http/raw"
	"printq/http/tcpserver"
	"printq/node"
)

type closingListener struct {
	fakeListener
	closed chan struct{}
}

func (l closingListener) Close() error { close(l.closed); return nil }

func TestFailoverPorts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var taken atomic.Bool
		var cause atomic.Pointer[error]
		var open atomic.Int32
		f := &failoverPorts{logger: slog.New(slog.DiscardHandler), probe: func(context.Context) error { return *cause.Load() }}
		for _, protocol := range []string{"raw", "ipp"} {
			f.add(&failoverPort{
				protocol: protocol, mute: protocol == "raw",
				listen: func() (net.Listener, error) {
					if protocol == "raw" && taken.Load() {
						return nil, errors.New("address already in use")
					}
					return closingListener{closed: make(chan struct{})}, nil
				},
				serve: func(ctx context.Context, l net.Listener) error {
					open.Add(1)
					defer open.Add(-1)
					if mute, ok := l.(tcpserver.LingeringListener); ok {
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
		if f.ready() == nil {
			t.Error("ready before any port is open")
		}
		cause.Store(&node.ErrNoQuorum)
		ctx, cancel := context.WithCancel(t.Context())
		ended := start(func() error { return f.run(ctx, func() {}) })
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
			if err := f.ready(); open.Load() != step.open || (err == nil) != (step.why == "") || err != nil && !strings.Contains(err.Error(), step.why) {
				t.Errorf("step %d: %d ports are open, and ready says %v", i, open.Load(), err)
			}
			if alarms := f.alarms(); (len(alarms) > 0) != step.taken || step.taken && !strings.Contains(alarms[0], "cannot listen for raw (address already in use)") {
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
		f := &failoverPorts{logger: slog.New(slog.DiscardHandler), probe: func(context.Context) error { return node.ErrDiskFull }}
		// This socket takes no filter, like those of other systems than Linux.
		f.add(&failoverPort{protocol: "raw", mute: true, listener: closingListener{closed: make(chan struct{})}, socket: &net.TCPListener{}})
		start(func() error { return f.run(t.Context(), func() {}) })
		time.Sleep(time.Second)
		if got := f.alarms(); len(got) != 1 || !strings.Contains(got[0], "the port for raw closed at") {
			t.Errorf("alarms %q", got)
		}
		time.Sleep(rawAlarmTime)
		if got := f.alarms(); len(got) != 0 {
			t.Errorf("an hour later: %q", got)
		}
	})
}

func TestRawAlarms(t *testing.T) {
	now := time.Date(2030, 1, 1, 3, 0, 0, 0, time.UTC)
	got := rawAlarms(map[string]raw.Refusals{
		"labels": {Count: 3, Time: now.Add(-time.Minute), Host: "10.1.0.7", Cause: node.ErrNoQuorum},
		"old":    {Count: 1, Time: now.Add(-2 * time.Hour), Host: "10.1.0.7", Cause: node.ErrNoQuorum},
		"well":   {},
	}, now)
	want := "a raw job from 10.1.0.7 for labels was refused at 02:59:00 UTC (3 since the start), and its sender may not know: no quorum"
	if len(got) != 1 || got[0] != want {
		t.Errorf("%q", got)
	}
}
