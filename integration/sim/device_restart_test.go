package sim

import (
	"bytes"
	"testing"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// restartPlan has one counted printer and three jobs of eight units. The fault strikes early in each. One member's clock is up
// to a minute off.
func restartPlan(seed uint64, members int, fault Step) Plan {
	p := Plan{Seed: seed, Members: members, Printers: 1, Devices: []DeviceKind{Counted}, Version: queue.Version, InDoubt: "skip", Length: 90 * time.Second}
	p.Steps = []Step{{At: time.Second, Kind: Clock, A: int(seed), B: int(seed) * 7919, C: 4}}
	for i := range 3 {
		at, f := time.Duration(5+35*i)*time.Second, fault
		f.At += at
		p.Steps = append(p.Steps, f, Step{At: at, Kind: Submit, B: 7, C: 1})
	}
	return p
}

// After a failover the counter decides, also at a printer that does not tell its uptime.
func TestFailoverIsNoRestart(t *testing.T) {
	for name, c := range map[string]struct {
		members int
		fault   Step
	}{
		"leader killed":         {3, Step{Kind: Kill, For: 20 * time.Second}},
		"leader silent":         {3, Step{Kind: Power, For: 20 * time.Second}},
		"only member restarted": {1, Step{Kind: Kill, For: 2 * time.Second}},
	} {
		t.Run(name, func(t *testing.T) {
			var counts Counts
			for seed := uint64(12); seed < 24; seed++ {
				c.fault.At = time.Duration(2+seed%6) * 15 * time.Millisecond
				p := restartPlan(seed, c.members, c.fault)
				p.Transcript = true
				r := run(t, p, Mutant{})
				if suspected := bytes.Contains(r.Transcript, []byte("may_have_restarted")); suspected || r.Violation != nil {
					t.Errorf("seed %d: a restart is suspected: %v; violation: %v", seed, suspected, r.Violation)
				}
				counts.Merge(r.Counts)
			}
			if counts["printer answered too soon to have restarted"] == 0 {
				t.Error("no failover had units in flight")
			}
		})
	}
}

// neverRestarts is the rule before R20.
func neverRestarts(_ *simDriver, c *queuepb.Command) []*queuepb.Command {
	if r := c.GetResume(); r != nil {
		r.MayHaveRestarted = false
	}
	return []*queuepb.Command{c}
}

func TestMutantsOfRestart(t *testing.T) {
	search(t, "counter-trusted-after-a-restart", func(seed uint64) *Violation {
		p := restartPlan(seed, 3, Step{Kind: FaultMidUnit, B: int(faultPrinter) - 1})
		if v := run(t, p, Mutant{}).Violation; v != nil {
			t.Fatalf("seed %d without the bug: %v", seed, v)
		}
		if v := run(t, p, Mutant{Decide: neverRestarts}).Violation; v != nil && v.Invariant == 8 {
			return v
		}
		return nil
	})
}
