package printer

import (
	"context"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// A slowDevice is a stream or a spooler that takes as long over a job as its work does. If that returns false, nothing came out.
type slowDevice struct {
	device.Spooler
	class queue.Class
	work  func(ctx context.Context, waits func(reason, detail string)) bool
}

func (d slowDevice) Open(context.Context, device.Opening) (device.State, error) {
	return device.State{Class: d.class, Mark: device.Mark{Closed: true}, Copies: 9}, nil
}

func (slowDevice) Release() error { return nil }

func (slowDevice) Ready(context.Context, device.Job) (device.Readiness, error) {
	return device.Readiness{}, nil
}

func (d slowDevice) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	if !d.work(ctx, w.Waits) {
		return device.Sent{}, device.ErrUnreachable
	}
	return device.Sent{Whole: w.To, Out: w.To}, nil
}

func (slowDevice) Create(context.Context, device.Job) (string, error) { return "1", nil }

func (d slowDevice) Follow(ctx context.Context, j device.RemoteJob) (device.Outcome, error) {
	if !d.work(ctx, j.Waits) {
		return device.Outcome{End: device.Untouched}, ctx.Err()
	}
	return device.Outcome{End: device.Completed, Known: true}, nil
}

// Print is that of an agent whose unit moves for as long as work returns true.
func (d slowDevice) Print(ctx context.Context, _ device.Unit) error {
	if d.work(ctx, nil) {
		return device.Underway{Err: device.ErrUnreachable}
	}
	return device.ErrUnreachable
}

func (slowDevice) Close(context.Context, device.Closing) (device.Mark, error) {
	return device.Mark{Closed: true}, nil
}

func lasts(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// watchJob prints a job, and returns a character for each minute: ! if it needed a person throughout, . if never, and else ~.
func watchJob(t *testing.T, d slowDevice, minutes, failover int) (seen string) {
	driveWith(t, 1, func(_ *fakeLog, o *Options) {
		o.Open = func(string) (device.Device, error) { return d, nil }
	}, func(l *fakeLog, _ []*fakeDevice) {
		l.submit("p0", "a\f")
		time.Sleep(10 * time.Second)
		for minute := range minutes {
			if minute+1 == failover {
				l.lead()
			}
			alarms := 0
			for range 40 {
				time.Sleep(time.Second)
				l.mu.Lock()
				if l.state.Need(1) == queue.NeedStopped && len(l.state.StoppedPrinters()) == 1 && l.state.Waits(1) != "" {
					alarms++
				}
				l.mu.Unlock()
			}
			seen += string(".~!"[(alarms+38)/39])
			time.Sleep(20 * time.Second)
		}
	})
	return seen
}

func TestWatchdog(t *testing.T) {
	type waits = func(reason, detail string)
	moves := func(ctx context.Context, _ waits) bool {
		for lasts(ctx, time.Minute) {
			device.NoteMotion(ctx)
		}
		return false
	}
	hangs := func(ctx context.Context, _ waits) bool { return lasts(ctx, 5*time.Minute) }
	for _, class := range []queue.Class{queue.Blind, queue.WholeJob} {
		for name, c := range map[string]struct {
			work func(context.Context, waits) bool
			want string
		}{
			"hangs, then ends":  {hangs, "...!!.."},
			"moves":             {moves, "......."},
			"hangs, then moves": {func(ctx context.Context, w waits) bool { return hangs(ctx, w) && moves(ctx, w) }, "...!!!.."},
			"is refilled": {func(ctx context.Context, w waits) bool {
				w("media-empty", "no paper")
				hangs(ctx, w)
				w("", "")
				return lasts(ctx, 2*time.Minute)
			}, "!!!!!..."},
		} {
			if got := watchJob(t, slowDevice{class: class, work: c.work}, len(c.want), 0); got != c.want {
				t.Errorf("%v, %s: %s, want %s", class, name, got, c.want)
			}
		}
		repeats := func(ctx context.Context, _ waits) bool {
			device.NoteMotion(ctx)
			lasts(ctx, 20*time.Second)
			return false
		}
		if got := watchJob(t, slowDevice{class: class, work: repeats}, 12, 0); !strings.HasSuffix(got, "!!!!!") {
			t.Errorf("%v, sent again and again: %s", class, got)
		}
	}
	requests := 0
	expect(t, watchJob(t, slowDevice{class: queue.Fenced, work: func(ctx context.Context, _ waits) bool {
		requests++
		return lasts(ctx, 5*time.Second) && requests < 59
	}}, 7, 0), ".....!!")
	expect(t, watchJob(t, slowDevice{class: queue.WholeJob, work: hangs}, 7, 5), "...!!!!") // a new leader is no progress
}

func (slowDevice) Traits() queue.Traits { return 0 }
