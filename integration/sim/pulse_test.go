package sim

import (
	"flag"
	"testing"

	"printq/integration/testsize"
	"printq/queue"
)

var tillSeeds = flag.Uint64("tills", 20, "the number of plans that TestTills runs")

// tillPlan is the plan of a seed in which every job asks for the cash drawer.
func tillPlan(seed uint64) Plan {
	p := PlanOf(seed)
	for p.Renames { // the check knows a till by its name
		seed += 1000
		p = PlanOf(seed)
	}
	p.tills, p.Version = true, queue.Version
	return p
}

func TestTills(t *testing.T) {
	testsize.SkipQuick(t, "it simulates many plans")
	if ranApart(t) {
		return
	}
	var counts Counts
	for seed := uint64(1); seed <= *tillSeeds; seed++ {
		r := run(t, tillPlan(seed), Mutant{})
		if counts.Merge(r.Counts); r.Violation != nil {
			t.Errorf("seed %d with cash drawers: %v", seed, r.Violation)
		}
	}
	for _, event := range []string{"pulse: drawer opened", "pulse: kept for the next leader"} {
		if t.Log(event, counts[event]); counts[event] == 0 {
			t.Errorf("no plan has the event %q", event)
		}
	}
}

// pulseBugs break rule R38.
var pulseBugs = []sourceBug{
	{
		name: "pulse-of-the-previous-leader-is-forgotten",
		old:  `return d.Intended > 0 || m.Mark.GetAttempt() == d.Attempt`,
		new:  `return (d.Intended > 0 || m.Mark.GetAttempt() == d.Attempt) && !(PLANTED && tokenOf(d.job.attempt().Token).Term != s.term)`,
		plan: tillPlan,
		text: "opens the drawer twice, under two leaders",
	},
	{
		name: "pulse-with-a-unit-that-is-sent-again",
		old:  `if begun && d.job == j {`,
		new:  `if begun && d.job == j && !PLANTED {`,
		plan: tillPlan,
		text: "opens the drawer twice",
	},
	{
		name: "pulse-after-a-hold",
		old:  `j.dropPulse("the job was held")`,
		new:  `if !PLANTED { j.dropPulse("the job was held") }`,
		plan: tillPlan,
		text: "opens the drawer after",
	},
	{
		name: "pulse-in-a-pool",
		old:  "case len(d.printer.devices) > 1:\n\t\treturn \"the printer is a pool\"",
		new:  "case len(d.printer.devices) > 1 && !PLANTED:\n\t\treturn \"the printer is a pool\"",
		plan: tillPlan,
		text: "at another till",
	},
}
