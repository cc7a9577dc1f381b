package sim

import (
	"slices"
	"testing"
)

// runSeeds are run without -seeds. They are enough for everything that TestRuns requires.
const runSeeds = 24

// runsPlan is the plan of a seed with heads that take units ahead. Three in four have sites, and one in three has quantities.
func runsPlan(seed uint64) Plan {
	p := PlanOf(seed, Reconnect)
	if seed%4 == 0 {
		p = PlanOf(seed)
		p.Devices = slices.Repeat([]DeviceKind{Head}, p.Printers+1)
	}
	if seed%3 == 0 {
		p = withQuantities(p)
	}
	return p.withRuns()
}

// TestRuns runs windows at heads and agents, beside the other faults and features.
func TestRuns(t *testing.T) {
	if ranApart(t) {
		return
	}
	var required []string
	for _, what := range []string{
		"unit joins a window", "units dropped, no request", "units dropped, open or close",
		"window is cut off", "window is called off", "the counter clears the doubt", "several units in doubt", "the head's printer is off",
	} {
		required = append(required, "run: "+what)
	}
	runPlans(t, plansBy(t, runSeeds, func(seed uint64) Plan { return runsPlan(seed).WithDefect().WithFlood() }), runSeeds, required)
}

// runBug is pieceBug for plans with windows at heads.
func runBug(name, before, statement, text string) sourceBug {
	b := pieceBug(name, before, statement, text)
	b.plan = runsPlan
	return b
}

// runBugs break rule R37.
var runBugs = []sourceBug{
	runBug("taken-counts-as-out", "s.printed.raise(w.Attempt, min(in.Out, n))", "in.Out = in.Taken", ""),
	runBug("dropped-units-not-offered-again", "s.taken = progress{", "in.Taken = max(in.Taken, n-1)", ""),
	runBug("window-doubts-one-unit", "e := evidence.Verdict{Doubt: j.Printed + 1 +", "further = 0", "beyond the doubt"),
	runBug("stopped-window-doubts-one-unit", "end.Further = uint32(f.units)", "f.units = 0", "beyond the doubt"),
	runBug("short-count-confirms-a-window", "return units, perUnit > 0 &&", "return units, rise <= uint64(units-f.From)", ""),
}
