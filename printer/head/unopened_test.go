package head

import (
	"context"
	"errors"
	"testing"

	"printq/printer/device"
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
