package sim

import (
	"slices"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue"
)

// policyPlan has four rounds of steps, at one printer whose devices are of a kind.
func policyPlan(kind DeviceKind, inDoubt string, round ...Step) func(seed uint64) Plan {
	return func(seed uint64) Plan {
		p := Plan{Seed: seed, Members: 3, Printers: 1, Devices: []DeviceKind{kind, kind}, Version: queue.Version, InDoubt: inDoubt, Length: 60 * time.Second}
		for i := range 4 {
			for _, s := range round {
				s.At += time.Duration(5+13*i) * time.Second
				p.Steps = append(p.Steps, s)
			}
		}
		return p
	}
}

// mixedPlan is the plan of a seed at a pool of two trays, of which the first reads only text.
func mixedPlan(seed uint64) Plan {
	p := PlanOf(seed)
	for p.Outages || p.Checks || p.Devices != nil || !p.Pool {
		seed += 1000
		p = PlanOf(seed)
	}
	p.mixed, p.Version = true, queue.Version
	return p
}

// TestPolicies runs the plans that bugs in the source need, without the bugs.
func TestPolicies(t *testing.T) {
	testsize.SkipQuick(t, "it simulates each policy")
	if ranApart(t) {
		return
	}
	for _, b := range slices.Concat(clusterBugs, policyBugs, siteBugs) {
		for seed := uint64(1); seed <= 4 && b.plan != nil; seed++ {
			if v := run(t, b.plan(seed), Mutant{}).Violation; v != nil {
				t.Errorf("the plan for %s, seed %d: %v", b.name, seed, v)
			}
		}
	}
}

// policyBugs break the rules R25 and R27 to R30, and the end of R11.
var policyBugs = []sourceBug{
	{
		name: "answer-beyond-what-was-sent",
		old:  `case t.version >= paperVersion && out > j.mostOut():`,
		new:  `case t.version >= paperVersion && out > j.mostOut() && !PLANTED:`,
		plan: carelessPlan,
		text: "(printed), but only",
	},
	{
		name: "done-completes-what-was-never-sent",
		old:  `func (j *job) mostOut() uint32 {`,
		new:  "func (j *job) mostOut() uint32 {\n	if PLANTED {\n		return j.total()\n	}",
		plan: carelessPlan,
		text: "(done), but only",
	},
	{
		name:  "answer-counts-as-confirmed",
		old:   `if t.version >= paperVersion { // only a printer confirms`,
		new:   `if t.version >= paperVersion && !PLANTED {`,
		focus: []Kind{CutMidUnit, Kill},
		text:  "printers have reported only",
	},
	{
		name: "skip-leaves-out-one-unit",
		old:  `case policy == "skip" && last == 0 &&`,
		new:  `case !PLANTED && policy == "skip" && last == 0 &&`,
		plan: policyPlan(Spooler, "skip", Step{Kind: FaultMidUnit, B: int(faultPrinter) - 1}, Step{Kind: Submit, B: 7, C: 1}),
		text: "skips to unit",
	},
	{
		name: "reprint-never-gives-up",
		old:  `if j.InDoubt.Tries < maxTries {`,
		new:  `if j.InDoubt.Tries < maxTries || PLANTED {`,
		plan: stubbornPlan,
		text: "a fourth time",
	},
	{
		name:  "expired-job-begins",
		old:   `for ; t.pastTTL(j); j = d.next() {`,
		new:   `if PLANTED { return j }; for ; t.pastTTL(j); j = d.next() {`,
		focus: []Kind{Power, SwitchOff},
		text:  "line start after its time",
	},
	{
		name: "expired-job-is-announced",
		old:  `if !t.unsent(d) || !t.tooLate(d) {`,
		new:  `if PLANTED || !t.unsent(d) || !t.tooLate(d) {`,
		plan: policyPlan(Blind, "", Step{Kind: OutOfPaper, For: 3 * time.Second}, Step{Kind: Submit, B: 1, C: 5}),
		text: "line intent after its time",
	},
	{
		name: "expired-job-is-resumed",
		old:  "expireResumed(d *device) {",
		new:  "expireResumed(d *device) {\n	if PLANTED {\n		return\n	}",
		plan: powerCutPlan,
		text: "line resume after its time",
	},
	{
		name:  "release-starts-over",
		old:   "func (t *transition) endHold(j *job) {",
		new:   "func (t *transition) endHold(j *job) {\n	if PLANTED {\n		j.rewind()\n	}",
		focus: []Kind{Hold},
		text:  "continues after unit",
	},
	{
		name:  "start-over-continues",
		old:   "	j.startOver()\n	t.endHold(j)",
		new:   "	if !PLANTED {\n		j.startOver()\n	}\n	t.endHold(j)",
		focus: []Kind{Hold},
		text:  "starts over after",
	},
	{
		name:  "move-starts-over",
		old:   "	case startOver:",
		new:   "	case startOver || PLANTED:",
		focus: []Kind{Move},
		text:  "continues after unit",
	},
	{
		name: "pool-ignores-formats",
		old:  `(format == "" || len(d.Formats) == 0 ||`,
		new:  `(PLANTED || format == "" || len(d.Formats) == 0 ||`,
		plan: mixedPlan,
		text: "does not read it",
	},
	{
		name: "rest-ignores-a-redirect",
		old:  `			t.followRoute(d)`,
		new:  "			if !PLANTED {\n				t.followRoute(d)\n			}",
		plan: redirectedPlan,
		text: "is redirected",
	},
}

