package agent

import (
	"errors"
	"testing"

	"printq/printer/device"
	"printq/queue"
)

func TestFeedback(t *testing.T) {
	for counts, want := range map[bool]queue.Feedback{true: queue.Confirms, false: queue.NoFeedback} {
		_, d := start(t, t.TempDir(), &fakePrinter{counts: counts})
		if s, err := d.Open(t.Context(), opening(5)); err != nil || s.Feedback() != want {
			t.Errorf("with a counter %t: feedback %d, want %d; %v", counts, s.Feedback(), want, err)
		}
	}
}

// A claim outlasts a restart of the head, after which its printer may be one that confirms nothing.
func TestPrinterNoLongerConfirms(t *testing.T) {
	p := &fakePrinter{counts: true}
	server, d := start(t, t.TempDir(), p)
	s, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	server.printing.Lock()
	p.counts, server.opened = false, false
	server.printing.Unlock()
	if err := d.Print(t.Context(), page(s, 5, 7, 1, "a")); !errors.Is(err, device.ErrRefused) || len(p.out()) != 0 {
		t.Fatalf("got %v and paper %q, want a refusal", err, p.out())
	}
	if s, err = d.Open(t.Context(), opening(6)); err != nil || s.Confirms {
		t.Fatalf("confirms %t, %v", s.Confirms, err)
	}
	if err := d.Print(t.Context(), page(s, 6, 7, 1, "a")); err != nil {
		t.Error(err)
	}
}
