package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"printq/queue"
)

const rollSeeds = 24

// rollPlan sends a few jobs to one or two Brother QLs, each of which may be behind a print head.
func rollPlan(seed uint64) Plan {
	kinds, r := []DeviceKind{Blind, Head}, rand.New(rand.NewPCG(seed, 0))
	p := Plan{
		Seed: seed, Members: 3, Printers: 1, Version: queue.Version, Length: 25 * time.Second, Rolls: true,
		Pool: seed%5 > 0, Pooling: []string{"", "ordered", "standby"}[seed%3], Devices: []DeviceKind{kinds[seed%2], kinds[seed/2%2]},
	}
	for _, k := range []Kind{Submit, Submit, Submit, Submit, Submit, Submit, Submit, Cancel, Hold, Release, Kill, Kill, Transfer, CutBothWays} {
		p.addStep(r, k, time.Duration(r.Int64N(int64(p.Length))), r.IntN(1<<20))
	}
	return p
}

// TestRolls runs jobs that wait for their roll, or move to the device that has it.
func TestRolls(t *testing.T) {
	if ranApart(t) {
		return
	}
	runPlans(t, plansBy(t, rollSeeds, rollPlan), rollSeeds, []string{"roll: job refused", "roll: loaded for a waiting job", "roll: job given back"})
}
