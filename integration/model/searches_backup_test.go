package model

import "printq/queue"

var (
	head    = []int{0}
	failing = bounds{terms: 1, newClusters: 1, jobs: one, damaged: 1}
	// Both devices of a pool begin their jobs in one entry, so the attempts have the same number.
	together = bounds{
		terms: 1, newClusters: 1, printers: pool, heads: []int{0, 1}, jobs: commands{pause("p"), submit(2, 1), submit(2, 1)}, facts: commands{unpause("p")},
	}
	moved       = bounds{terms: 1, newClusters: 1, printers: pair, jobs: commands{pause("p"), submit(1, 1)}, facts: commands{move(1, "q")}}
	movedToHead = bounds{terms: 1, newClusters: 1, printers: pair, heads: []int{1}, jobs: moved.jobs, facts: moved.facts}
	// All disks are put back before the backup is made, so two jobs get the number 1.
	renumbered = bounds{terms: 1, newClusters: 1, restored: 1, facts: commands{submit(1, 1), held(submit(1, 1)), adopt("p")}}
)

func orderly(b bounds) bounds {
	b.orderly = true
	return b
}

func anyMove(b bounds) bounds {
	b.anyMove = true
	return b
}

// backupSearches are searches in which a new cluster is made of a backup (R13), whenever that was taken.
var backupSearches = []searchCase{
	{"backup, tray", bounds{terms: 1, newClusters: 1, jobs: short}},
	{"backup, head", bounds{terms: 1, newClusters: 1, heads: head, jobs: short}},
	{"backup, tray, two terms", bounds{terms: 2, newClusters: 1, jobs: one}},
	{"backup, head, two terms", bounds{terms: 2, newClusters: 1, heads: head, jobs: one}},
	{"backup, tray, lost", bounds{terms: 1, newClusters: 1, jobs: one, lost: 1}},
	{"backup, tray, claimed again", bounds{terms: 1, newClusters: 1, jobs: one, reclaims: 1}},
	{"backup, tray, a PDF in two copies", bounds{terms: 1, newClusters: 1, jobs: commands{pdf(2, 2)}, damaged: 1}},
	{"backup, head, a PDF in two copies", bounds{terms: 1, newClusters: 1, heads: head, jobs: commands{pdf(2, 2)}, damaged: 1}},
	{"backup, tray, wipe", bounds{terms: 1, newClusters: 1, jobs: one, wipes: 1}},
	{"backup, head, wipe", bounds{terms: 1, newClusters: 1, heads: head, jobs: one, wipes: 1}},
	{"backup, a failure", failing},
	{"backup, tray, hold and release", bounds{terms: 1, newClusters: 1, jobs: one, facts: commands{hold(1), release(1)}}},
	{"backup, head, hold and release", bounds{terms: 1, newClusters: 1, heads: head, jobs: one, facts: commands{hold(1), release(1)}}},
	{"backup, cancel", bounds{terms: 1, newClusters: 1, jobs: short, facts: commands{cancel(1)}}},
	{"backup, late submit", bounds{terms: 1, newClusters: 1, jobs: one, facts: commands{submit(1, 1)}}},
	{"backup, released at once", bounds{terms: 1, newClusters: 1, jobs: short, impatient: true}},
	{"backup, pool", bounds{terms: 1, newClusters: 1, printers: pool, jobs: one}},
	{"larger: backup, pool of heads", together},
	{"backup, move", orderly(moved)},
	{"larger: backup, move", moved},
	{"larger: backup, move to a head", movedToHead},
	{"larger: backup, forced move", bounds{terms: 1, newClusters: 1, printers: pair, jobs: commands{submit(1, 1)}, facts: commands{force(1, "q")}}},
	{"larger: backup, move in the middle", bounds{terms: 1, newClusters: 1, printers: pair, jobs: one, facts: commands{move(1, "q")}}},
	{"backup, tray, twice", bounds{terms: 1, newClusters: 2, jobs: one}},
	{"backup, head, twice", bounds{terms: 1, newClusters: 2, heads: head, jobs: one}},
	{"backup, twice, late submit", bounds{terms: 1, newClusters: 2, facts: commands{submit(1, 1)}}},
	{"larger: backup, after the disks were put back", renumbered},
	{"backup, blind", bounds{terms: 1, newClusters: 1, printers: blind, jobs: short, exclusive: true, window: 1, lost: 1}},
	{"backup, counted", bounds{terms: 1, newClusters: 1, printers: counted, jobs: one, exclusive: true, lost: 1}},
	{"backup, whole-job", bounds{terms: 1, newClusters: 1, printers: whole, jobs: commands{pdf(2, 1)}, aborts: 1}},
	{"backup, whole-job, forgotten", bounds{terms: 1, newClusters: 1, printers: whole, jobs: one, wipes: 1}},
	{"larger: backup, tray, lost and wipe", bounds{terms: 2, newClusters: 1, jobs: one, lost: 1, wipes: 1}},
	{"larger: backup, head, a PDF, lost", bounds{terms: 2, newClusters: 1, heads: head, jobs: commands{pdf(2, 1)}, lost: 1}},
	{"larger: backup, twice, two terms", bounds{terms: 2, newClusters: 2, jobs: commands{pdf(2, 1)}, impatient: true}},
	{"backup, twice, move", orderly(bounds{terms: 1, newClusters: 2, printers: pair, jobs: moved.jobs, facts: moved.facts})},
	{"backup, pool of a tray and a head", orderly(bounds{terms: 1, newClusters: 1, printers: pool, heads: head, jobs: one, facts: commands{hold(1), release(1)}})},
	{"larger: backup, blind, reprint", bounds{terms: 2, newClusters: 1, printers: of(queue.Blind, "reprint"), jobs: one, exclusive: true, window: 1, lost: 1}},
	{"larger: backup, head, skip", bounds{terms: 2, newClusters: 1, printers: skips, heads: head, jobs: three, wipes: 1}},
	{"larger: backup, whole-job, twice", bounds{terms: 1, newClusters: 2, printers: whole, jobs: one, lost: 1}},
}

