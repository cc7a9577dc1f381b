package sim

import (
	"testing"
	"time"

	"printq/queue"
)

// clockPlan has jobs before, while and after clocks are days or years ahead.
func clockPlan(seed uint64) Plan {
	p := Plan{Seed: seed, Members: 3, Printers: 1, Devices: []DeviceKind{Counted}, Version: queue.Version, InDoubt: "skip", Length: 60 * time.Second}
	if seed%4 == 0 {
		p.Members = 1
	}
	for i := range 25 {
		at := time.Duration(3+2*i) * time.Second
		p.Steps = append(p.Steps, Step{At: at, Kind: Submit, B: 8 + 16*i, C: int(seed) + i})
		if i == 4 {
			p.Steps = append(p.Steps, Step{At: at + time.Second, For: 24 * time.Second, Kind: Clock, B: -[]int{2, 40, 3650}[seed%3], C: int(seed)})
		}
	}
	return p
}

func TestWrongClocksDoNoLastingHarm(t *testing.T) {
	for seed := range uint64(12) {
		if v := run(t, clockPlan(seed), Mutant{}).Violation; v != nil {
			t.Errorf("seed %d: %v", seed, v)
		}
	}
}

var clockBugs = []sourceBug{
	{
		name: "deletes-by-clocks-that-jumped",
		old:  `!without.IsZero() && without.Before(now) {`,
		new:  `!without.IsZero() && without.Before(now) && !PLANTED {`,
		plan: clockPlan, text: "has deleted",
	},
	{
		name: "one-clock-is-a-majority",
		old:  `case countNear(offsets, 0) >= majority:`,
		new:  `case countNear(offsets, 0) >= majority || PLANTED:`,
		plan: clockPlan, text: "ahead",
	},
	{
		name: "log-stays-ahead",
		old:  `(returned || c.lead.time.confirmed`,
		new:  `(returned && !PLANTED || c.lead.time.confirmed`,
		plan: clockPlan, text: "ahead",
	},
}
