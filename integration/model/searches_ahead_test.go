package model

import (
	"printq/queue"
	"printq/queue/queuepb"
)

var (
	triple = commands{submit(1, 1), submit(1, 1), submit(1, 1)}
	pairs  = commands{ofToday(submit(2, 1)), ofToday(submit(2, 1))}
	mixed  = commands{ofToday(submit(2, 1)), ofToday(submit(1, 1))}
)

// ofToday gives a job the newest edition, in which jobs of any length share a printer.
func ofToday(c *queuepb.Command) *queuepb.Command {
	c.GetSubmit().Intake = &queuepb.Intake{Edition: queue.Edition(queue.Version)}
	return c
}

// sharing returns bounds in which a job of two sheets gets ahead.
func sharing(b bounds) bounds {
	if b.ahead = 1; b.jobs == nil {
		b.jobs = pairs
	}
	return b
}

// with returns bounds for devices with a buffer. The defaults are a counted printer, a window of three, and two jobs of which
// one gets ahead.
func (k mechanism) with(b bounds) bounds {
	b.mechanism, b.exclusive, b.orderly = k, true, true
	if b.printers == nil {
		b.printers = counted
	}
	if b.jobs == nil {
		b.jobs, b.ahead = single, 1
	}
	if b.window == 0 {
		b.window = 3
	}
	return b
}

// atBoth returns two copies of each search: one with a laser, and one with a label printer.
func atBoth(cases []searchCase) (list []searchCase) {
	for _, c := range cases {
		list = append(list, searchCase{c.name + ", laser", laser.with(c.bounds)}, searchCase{c.name + ", labels", zebra.with(c.bounds)})
	}
	return list
}

// aheadSearches are searches with several jobs in one printer (R36).
var aheadSearches = atBoth([]searchCase{
	{"ahead, dropped", bounds{terms: 2, drops: 1}},
	{"ahead, three jobs", bounds{terms: 1, jobs: triple, ahead: 2, drops: 1}},
	{"ahead, three jobs, failover", bounds{terms: 2, jobs: triple, ahead: 2}},
	{"ahead, a window of two", bounds{terms: 1, jobs: triple, window: 2, ahead: 1}},
	{"ahead, lost", bounds{terms: 1, lost: 1, drops: 1}},
	{"ahead, doubled", bounds{terms: 1, duplicated: 1, drops: 1}},
	{"ahead, lag", bounds{terms: 2, lag: true}},
	{"ahead, restarted", bounds{terms: 1, restarts: 1}},
	{"ahead, claimed again", bounds{terms: 1, reclaims: 1}},
	{"ahead, a damaged document", bounds{terms: 1, damaged: 1}},
	{"ahead, cancel", bounds{terms: 1, facts: commands{cancel(1), cancel(2)}}},
	{"ahead, hold", bounds{terms: 1, drops: 1, facts: commands{hold(2), release(2)}}},
	{"ahead, forced cancel", bounds{terms: 1, facts: commands{byForce(cancel(1)), byForce(cancel(2))}}},
	{"ahead, forced move", bounds{terms: 1, printers: pairOf(queue.Counted), facts: commands{force(1, "q")}}},
	{"ahead, a longer job", bounds{terms: 1, jobs: commands{submit(1, 1), submit(1, 1), submit(2, 1)}, ahead: 1}},
	{"ahead, a PDF", bounds{terms: 1, jobs: commands{pdf(1, 1), uncounted(pdf(2, 1))}, ahead: 1}},
	{"sheets ahead, dropped", sharing(bounds{terms: 1, drops: 1, facts: commands{resolvePrinted(1, 1)}})},
	{"sheets ahead, failover", sharing(bounds{terms: 2, jobs: mixed})},
	{"sheets ahead, lost", sharing(bounds{terms: 1, lost: 1, jobs: mixed, facts: commands{resolvePrinted(1, 1), resolvePrinted(2, 0)}})},
	{"sheets ahead, restarted", sharing(bounds{terms: 1, restarts: 1, facts: commands{resolvePrinted(1, 2), resolvePrinted(2, 1)}})},
	{"sheets ahead, cancel", sharing(bounds{terms: 1, facts: commands{cancel(1), cancel(2)}})},
	{"sheets ahead, a damaged document", sharing(bounds{terms: 1, damaged: 1})},
	{"larger: sheets ahead, failover, dropped", sharing(bounds{terms: 2, drops: 1})},
	{"larger: sheets ahead, lost", sharing(bounds{terms: 1, lost: 1, facts: commands{resolvePrinted(1, 1), resolvePrinted(2, 1)}})},
	{"larger: sheets ahead, doubled", sharing(bounds{terms: 1, duplicated: 1, drops: 1})},
	{"larger: sheets ahead, hold", sharing(bounds{terms: 1, facts: commands{hold(2), release(2)}})},
	{"larger: sheets ahead, forced cancel", sharing(bounds{terms: 1, facts: commands{byForce(cancel(1))}})},
	{"ahead, backup", bounds{terms: 1, newClusters: 1}},
	{"ahead, pool", bounds{terms: 1, printers: poolOf(queue.Counted), jobs: triple, ahead: 1}},
	{"larger: ahead, three jobs", bounds{terms: 2, jobs: triple, ahead: 2, drops: 1}},
	{"larger: ahead, lost", bounds{terms: 2, lost: 1, drops: 1}},
	{"larger: ahead, doubled", bounds{terms: 2, duplicated: 1, drops: 1}},
	{"larger: ahead, lag", bounds{terms: 1, lag: true, drops: 1, facts: commands{cancel(2), byForce(cancel(1))}}},
	{"larger: ahead, restarted", bounds{terms: 2, restarts: 1}},
	{"larger: ahead, cancel", bounds{terms: 2, drops: 1, facts: commands{cancel(2)}}},
	{"larger: ahead, hold", bounds{terms: 2, facts: commands{hold(1), resolvePrinted(1, 0), release(1)}}},
	{"larger: ahead, forced cancel of the first", bounds{terms: 2, drops: 1, facts: commands{byForce(cancel(1))}}},
	{"larger: ahead, forced cancel of the last", bounds{terms: 2, drops: 1, facts: commands{byForce(cancel(2))}}},
	{"larger: ahead, forced cancel in the middle", bounds{terms: 1, jobs: triple, ahead: 2, drops: 1, facts: commands{byForce(cancel(2))}}},
	{"larger: ahead, forced move of the last", bounds{terms: 1, printers: pairOf(queue.Counted), facts: commands{force(2, "q")}}},
})

