package agent

import (
	"errors"
	"testing"
	"time"

	"printq/printer/device"
)

// sleepWhen makes the head sleep once, as soon as its record meets a condition. No timer fires, as on Linux, or on Windows just after waking.
func (r *manualRig) sleepWhen(condition func(*begun) bool) {
	r.s.mu.Lock()
	defer r.s.mu.Unlock()
	var paused time.Duration
	r.s.sleep.paused = func() time.Duration {
		if paused == 0 && condition(r.s.store.record.Begun) {
			paused = time.Hour
		}
		return paused
	}
}

func (r *manualRig) wantNoUnit() {
	r.t.Helper()
	if _, err := r.window.Next(r.t.Context()); err == nil {
		r.t.Fatal("the printer got a unit from before the sleep")
	}
}

func (r *manualRig) wantMark(want Mark) {
	r.t.Helper()
	if got := r.s.status().Mark; got != want {
		r.t.Errorf("mark %+v, want %+v", got, want)
	}
}

func TestNoUnitBeginsAfterSleep(t *testing.T) {
	now := func(*begun) bool { return true }
	runManual(t, "first unit", func(t *testing.T, r *manualRig) {
		r.offer(r.unit(7, 1, 3))
		r.sleepWhen(now)
		r.wantNoUnit()
		r.endSend(device.Sent{}, errDropped)
		r.wantMark(Mark{Closed: true})
	})
	for name, when := range map[string]func(*begun) bool{"held unit": now, "during a save": func(b *begun) bool { return b.Flight.Sent == 2 }} {
		runManual(t, name, func(t *testing.T, r *manualRig) {
			r.deliver(r.unit(7, 1, 3))
			r.offer(r.unit(7, 2, 3))
			r.sleepWhen(when)
			r.wantNoUnit()
			r.endSend(device.Sent{Whole: 1, Out: 1}, nil)
			r.wantMark(Mark{Attempt: 7, Copy: 1, Page: 1})
		})
	}
	runManual(t, "following job", func(t *testing.T, r *manualRig) {
		r.deliverAhead()
		r.offer(r.unit(8, 1, 1))
		r.endSend(device.Sent{Whole: 1}, nil)
		r.sleepWhen(func(b *begun) bool { return b.Follows })
		r.wantNoUnit()
		r.window.AheadReported(7, device.Outcome{End: device.Completed})
		r.endSend(device.Sent{}, nil)
		r.wantMark(Mark{Attempt: 7, Copy: 1, Page: 1, Closed: true})
	})
	runManual(t, "request in the tunnel", func(t *testing.T, r *manualRig) {
		r.sleepWhen(now)
		if _, err := r.s.begin(r.unit(7, 1, 3), reading{}, nil); !errors.Is(err, errOfferAgain) {
			t.Fatalf("the first offer: %v", err)
		}
		r.deliver(r.unit(7, 1, 3))
	})
}
