package model

import (
	"slices"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/queue"
)

// A bug is one deviation from the rules.
type bug int

const (
	none bug = iota
	// Bugs of the device.
	noFence      // prints everything
	noToken      // accepts every token
	noAttempt    // its mark names the job, not the attempt
	noOrder      // accepts pages of an earlier attempt
	noCopy       // its mark names the page, not the copy
	noFirst      // accepts an attempt only from page 1 on
	forgetsClose // does not remember the close of an attempt that it has not seen
	noEpoch      // keeps its epoch when it loses its mark
	twoNames     // has a different identity under each of its URIs
	oneStep      // a whole-job device that prints before it has returned an id
	reconnects   // a broken connection is replaced under the same claim
	// Bugs of the driver.
	oldMark       // resumes with the mark that the device had when the term began
	hasty         // does not wait until its Resume is committed
	trusting      // treats a page without an answer as printed
	noIntent      // does not announce units
	intentLate    // announces units after it has sent them
	intentHasty   // does not wait until its Intent is committed
	documentEarly // does not wait until its Remote is committed
	planHasty     // does not wait until its Plan is committed
	noAbort       // goes on with an attempt that the log has ended (no R15)
	neverRestarts // trusts the counter of a device that has restarted (no R20)
	resubmits     // sends a job again that the device has forgotten
	// A bug of the log.
	noTag // an old leader's decision commits with the tag of the new term (no R1)
	// Bugs of the state machine.
	anyToken         // accepts every token (no R5 for tokens)
	noDoneAttempt    // Done ends whatever the device is printing (no R5 for Done)
	resumeTwice      // a claim can be resumed more than once
	anyMark          // treats every mark as one of the recovering attempt
	unbound          // a recovering job can go to another device
	moveAtOnce       // a move does not wait until the attempt is closed
	noForcedClose    // an attempt that was moved by force is not closed
	resolveCloses    // resolving a job removes the pending close
	resolveEarly     // a resolved job starts one page too early
	policyFromStart  // what is in doubt restarts from the beginning
	policyTooFar     // skip leaves out one unit too many
	lateDoubt        // the first unit that was not recorded is not in doubt
	alwaysClear      // assumes that no unit was begun that is not known to be out
	tornIsWhole      // a counted page is always whole
	keepsTaken       // a device that ends the connection still prints what it received
	countsBack       // assumes that a counter never goes back
	lastRemote       // the last id of an attempt wins
	yieldsAnnounced  // a device can give back units that were announced
	classForgets     // a device that changes its class has nothing under way
	noRevoke         // a new term does not void claims (no R2)
	lastFirst        // the newest job starts first
	noHistory        // what a device has printed for a log that is gone stops nothing (no R10)
	noReserve        // an interrupted job gives its device up (no R11)
	reserveEndsEarly // an answered job waits for its turn
	noInside         // a job that goes on behind others does not name them
	withdrawsBlindly // takes a job from a fenced device, whatever that has printed
	noKey            // an action ignores its key (no R12)
	anyCount         // an answer may count what was never sent (no R25)
	triesForever     // reprint does not count its tries (no R27)
	skipsOne         // skip leaves out only the first unit of a doubt
	startsOver       // every release starts over (no R29)
	// Bugs of jobs ahead (R36).
	confirmsPrefix // a page counter that is short confirms the first jobs
	ignoresDue     // a label count is reported whatever has arrived
	keepsDue       // the due count stays while the next label arrives
	keepsCounter   // the counter that a follower expects holds although a job ahead has ended in doubt
	neverTorn      // a broken connection tears no job ahead
	// Bugs of a site (R23, R24).
	cutIsUnsent  // a unit whose tunnel has ended never arrives
	savesLate    // the agent does not save that a unit is begun
	answersEarly // it closes an attempt while the printer has units of it
	staysOpen    // it serves a claim from before its restart
	noReached    // the log does not keep the last recorded unit
	// Bugs of an agent's window (R37).
	savesFirstOnly // it does not save how far it has sent
	sentIsOut      // it reports what it has sent as out
	takesGap       // it takes a unit after those that it has dropped
	stopDoubtsOne  // the log ignores how far the doubt of a closed attempt reaches
	markConfirms   // the log takes all jobs before a closed mark for out
	// Bugs of a restore (R13).
	notHeld        // unfinished jobs go on
	notStopped     // printers go on
	noJump         // job numbers go on
	adoptsFirst    // a device is adopted before it has answered
	planTrusted    // a mark counts the log's units, although a plan may be lost
	anyEpoch       // a device that has lost its memory vouches
	markOfAny      // a mark is that of every job whose attempt has its number
	ownDevicesOnly // a job does not wait for the trays of other printers
	heldUnprinted  // a held job forgets its progress
	listsAnyEpoch  // a tray's traces of an earlier epoch count
	renewForgotten // a tray that has printed for a log that is gone vouches
)

