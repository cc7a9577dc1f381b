package sim

import (
	"bytes"
	"testing"
	"time"

	"printq/queue"
)

// Label printers meet the faults and features of the usual plans.
func TestLabelPrinters(t *testing.T) {
	var counts Counts
	for seed, runs := uint64(1), 0; runs < 12; seed++ {
		p := PlanOf(seed)
		if p.Version != queue.Version || len(p.Devices) == 0 {
			continue
		}
		runs++
		p.Labels = true
		for i, kind := range p.Devices {
			if kind != Tray {
				p.Devices[i] = Counted
			}
		}
		r := run(t, p, Mutant{})
		if r.Violation != nil {
			t.Errorf("seed %d: %v", seed, r.Violation)
		}
		counts.Merge(r.Counts)
	}
	if counts["label in flight at a new claim"] == 0 {
		t.Error("no label was in flight at a new claim")
	}
}

func TestLabelsNeedNobodyAfterAFailover(t *testing.T) {
	var counts Counts
	for seed := uint64(12); seed < 18; seed++ {
		p := restartPlan(seed, 3, Step{Kind: Kill, At: time.Duration(seed-10) * 15 * time.Millisecond, For: 20 * time.Second})
		p.Labels, p.Transcript = true, true
		r := run(t, p, Mutant{})
		if doubt := bytes.Contains(r.Transcript, []byte("in-doubt")); doubt || r.Violation != nil {
			t.Errorf("seed %d: a label is in doubt: %v; violation: %v", seed, doubt, r.Violation)
		}
		counts.Merge(r.Counts)
	}
	if counts["label in flight at a new claim"] == 0 {
		t.Error("no failover had a label in flight")
	}
}

func TestMutantsOfLabels(t *testing.T) {
	search(t, "label-count-trusted-after-a-restart", func(seed uint64) *Violation {
		p := restartPlan(seed, 3, Step{Kind: CrashAfterPrint, For: time.Second})
		p.Labels = true
		if v := run(t, p, Mutant{}).Violation; v != nil {
			t.Fatalf("seed %d without the bug: %v", seed, v)
		}
		if v := run(t, p, Mutant{Decide: neverRestarts}).Violation; v != nil && v.Invariant == 8 {
			return v
		}
		return nil
	})
}
