package printer

import (
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// A printer may serve a dead leader's connection for minutes. The new leader has to see it often enough to know that it stayed on.
func TestBusyPrinterIsWatched(t *testing.T) {
	const probe = 3 * time.Second
	c, now := NewCore(1, 7), time.Unix(1000, 0)
	since := now.Add(-2 * time.Second)
	c.Lead(3, queue.Drive{
		Device: 1, URI: "socket://a", Class: queue.Counted, Token: queue.Token{Term: 3, Index: 9},
		Work: &queue.Work{Job: 1, Attempt: 5, Units: 3, Copies: 1, Intended: 3, Unwatched: now.Sub(since)},
	})
	var watch device.Watch
	for tries := 0; tries < 20; {
		todo := c.Step(now)
		op := todo.Operation
		if op == nil {
			now = todo.Wake
			continue
		}
		if watch.Seen(now); !op.Opening.InFlight || !op.Opening.Since.Equal(since) || !watch.OnSince(since) {
			t.Fatalf("try %d, %v after the old leader was heard: %+v", tries, now.Sub(since), op.Opening)
		}
		now, tries = now.Add(probe), tries+1
		c.Result(now, Result{ID: op.ID, Err: device.ErrUsed})
	}
}

func TestReceiptInFlightIsNamedAtOpening(t *testing.T) {
	for _, c := range []struct {
		confirms bool
		intended int
		want     bool
	}{{true, 1, true}, {true, 0, false}, {false, 1, true}} {
		core := NewCore(1, 7)
		core.Lead(3, queue.Drive{
			Device: 1, URI: "socket://a", Class: queue.Blind, Confirms: c.confirms, Token: queue.Token{Term: 3, Index: 9},
			Work: &queue.Work{Job: 1, Attempt: 5, Units: 1, Copies: 3, Intended: c.intended},
		})
		if op := core.Step(time.Unix(1000, 0)).Operation; op == nil || op.Opening.InFlight != c.want {
			t.Errorf("%+v: %+v", c, op)
		}
	}
}