type plantedBug struct {
	name  string
	bug   bug
	finds []string // one of these must find it
	bounds
}

// bugs lists the bugs with the checks that must find them, in about the smallest bounds in which they show.
//
// Some are found only by the check that is closest to them: a fence that ignores tokens, a log without R1, a device
// under two names. Other rules protect the paper from them, at least within these bounds.
var bugs = []plantedBug{
	{"a device without a fence", noFence, []string{"inv 5", "inv 6"}, bounds{terms: 2, jobs: two, paperOnly: true}},
	{"a fence that ignores the token", noToken, []string{"inv 4"}, bounds{terms: 2, jobs: two}},
	{"a mark without the attempt", noAttempt, []string{"inv 6", "inv 7"}, bounds{
		terms: 1, jobs: one, facts: commands{hold(1), startOver(1)},
	}},
	{"a mark without the copy", noCopy, []string{"inv 7"}, bounds{terms: 1, jobs: commands{submit(2, 2)}}},
	{"a fence that takes an earlier attempt", noOrder, []string{"R9"}, bounds{terms: 1, jobs: two, lost: 1, facts: commands{cancel(1)}}},
	{"a fence for attempts that begin with page 1", noFirst, []string{"inv 14"}, bounds{
		terms: 1, jobs: one, facts: commands{reprintFrom(1, 2)},
	}},
	{"a close that is not remembered", forgetsClose, []string{"R9"}, bounds{
		terms: 1, jobs: two, facts: commands{cancel(1)}, lost: 1,
	}},
	{"an epoch that outlives the mark", noEpoch, []string{"inv 6", "inv 7"}, bounds{terms: 2, jobs: two, wipes: 1}},
	{"decisions of an old leader taken for the new one's", noTag, []string{"inv 3"}, bounds{terms: 2, jobs: two}},
	{"a resume with a mark from before the open", oldMark, []string{"inv 15"}, bounds{terms: 2, jobs: two, reclaims: 1}},
	{"a driver that sends before its resume commits", hasty, []string{"inv"}, bounds{terms: 2, jobs: two, wipes: 1}},
	{"a driver that prints before its plan commits", planHasty, []string{"inv 6"}, bounds{terms: 1, jobs: commands{pdf(2, 1)}}},
	{"a driver that takes a lost page for printed", trusting, []string{"inv 6", "inv 7"}, bounds{terms: 1, jobs: two, lost: 1}},
	{"the same device twice in a pool", twoNames, []string{"R10"}, bounds{terms: 1, printers: alias, jobs: two}},
	{"one device in two printers", twoNames, []string{"R10"}, bounds{terms: 1, printers: shared, jobs: commands{submit(2, 1), submitTo("q", 2, 1)}}},
	{"a move at once", moveAtOnce, []string{"R9"}, bounds{terms: 1, printers: pair, jobs: one, facts: commands{move(1, "q")}}},
	{"a forced move without a close", noForcedClose, []string{"R9"}, bounds{
		terms: 1, printers: pair, jobs: two, facts: commands{force(1, "q"), submit(1, 1)},
	}},
	{"a job that recovers given to another device of the pool", unbound, []string{"inv 6"}, bounds{
		terms: 2, printers: pool, jobs: one, paperOnly: true,
	}},
	{"a resolve that forgets what is to be closed", resolveCloses, []string{"R9"}, bounds{
		terms: 1, printers: pair, jobs: one, facts: commands{force(1, "q"), hold(1), resolveFrom(1, 1), move(1, "p")},
	}},
	{"a mark of another attempt taken for the one that goes on in the middle", anyMark, []string{"inv 6", "inv 7"}, bounds{
		terms: 2, jobs: commands{submit(3, 1)}, facts: commands{hold(1), resolveFrom(1, 2)},
	}},
	{"a resolved job that begins a page too early", resolveEarly, []string{"inv 6"}, bounds{
		terms: 1, jobs: one, facts: commands{hold(1), resolveFrom(1, 2)},
	}},
	{"what is in doubt printed again with what is not", policyFromStart, []string{"inv 6"}, bounds{
		terms: 1, printers: again, jobs: one, wipes: 1,
	}},
	{"a unit skipped that was not in doubt", policyTooFar, []string{"inv 6"}, bounds{
		terms: 1, printers: of(queue.Blind, "skip"), jobs: three, exclusive: true, window: 1, lost: 1,
	}},
	{"a doubt that leaves out a page", lateDoubt, []string{"inv 8"}, bounds{terms: 1, jobs: one, wipes: 1}},
	{"a log that went back, and a page twice", noHistory, []string{"inv 6"}, bounds{terms: 1, jobs: one, restored: 1}},
	{"a log that went back, and a job completed that never printed", noHistory, []string{"inv 6: job 1 is completed, and unit 1 never came out"}, bounds{
		terms: 2, restored: 1, facts: commands{submit(1, 1), submit(1, 1)}, missingOnly: true,
	}},
	{"a log that went back, and the job goes to another device: not promised", none, []string{"inv 6"}, bounds{
		terms: 1, printers: pool, jobs: one, restored: 1,
	}},
	{"a log that went back, and a device that forgot its mark: not promised", none, []string{"inv 6"}, bounds{
		terms: 1, jobs: one, restored: 1, wipes: 1,
	}},
	{"the last job first", lastFirst, []string{"inv 9"}, bounds{terms: 1, jobs: two}},
	{"a decision with any token", anyToken, []string{"inv 15"}, bounds{terms: 1, jobs: two, duplicated: 1, reclaims: 1}},
	{"a claim that is resumed twice", resumeTwice, []string{"inv 15"}, bounds{terms: 1, jobs: two, duplicated: 1}},
	{"a done without its attempt", noDoneAttempt, []string{"inv 6", "inv 7"}, bounds{terms: 1, jobs: two, duplicated: 1}},
	{"claims that outlive their term", noRevoke, []string{"inv 4"}, bounds{terms: 2, jobs: one}},
	{"a job in doubt that gives its device up", noReserve, []string{"inv 16"}, interrupted(blind, resolvePrinted(1, 1))},
	{"a failed job that gives its device up", noReserve, []string{"inv 16"}, bounds{terms: 1, jobs: short, damaged: 1, facts: commands{resolvePrinted(1, 1)}}},
	{"an answered job that waits for its turn", reserveEndsEarly, []string{"inv 16"}, bounds{
		terms: 1, printers: blind, jobs: commands{held(submit(1, 1)), submit(2, 1)}, exclusive: true, window: 1, lost: 1,
		facts: commands{release(1), resolvePrinted(2, 1)},
	}},
	{"a job that does not name those inside it", noInside, []string{"inv 16"}, interrupted(blind, stepAside(1), resolvePrinted(1, 1))},
	{"an answer that ignores its key", noKey, []string{"inv 17"}, answeredTwice},
	// Devices without a fence.
	{"blind: no intent", noIntent, []string{"inv 8"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true}},
	{"blind: an intent after the page", intentLate, []string{"inv 8"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true}},
	{"blind: a page before its intent commits", intentHasty, []string{"inv 8"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true}},
	{"blind: a connection made anew after the intent", reconnects, []string{"inv 8", "inv 5"}, bounds{
		terms: 2, printers: of(queue.Blind, "reprint"), jobs: one, exclusive: true,
	}},
	{"blind: before is always clear", alwaysClear, []string{"inv 6", "inv 8"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true, lost: 1}},
	{"blind: decisions of an old leader", noTag, []string{"inv 3"}, bounds{terms: 2, printers: blind, jobs: one, exclusive: true}},
	{"blind: claims that outlive their term", noRevoke, []string{"inv 4"}, bounds{terms: 2, printers: blind, jobs: one, exclusive: true}},
	{"blind: a done without its attempt", noDoneAttempt, []string{"inv"}, bounds{terms: 1, printers: blind, jobs: two, exclusive: true, duplicated: 1}},
	{"blind: a decision with any token", anyToken, []string{"inv"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true, duplicated: 1, reclaims: 1, lag: true}},
	{"blind: what was announced is given back", yieldsAnnounced, []string{"inv 8"}, bounds{terms: 1, printers: blind, jobs: one, exclusive: true}},
	{"blind, several at once, and pages not to be mixed", none, []string{"inv 5", "inv 6"}, bounds{
		terms: 2, printers: of(queue.Blind, "reprint"), jobs: one, lost: 1, unmixed: true,
	}},
	{"counted: a connection made anew after the intent", reconnects, []string{"inv"}, bounds{terms: 2, printers: counted, jobs: one, exclusive: true}},
	{"counted: a torn page is whole", tornIsWhole, []string{"inv 7", "inv 8"}, bounds{terms: 1, printers: counted, jobs: one, exclusive: true, lost: 1}},
	{"counted: what was taken is kept", keepsTaken, []string{"inv 7", "inv 8"}, bounds{terms: 1, printers: counted, jobs: one, exclusive: true, lost: 1}},
	{"counted: a counter never goes back", countsBack, []string{"inv"}, bounds{terms: 1, printers: counted, jobs: two, exclusive: true, lost: 1, wipes: 1}},
	{"counted: a restart loses no counts", neverRestarts, []string{"inv 6", "inv 8"}, bounds{terms: 1, printers: counted, jobs: one, exclusive: true, lost: 1, restarts: 1}},
	{"counted: what another class had on its way", classForgets, []string{"inv 6", "inv 8"}, bounds{
		terms: 2, printers: counted, jobs: one, exclusive: true, lost: 1, becomeBlind: 1,
	}},
	{"counted, several at once: not exact, and not promised", none, []string{"inv"}, bounds{terms: 2, printers: counted, jobs: two, lost: 1}},
	{"whole-job: one step", oneStep, []string{"R4"}, bounds{terms: 1, printers: whole, jobs: one}},
	{"whole-job: the last id wins", lastRemote, []string{"R4"}, bounds{terms: 1, printers: whole, jobs: one}},
	{"whole-job: a document before its id commits", documentEarly, []string{"R4"}, bounds{terms: 1, printers: whole, jobs: one}},
	{"whole-job: what is forgotten goes there again", resubmits, []string{"inv 8", "inv 6"}, bounds{terms: 1, printers: whole, jobs: one, wipes: 1}},
}

// TestBugsAreFound checks that the search finds every bug.
func TestBugsAreFound(t *testing.T) {
	testsize.NeedFull(t, "searches 200,000 states for each bug")
	for _, b := range slices.Concat(bugs, outageBugs, policyBugs, backupBugs, aheadBugs, siteBugs, runBugs, followBugs) {
		t.Run(b.name, func(t *testing.T) {
			t.Parallel()
			b.states = 200_000
			r := newModel(b.bounds, b.bug).search()
			t.Logf("%s: %v: %s", b.name, r, r.fault)
			for _, line := range r.trace {
				t.Log("  ", line)
			}
			if r.stuck > 0 {
				r.fault = "inv 14"
			}
			for _, want := range b.finds {
				if strings.HasPrefix(r.fault, want) {
					return
				}
			}
			t.Errorf("found %q, want one of %q", r.fault, b.finds)
		})
	}
}
