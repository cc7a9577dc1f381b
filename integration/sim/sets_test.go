package sim

import (
	"flag"
	"testing"

	"printq/integration/testsize"
	"printq/queue"
)

var setSeeds = flag.Uint64("sets", 30, "the number of plans that TestSets runs")

// TestSets runs plans in which all devices but the trays are IPP printers that staple.
func TestSets(t *testing.T) {
	if ranApart(t) {
		return
	}
	testsize.NeedFull(t, "it needs all its seeds to see every kind of stapling")
	var counts Counts
	for seed, n := uint64(1), uint64(0); n < *setSeeds; seed++ {
		p := PlanOf(seed)
		if p.Devices == nil {
			continue
		}
		n++
		p.Staplers, p.Version = true, queue.Version
		for i, kind := range p.Devices {
			if kind != Tray && kind != Blind {
				p.Devices[i] = Spooler
			}
		}
		r := run(t, p, Mutant{})
		if counts.Merge(r.Counts); r.Violation != nil {
			t.Errorf("seed %d with staplers: %v", seed, r.Violation)
		}
	}
	for _, what := range []string{
		"further copy stapled, whole-job", "further copy stapled, blind", "part of a copy stapled", "job in doubt, whole-job",
	} {
		if t.Log(counts[what], what); counts[what] == 0 {
			t.Errorf("this never occurred: %s", what)
		}
	}
}