// carelessPlan has doubts early in long jobs, and a person who overstates what came out.
func carelessPlan(seed uint64) Plan {
	p := policyPlan(Blind, "hold", Step{Kind: CutMidUnit}, Step{Kind: Submit, B: 7, C: 1})(seed)
	p.careless = true
	return p
}

// redirectedPlan redirects a printer while a job is in doubt there.
func redirectedPlan(seed uint64) Plan {
	away := Step{At: time.Second, Kind: Redirect, For: 8 * time.Second}
	p := policyPlan(Blind, "", Step{Kind: CutMidUnit}, Step{Kind: Submit, B: 7, C: 1}, away)(seed)
	p.Printers, p.Outages = 2, true
	return p
}

// stubbornPlan cuts the connection in every unit for a while.
func stubbornPlan(seed uint64) Plan {
	round := []Step{{Kind: Submit, B: 7, C: 1}}
	for i := range 60 {
		round = append(round, Step{At: time.Duration(i) * 50 * time.Millisecond, Kind: CutMidUnit})
	}
	return policyPlan(Blind, "reprint", round...)(seed)
}

// powerCutPlan stops the only member for longer than its jobs may live.
func powerCutPlan(seed uint64) Plan {
	urgent := Step{Kind: Submit, B: 3, C: 5}
	p := policyPlan(Tray, "", urgent, urgent, Step{At: time.Duration(seed%20) * 5 * time.Millisecond, Kind: Power, For: 6 * time.Second})(seed)
	p.Members = 1
	return p
}

// lostLinePlan takes a site's line away for a little longer than its jobs may live.
func lostLinePlan(seed uint64) Plan {
	outage := Step{Kind: LoseLine, For: time.Duration(4+seed%16) * time.Second, B: 1}
	p := policyPlan(Head, "", outage, Step{At: time.Second / 2, Kind: Submit, B: 1, C: 5})(seed)
	p.Outages, p.Sites, p.Places, p.AbsentAfter = true, 1, []int{1}, time.Minute
	return p
}

// startOverPlan holds job 3 while it prints. The administrator lets every third job start over.
func startOverPlan(seed uint64) Plan {
	p := policyPlan(Tray, "", Step{Kind: Submit, B: 7, C: 1})(seed)
	p.Steps[3] = Step{At: p.Steps[2].At + time.Duration(seed%20)*20*time.Millisecond, Kind: Hold}
	return p
}
