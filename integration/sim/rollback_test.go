package sim

import (
	"flag"
	"testing"

	"printq/integration/testsize"
)

var (
	rollbacks     = flag.Uint64("rollbacks", 60, "the number of seeds for each kind of rollback")
	firstRollback = flag.Uint64("first-rollback", 1, "the first of these seeds")
)

// TestRollbacks rolls one member's disk back while everything else breaks as usual (rule R14).
func TestRollbacks(t *testing.T) {
	if ranApart(t) {
		return
	}
	seeds := *rollbacks
	if !testsize.Full() {
		seeds = min(seeds, 5)
	}
	for _, c := range []struct {
		name string
		kind Kind
		want string
	}{{"random", RollBack, "rolled-back member refused"}, {"fork", Fork, "member quarantined"}} {
		t.Run(c.name, func(t *testing.T) {
			var counts Counts
			for seed := *firstRollback; seed < *firstRollback+seeds; seed++ {
				r := run(t, applyFlags(t, PlanOf(seed, c.kind)), Mutant{})
				counts.Merge(r.Counts)
				if *transcript != "" {
					write(t, *transcript, r.Transcript)
				}
				if r.Violation != nil {
					t.Errorf("seed %d: %v\nreplay: go test ./integration/sim -run %s -first-rollback %[1]d -rollbacks 1 -transcript FILE", seed, r.Violation, t.Name())
				}
			}
			t.Logf("%d rollbacks, %d members refused, %d quarantined",
				counts["fault: "+c.kind.String()], counts["rolled-back member refused"], counts["member quarantined"])
			if counts[c.want] == 0 && seeds > 20 {
				t.Errorf("this never occurred: %s", c.want)
			}
		})
	}
}