// backupBugs are the bugs of a restore. The last one is the rule's limit.
var backupBugs = []plantedBug{
	{"backup: jobs are not held", notHeld, []string{"R13: job"}, bounds{terms: 1, newClusters: 1, jobs: one}},
	{"backup: printers are not stopped", notStopped, []string{"R13: device"}, bounds{terms: 1, newClusters: 1, printers: blind, jobs: one, exclusive: true}},
	{"backup: job numbers do not jump", noJump, []string{"R13: the next job"}, bounds{terms: 1, newClusters: 1, facts: commands{submit(1, 1)}}},
	{"backup: adopted before it has answered", adoptsFirst, []string{"R13: unknown"}, bounds{terms: 1, newClusters: 1, jobs: one}},
	{"backup: a mark is trusted although the plan is lost", planTrusted, []string{"R13: missing"}, bounds{
		terms: 1, newClusters: 1, heads: head, jobs: commands{pdf(2, 1)},
	}},
	{"backup: a device with another epoch vouches", anyEpoch, []string{"R13: twice"}, bounds{terms: 1, newClusters: 1, jobs: one, wipes: 1}},
	{"backup: a device that a first restore has adopted vouches", anyEpoch, []string{"R13: twice"}, bounds{terms: 1, newClusters: 2, heads: head, jobs: one}},
	{"backup: the mark of another device of the pool", markOfAny, []string{"R13: missing"}, orderly(together)},
	{"backup: other printers' trays are not awaited", ownDevicesOnly, []string{"R13: twice"}, orderly(moved)},
	{"backup: a failed job counts as not printed", heldUnprinted, []string{"R13: twice"}, failing},
	{"backup: a tray lists an earlier epoch", listsAnyEpoch, []string{"R13: missing"}, orderly(renumbered)},
	{"backup: a tray that printed for a lost log vouches", renewForgotten, []string{"R13: missing"}, orderly(renumbered)},
	{"backup: moved to a head, and not promised", none, []string{"R13: twice"}, anyMove(orderly(movedToHead))},
}
