package sim

import (
	"testing"
	"time"
)

// narrowPlan has plain jobs, and no fault but an MTU mismatch at the leader.
func narrowPlan(seed uint64) Plan {
	p := Plan{Seed: seed, Members: 3 + 2*int(seed%2), Printers: 2, Length: 70 * time.Second}
	p.narrowAt = 5*time.Second + time.Duration(seed%100)*37*time.Millisecond
	for i := range 30 {
		p.Steps = append(p.Steps, Step{At: time.Duration(4+i) * time.Second, Kind: Submit, A: i, B: 7 * i, C: 2})
	}
	return p
}

func TestMTUMismatch(t *testing.T) {
	for seed := uint64(1); seed <= 6; seed++ {
		if r := run(t, narrowPlan(seed), Mutant{}); r.Violation != nil || r.Counts["leader elected"] != 2 {
			t.Errorf("seed %d: %d leaders, violation: %v", seed, r.Counts["leader elected"], r.Violation)
		}
		p := PlanOf(seed)
		p.narrowAt = 10 * time.Second
		if v := run(t, p, Mutant{}).Violation; v != nil {
			t.Errorf("seed %d, among other faults: %v", seed, v)
		}
	}
}

// unfitBugs break rule R32.
var unfitBugs = []sourceBug{{
	name: "stalled-leader-keeps-its-heartbeats",
	old:  `return c.stall.resigned == c.term`,
	new:  `return c.stall.resigned == c.term && !PLANTED`,
	plan: narrowPlan,
	text: "a healthy majority could print it",
}}
