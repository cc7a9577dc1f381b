package agent

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

// An endlessPrinter moves once, lets a request time out, and never finishes.
type endlessPrinter struct {
	fakePrinter
	timeouts chan time.Time
}

func (p *endlessPrinter) Send(ctx context.Context, _ device.Window) (device.Sent, error) {
	device.NoteMotion(ctx)
	close(p.timeouts)
	<-ctx.Done()
	return device.Sent{}, ctx.Err()
}

func TestHeadSaysWhetherItsUnitMoves(t *testing.T) {
	p := &endlessPrinter{timeouts: make(chan time.Time)}
	s, d := start(t, t.TempDir(), p)
	s.after = func(time.Duration) (<-chan time.Time, func()) { return p.timeouts, func() {} }
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	for _, moves := range []bool{true, false} {
		err := d.Print(t.Context(), page(state, 5, 7, 1, "one"))
		if !errors.Is(err, device.ErrUnreachable) || errors.As(err, new(device.Underway)) != moves {
			t.Fatalf("%#v, want it to move: %v", err, moves)
		}
		if strings.HasSuffix(err.Error(), queue.StalledDetail) == moves {
			t.Errorf("%q, want a stall: %v", err, !moves)
		}
		s.mu.Lock()
		s.task.worksUntil = s.task.worksUntil.Add(-stillTime)
		s.mu.Unlock()
	}
}

// A watchedPrinter does the same while it gets ready.
type watchedPrinter struct{ endlessPrinter }

func (p *watchedPrinter) Ready(ctx context.Context, _ device.Job) (device.Readiness, error) {
	_, err := p.Send(ctx, device.Window{})
	return device.Readiness{}, err
}

func TestHeadCountsMotionBeforeAUnit(t *testing.T) {
	p := &watchedPrinter{endlessPrinter{timeouts: make(chan time.Time)}}
	s, d := start(t, t.TempDir(), p)
	s.after = func(time.Duration) (<-chan time.Time, func()) { return p.timeouts, func() {} }
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	for n, moves := range []bool{true, true, false} {
		if err := d.Print(t.Context(), page(state, 5, 7, 1, "one")); errors.As(err, new(device.Underway)) != moves {
			t.Fatalf("request %d: %#v, want it to move: %v", n+1, err, moves)
		}
		s.mu.Lock()
		s.task.worksUntil = s.task.worksUntil.Add(-stillTime / 2)
		s.mu.Unlock()
	}
}

// A clearingPrinter is still sent the zeros that precede its unit.
type clearingPrinter struct {
	endlessPrinter
	sending context.Context
}

func (p *clearingPrinter) Send(ctx context.Context, _ device.Window) (device.Sent, error) {
	device.NotePreparation(ctx)
	p.sending = ctx
	close(p.timeouts)
	<-ctx.Done()
	return device.Sent{}, ctx.Err()
}

func TestUnitBehindZerosMovesAndCanExpire(t *testing.T) {
	p := &clearingPrinter{endlessPrinter: endlessPrinter{timeouts: make(chan time.Time)}}
	s, d := start(t, t.TempDir(), p)
	s.after = func(time.Duration) (<-chan time.Time, func()) { return p.timeouts, func() {} }
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	var current *task
	for n := range 2 {
		if err := d.Print(t.Context(), page(state, 5, 7, 1, "one")); !errors.As(err, new(device.Underway)) {
			t.Errorf("request %d: %#v, want it to move", n+1, err)
		}
		s.mu.Lock()
		current = s.task
		current.worksUntil = current.worksUntil.Add(-readyTime)
		s.mu.Unlock()
	}
	if s.expire(current); p.sending.Err() == nil {
		t.Error("the expired unit is still being sent")
	}
}
