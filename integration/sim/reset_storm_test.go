package sim

import (
	"testing"
	"time"

	"printq/integration/testsize"
)

// TestResetStorm resets all connections again and again for most of a run, while nothing else is wrong. All jobs must
// print, and leadership must hardly move: followers take a reset as a hint that the leader has died, but each mistaken
// hint makes the next ones count less.
func TestResetStorm(t *testing.T) {
	if ranApart(t) {
		return
	}
	const duration = 45 * time.Second
	seeds := uint64(5)
	if !testsize.Full() {
		seeds = 1
	}
	for every := range 5 {
		for seed := uint64(1); seed <= seeds; seed++ {
			p := PlanOf(seed)
			p.Members, p.Steps, p.Devices = 3, nil, nil
			pause := []int{0, 50, 150, 400, 950}[every] // added to the 50 ms of the fault
			p.Steps = append(p.Steps, Step{At: 2 * time.Second, For: duration, Kind: ResetStorm, B: pause})
			for i := range 30 {
				p.Steps = append(p.Steps, Step{At: 3*time.Second + time.Duration(i)*time.Second, Kind: Submit, A: i, B: 7 * i, C: 11 * i})
			}
			r := run(t, p, Mutant{})
			if r.Violation != nil {
				t.Errorf("a reset every %d ms, seed %d: %v", 50+pause, seed, r.Violation)
			}

			if n := r.Counts["leader elected"]; n > 8 {
				t.Errorf("a reset every %d ms, seed %d: %d leaders were elected in %v", 50+pause, seed, n, duration)
			}
		}
	}
}
