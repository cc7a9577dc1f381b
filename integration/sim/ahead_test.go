package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"printq/queue"
)

// aheadSeeds are run without -seeds. They are enough for everything that TestAhead requires.
const aheadSeeds = 32

// sheetSeeds is like aheadSeeds, for jobs of several sheets.
const sheetSeeds = 16

func aheadPlan(seed uint64) Plan { return PlanOf(seed).withAhead() }

// TestAhead runs jobs that follow each other into a printer, and labels that slide, beside the other faults and features.
func TestAhead(t *testing.T) {
	if ranApart(t) {
		return
	}
	var required []string
	for _, what := range []string{
		"job follows, counted", "job follows, counted labels", "job follows, blind labels", "job follows in a pool", "job cannot follow",
		"label slides, counted labels", "label slides, blind labels", "window is full", "awaited", "unit dropped",
		"confirmed under a new claim, counted", "confirmed under a new claim, counted labels", "count is not the one that is due",
		"in doubt together, counted", "in doubt together, counted labels", "in doubt together, blind labels",
		"job follows, whole-job", "spooler is busy",
	} {
		required = append(required, "ahead: "+what)
	}
	runPlans(t, plansBy(t, aheadSeeds, func(seed uint64) Plan { return aheadPlan(seed).WithDefect().WithFlood() }), aheadSeeds, required)
}

// TestSheetsAhead runs jobs of several sheets that share a printer.
func TestSheetsAhead(t *testing.T) {
	if ranApart(t) {
		return
	}
	var required []string
	for _, model := range []string{"counted", "counted labels", "blind labels", "whole-job"} {
		required = append(required, "ahead: several sheets, "+model)
	}
	runPlans(t, plansBy(t, sheetSeeds, func(seed uint64) Plan {
		p := PlanOf(seed)
		p.Sheets = p.Version == queue.Version
		p = p.withAhead()
		p.Discards = p.Labels && seed%2 == 0
		return p
	}), sheetSeeds, required)
}

// burstPlan is a short plan with bursts at a pool of counted printers. The second one is slow to answer its first claim.
func burstPlan(seed uint64) Plan {
	p := Plan{
		Seed: seed, Members: 3, Printers: 1, Pool: true, Devices: []DeviceKind{Counted, Counted}, Version: queue.Version, InDoubt: "hold",
		Ahead: true, Mechanics: true, Labels: seed%2 == 0, Length: 30 * time.Second, Steps: []Step{{For: 5 * time.Second, Kind: Hang, A: 1}},
	}
	r := rand.New(rand.NewPCG(seed, 0))
	for at := time.Second; at < p.Length; at += 5 * time.Second {
		p.addBurst(r, at, 0)
	}
	return p
}

// TestJobLimit runs bursts and faults at devices with the URI option jobs.
func TestJobLimit(t *testing.T) {
	if ranApart(t) {
		return
	}
	const seeds = 12
	runPlans(t, plansBy(t, seeds, func(seed uint64) Plan {
		p := aheadPlan(seed)
		if seed%3 == 0 {
			p = followPlan(seed)
		}
		p.LimitsJobs = p.Version == queue.Version
		return p
	}), seeds, []string{"ahead: limit of jobs is reached"})
}

// aheadBug is pieceBug for plans with jobs ahead.
func aheadBug(name, before, statement, text string) sourceBug {
	b := pieceBug(name, before, statement, text)
	b.plan = burstPlan
	return b
}

// aheadBugs break rule R36.
var aheadBugs = []sourceBug{
	aheadBug("jobs-beyond-the-window", "d.Room = room", "room++", "more than its window"),
	aheadBug("short-count-confirms-jobs", "return c.Now.Count < c.Total", "return false", "neither came out"),
	aheadBug("doubts-out-of-order", "d.Together = ids", "slices.Reverse(ids)", "order of the paper"),
	aheadBug("stacked-beside-an-empty-device", "if j != nil && j.mayFollow(d)", "empty = func(*device) bool { return false }", "beside an empty one"),
	aheadBug("due-count-not-asked-for", "list[i] = w\n", "if w.Batch != nil { w.Batch.Due = 0 }", "is completed"),
}
