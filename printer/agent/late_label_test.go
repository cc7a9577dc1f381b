package agent

import (
	"context"
	"testing"
	"time"

	"printq/printer/device"
)

type fakeLabelCounter struct{ *fakePrinter }

func (p fakeLabelCounter) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	r, err := p.fakePrinter.Ready(ctx, j)
	r.Labels = true
	return r, err
}

// Members before cluster version 13 send each unit by itself, as this test does. They learn of a late label from the mark alone.
func TestLateLabelMakesTheMarkUnclear(t *testing.T) {
	for name, c := range map[string]struct {
		late bool
		sent int
	}{"lost": {false, 1}, "late": {true, 1}, "late, from a window": {true, 3}} {
		t.Run(name, func(t *testing.T) {
			dir, p := t.TempDir(), fakeLabelCounter{&fakePrinter{counts: true, uptime: 24 * time.Hour}}
			s, d := start(t, dir, p)
			s.store.record.Begun = &begun{
				Unit: Unit{Attempt: 7, Copy: 1, Page: 1, PerCopy: 3}, Flight: device.Flight{Sent: c.sent}, Counts: true, Labels: true, At: time.Now(),
			}
			if state, err := d.Open(t.Context(), opening(5)); err != nil || state.Mark.Unclear {
				t.Fatalf("the count has not moved, but the mark is %+v: %v", state.Mark, err)
			}
			_ = s.Close() // neither a restart nor a new claim may hide the label
			if c.late {
				p.paper = []string{"one"}
			}
			_, d = start(t, dir, p)
			state, err := d.Open(t.Context(), opening(6))
			if err != nil {
				t.Fatal(err)
			}
			if err := d.Print(t.Context(), page(state, 6, 7, 1, "one")); (err != nil) != c.late || len(p.out()) != 1 {
				t.Fatalf("printed %q: %v", p.out(), err)
			}
			if state, err = d.Open(t.Context(), opening(7)); err != nil || state.Mark.Unclear != c.late || state.Mark.Further != c.sent-1 {
				t.Errorf("the mark is %+v: %v", state.Mark, err)
			}
			if err := d.Print(t.Context(), page(state, 7, 7, 2, "two")); (err != nil) != c.late {
				t.Errorf("the next label: %v", err)
			}
		})
	}
}
