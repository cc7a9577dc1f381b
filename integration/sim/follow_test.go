package sim

import (
	"slices"
	"testing"
	"time"

	"printq/queue"
)

// followSeeds are run without -seeds. They are enough for everything that TestFollowers requires.
const followSeeds = 12

// followPlan adds bursts to runsPlan. Seven in eight plans are short, and have only heads and the newest cluster version.
// They keep a third of their steps, so that the bursts print before the faults end.
func followPlan(seed uint64) Plan { return headsPlan(seed).withFollowers() }

func headsPlan(seed uint64) Plan {
	p := runsPlan(seed)
	if seed%8 == seed/8%8 {
		return p.withFollowers().WithDefect().WithFlood()
	}
	p.Length, p.Version, p.Devices = 20*time.Second, queue.Version, slices.Repeat([]DeviceKind{Head}, p.Printers+1)
	p.Steps = slices.DeleteFunc(p.Steps, func(s Step) bool { return s.At > p.Length || s.At%3 > 0 })
	p.Steps = append(p.Steps, Step{At: p.Length - time.Second, Kind: Transfer})
	return p
}

// TestFollowers runs jobs that follow each other at heads and agents, beside the other faults and features.
func TestFollowers(t *testing.T) {
	if ranApart(t) {
		return
	}
	var required []string
	for _, what := range []string{
		"job follows, head", "job follows, agent", "job cannot follow at a head", "a head's printer skips a job", "job follows in a pool",
		"window is full", "confirmed under a new claim, agent", "in doubt together, agent",
	} {
		required = append(required, "ahead: "+what)
	}
	runPlans(t, plansBy(t, followSeeds, followPlan), followSeeds, required)
}

// TestSheetsAtHeads runs jobs of several sheets that follow each other at heads and agents.
func TestSheetsAtHeads(t *testing.T) {
	if ranApart(t) {
		return
	}
	plan := func(seed uint64) Plan {
		p := headsPlan(seed)
		p.Sheets = p.Length <= 20*time.Second // a long plan could not print all those sheets in time
		return p.withFollowers()
	}
	runPlans(t, plansBy(t, sheetSeeds, plan), sheetSeeds, []string{"ahead: several sheets, head", "ahead: several sheets, agent"})
}

// followBug is pieceBug for bursts at two heads.
func followBug(name, before, statement, text string) sourceBug {
	b := pieceBug(name, before, statement, text)
	b.plan = func(seed uint64) Plan {
		p := burstPlan(seed)
		p.Devices, p.Runs, p.Labels = []DeviceKind{Head, Head}, true, false
		return p
	}
	return b
}

// followBugs break rule R36 at a head.
var followBugs = []sourceBug{
	followBug("begun-job-counts-as-out", "if m != nil && j.total() > 1 {", "if m != nil { m.Out = true }", "is completed"),
	followBug("later-job-confirms-the-earlier", "return recent[i]", "return device.JobMark{Attempt: w.Attempt, Out: recent[i].Out || recent[len(recent)-1].Out}", "is completed"),
}