// bufferSearches are those that make sense for only one mechanism.
var bufferSearches = []searchCase{
	{"ahead, torn", laser.with(bounds{terms: 1, lost: 1, tears: true})},
	{"ahead, a repeated label, hold", zebra.with(bounds{terms: 2, repeats: 1, facts: commands{hold(2)}})},
	{"ahead, blind", zebra.with(bounds{terms: 2, printers: blind})},
	{"ahead, blind, lost", zebra.with(bounds{terms: 1, printers: blind, lost: 1, facts: commands{cancel(2)}})},
	{"labels slide, dropped", zebra.with(bounds{terms: 2, jobs: one, drops: 1})},
	{"labels slide, repeated", zebra.with(bounds{terms: 2, jobs: one, repeats: 1})},
	{"labels slide, lost", zebra.with(bounds{terms: 1, jobs: one, drops: 1, lost: 1})},
	{"labels slide, blind", zebra.with(bounds{terms: 1, printers: blind, jobs: three, window: 2, lost: 1})},
	{"larger: ahead, torn", laser.with(bounds{terms: 1, jobs: triple, ahead: 2, lost: 1, tears: true})},
	{"larger: ahead, torn, cancel", laser.with(bounds{terms: 1, lost: 1, tears: true, facts: commands{byForce(cancel(2))}})},
	{"larger: ahead, a repeated label, forced cancel", zebra.with(bounds{terms: 2, repeats: 1, facts: commands{byForce(cancel(2))}})},
	{"larger: ahead, a repeated label, lost", zebra.with(bounds{terms: 1, jobs: triple, ahead: 2, repeats: 1, lost: 1})},
	{"larger: labels slide, dropped", zebra.with(bounds{terms: 2, jobs: three, window: 2, drops: 1})},
	{"larger: labels slide, repeated", zebra.with(bounds{terms: 2, jobs: three, window: 2, repeats: 1})},
	{"larger: labels slide, doubled", zebra.with(bounds{terms: 1, jobs: one, duplicated: 1, lost: 1})},
	{"larger: labels slide, restarted", zebra.with(bounds{terms: 1, jobs: one, restarts: 1, facts: commands{hold(1)}})},
}

var (
	falseRecord = []string{"inv 6", "inv 7", "inv 8"}
	aheadBugs   = []plantedBug{
		{"ahead: a short counter confirms the first jobs", confirmsPrefix, falseRecord, laser.with(bounds{terms: 2, drops: 1})},
		{"ahead: the due count is ignored", ignoresDue, falseRecord, zebra.with(bounds{terms: 2, drops: 1})},
		{"labels slide: the due count is ignored", ignoresDue, falseRecord, zebra.with(bounds{terms: 2, jobs: one, drops: 1})},
		{"ahead: a follower keeps its counter after a doubt", keepsCounter, falseRecord, zebra.with(bounds{terms: 1, drops: 1, facts: commands{byForce(cancel(1))}})},
		{"ahead: the last page is never torn", neverTorn, falseRecord, laser.with(bounds{terms: 1, lost: 1, tears: true})},
		{"ahead: the due count is not voided", keepsDue, falseRecord, zebra.with(bounds{terms: 1, drops: 1, lost: 1})},
		{"ahead: torn just before a failover, and not promised", none, falseRecord, laser.with(bounds{terms: 2, lost: 1, tears: true})},
		{"ahead: a repeated label hides a dropped one, unless each is seen in the buffer", none, falseRecord, zebra.with(bounds{terms: 1, drops: 1, repeats: 1})},
	}
)
