package agent

import (
	"context"
	"errors"
	"testing"

	"printq/printer/device"
	"printq/printer/quirk"
)

// An openedPrinter notes whether it was opened.
type openedPrinter struct {
	fakePrinter
	opened bool
}

func (p *openedPrinter) Open(ctx context.Context, o device.Opening) (device.State, error) {
	p.opened = true
	return p.fakePrinter.Open(ctx, o)
}

// A head that restarts while it is idle gets its next unit under the token that it has stored. It must still find out that its
// printer counts pages, or it takes a page for printed as soon as the network has it.
func TestPrinterIsOpenedAfterARestart(t *testing.T) {
	before, after := t.TempDir(), t.TempDir()
	_, d := start(t, before, &fakePrinter{counts: true})
	state, err := d.Open(t.Context(), opening(1))
	if err != nil {
		t.Fatal(err)
	}
	kill(t, before, after)
	p := &openedPrinter{fakePrinter: fakePrinter{counts: true}}
	_, d = start(t, after, p)
	if err := d.Print(t.Context(), page(state, 1, 1, 1, "A1")); err != nil {
		t.Fatal(err)
	}
	if !p.opened {
		t.Error("the head has printed without opening its printer")
	}
}

// The disk of an agent may be an older copy. Under the old claim, it would print a unit again or close its attempt as empty.
func TestClaimAtASiteEndsWithARestart(t *testing.T) {
	live, copied := t.TempDir(), t.TempDir()
	_, d := start(t, live, &fakePrinter{})
	state, err := d.Open(t.Context(), opening(1))
	if err != nil {
		t.Fatal(err)
	}
	kill(t, live, copied)
	p := &fakePrinter{}
	s, d := start(t, copied, p)
	s.mu.Lock()
	s.options.Open = func(string) (device.Stream, error) { return p, nil }
	s.mu.Unlock()
	if err := d.Print(t.Context(), page(state, 1, 7, 1, "one")); !errors.Is(err, device.ErrRefused) {
		t.Errorf("a unit under the old claim: %v", err)
	}
	if _, err := d.Close(t.Context(), device.Closing{Token: opening(1).Token, Epoch: state.Epoch, Attempt: 7}); !errors.Is(err, device.ErrRefused) {
		t.Errorf("a close under the old claim: %v", err)
	}
	if _, err := d.Open(t.Context(), opening(2)); err != nil {
		t.Fatal(err)
	}
	if err := d.Print(t.Context(), page(state, 2, 7, 1, "one")); err != nil || len(p.out()) != 1 {
		t.Errorf("under a new claim: %v, paper %q", err, p.out())
	}
}

// A namedPrinter names its model when it is opened, or finds it out when it gets ready.
type namedPrinter struct {
	fakePrinter
	late  bool
	opens int
}

func (p *namedPrinter) Open(ctx context.Context, o device.Opening) (device.State, error) {
	s, err := p.fakePrinter.Open(ctx, o)
	if p.opens++; p.opens > 1 {
		s.Learned, p.late = quirk.Learned+"EPSON TM-U220", false
	}
	return s, err
}

func (p *namedPrinter) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	if p.late {
		return device.Readiness{}, device.ErrRefused
	}
	return p.fakePrinter.Ready(ctx, j)
}

func TestNewModelNeedsANewClaim(t *testing.T) {
	for _, late := range []bool{false, true} {
		p := &namedPrinter{late: late}
		server, d := start(t, t.TempDir(), p)
		s, err := d.Open(t.Context(), opening(5))
		if err != nil {
			t.Fatal(err)
		}
		server.printing.Lock()
		server.opened = late // otherwise as after a restart
		server.printing.Unlock()
		if err := d.Print(t.Context(), page(s, 5, 7, 1, "a")); !errors.Is(err, device.ErrRefused) || len(p.out()) != 0 {
			t.Fatalf("late %t: got %v and paper %q, want a refusal", late, err, p.out())
		}
		if s, err = d.Open(t.Context(), opening(6)); err != nil {
			t.Fatal(err)
		}
		if err := d.Print(t.Context(), page(s, 6, 7, 1, "a")); err != nil || len(p.out()) != 1 {
			t.Errorf("late %t: got %v and paper %q", late, err, p.out())
		}
	}
}
