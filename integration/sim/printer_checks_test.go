package sim

import (
	"flag"
	"testing"

	"printq/integration/testsize"
	"printq/queue"
)

var checkSeeds = flag.Uint64("checks", 24, "the number of plans that TestPrinterChecks runs")

// TestPrinterChecks adds checks of printers to ordinary plans, with all their faults and features.
func TestPrinterChecks(t *testing.T) {
	if ranApart(t) {
		return
	}
	testsize.NeedFull(t, "it needs all its seeds to see every end of a check")
	var counts Counts
	for seed := range *checkSeeds {
		p := PlanOf(seed + 1)
		p.Checks, p.Version = true, queue.Version
		r := run(t, p, Mutant{})
		if counts.Merge(r.Counts); r.Violation != nil {
			t.Errorf("seed %d with checks: %v", p.Seed, r.Violation)
		}
	}
	for _, reason := range []string{"job-completed-successfully", "job-canceled-by-user", queue.CheckInterrupted, queue.CheckFailed} {
		if what := "check ends: " + reason; counts[what] == 0 {
			t.Errorf("this never occurred: %s", what)
		} else {
			t.Log(counts[what], what)
		}
	}
}
