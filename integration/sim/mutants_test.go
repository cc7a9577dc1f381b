package sim

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
)

var update = flag.Bool("update", false, "find new seeds for the mutants that their known seed no longer catches, and store them")

// A plantedBug is a bug at a seam between production code and the world, which the checks must find.
type plantedBug struct {
	name   string
	mutant Mutant
	// focus are faults under which the bug shows. They are added to every plan.
	focus []Kind
	// plan replaces the random plans.
	plan func(seed uint64) Plan
	// without is the mutant without the bug. The seed that finds the bug must pass with it.
	without Mutant
	// invariant is the one that must be violated, with a message that contains text. 0 stands for any.
	invariant int
	text      string
}

var mutants = []plantedBug{
	// The naive design: whoever holds a lock with a timeout drives the device, checks the lock before each job, and
	// sends no token. Pages of two jobs get mixed.
	{name: "leader-through-a-lock", mutant: Mutant{Lock: 3 * time.Second}.with(unfenced), focus: []Kind{Pause, SlowGoroutines, OldLeaderOnly}, invariant: 5, text: "mixed"},
	{name: "driver-without-its-local-check", mutant: Mutant{NoLocalCheck: true}.with(unfenced), without: unfenced, focus: []Kind{OldLeaderOnly, Isolate}},
	{name: "device-without-fence", mutant: Mutant{}.with(unfenced), focus: []Kind{DelayFrames, DuplicateFrames}},
	{name: "mark-without-attempt", mutant: Mutant{Print: printByJob}, plan: startOverPlan, invariant: 6},
	{name: "mark-without-copy", mutant: Mutant{Print: printByPage}},
	{name: "no-epoch", mutant: Mutant{NoEpoch: true}, focus: []Kind{Forget, Forget, Kill}},
	{name: "close-not-remembered", mutant: Mutant{Close: closeForgotten}, focus: []Kind{DelayFrames, Cancel, Hold}},
	{name: "token-without-index", mutant: Mutant{Open: openTerm, Print: printTerm, Close: closeTerm}, focus: []Kind{DelayFrames, Forget}},

	{name: "no-tag", mutant: Mutant{Stale: staleCounts, TagsUnseen: true}.with(unfenced), without: unfenced, focus: []Kind{StaleDecision, StaleDecision, Kill}},
	{name: "void-decision-that-changes-state", mutant: Mutant{Stale: staleCounts}, focus: []Kind{StaleDecision, Kill}},
	{name: "resume-with-an-old-mark", mutant: Mutant{Decide: oldMark}, focus: []Kind{Kill, Transfer}},
	{name: "done-without-its-attempt", mutant: Mutant{Decide: doneTwice}, focus: []Kind{SlowGoroutines}},
	{name: "progress-before-the-device-says-so", mutant: Mutant{Decide: earlyProgress}},
	{name: "clear-though-a-unit-was-begun", mutant: Mutant{Decide: alwaysClear}, invariant: 8},
	{name: "silent-printer-reclaimed", mutant: Mutant{ReclaimsSilent: true}, plan: silentPlan, invariant: 8, text: "neither came out"},
	{name: "replay-that-drives-a-device", mutant: Mutant{ReplayDrives: true, NoLocalCheck: true}, focus: []Kind{Kill}},

	{name: "acknowledge-before-sync", mutant: Mutant{NoSync: true}, focus: []Kind{Power, RestartAll}},
	{name: "applied-index-outside-the-transaction", mutant: Mutant{Commit: commitHeadFirst}, focus: []Kind{Kill}},
	{name: "compaction-past-a-live-document", mutant: Mutant{NoRetain: true}, focus: []Kind{PausePrinter}},
	{name: "snapshot-without-documents", mutant: Mutant{NoDocuments: true}, focus: []Kind{Isolate, Hold}},
	{name: "hash-not-checked", mutant: Mutant{NoHash: true}, focus: []Kind{Flip, Hang, PausePrinter}},
	{name: "wiped-disk-comes-back-and-votes", mutant: Mutant{WipedReturns: true}, focus: []Kind{Wipe, Isolate}},
	{name: "lease-reads", mutant: Mutant{LeaseReads: true}, focus: []Kind{Pause, Read, Read, Read, Isolate}},
	{name: "retry-without-key", mutant: Mutant{NoKey: true}, focus: []Kind{Kill, LoseFrames}},
	{name: "promises-forgotten-at-a-restart", mutant: Mutant{ForgetsPromises: true}, focus: []Kind{RollBack}, invariant: rollbackInvariant, text: "had acknowledged"},
	{name: "quarantine-forgotten-at-a-restart", mutant: Mutant{ForgetsQuarantine: true}, focus: []Kind{Fork, Kill}, invariant: rollbackInvariant, text: "is quarantined"},

	// These show only in client histories: a write that was reported as "nothing stored", a read older than it claims,
	// a request that was carried out twice.
	{name: "lease-reads-by-history", mutant: Mutant{HistoriesOnly: true, LeaseReads: true}, focus: []Kind{Pause, Read, Read, SetPrinter, SetPrinter, Isolate}, invariant: 13},
	{name: "stale-read-given-as-linearizable", mutant: Mutant{HistoriesOnly: true, StaleReads: true}, focus: []Kind{Read, SetPrinter}, invariant: 13},
	{name: "retry-without-key-by-history", mutant: Mutant{HistoriesOnly: true, NoKey: true}, focus: []Kind{Kill, LoseFrames}, invariant: 13},
	{name: "unknown-told-as-nothing-stored", mutant: Mutant{HistoriesOnly: true, UnknownAsNone: true}, focus: []Kind{Kill, Isolate, SetPrinter}, invariant: 13},
	{name: "acknowledged-when-proposed", mutant: Mutant{HistoriesOnly: true, AnswerEarly: true}, focus: []Kind{SetPrinter, Isolate}, invariant: 13},
}

// TestMutants shows that the checks find bugs.
func TestMutants(t *testing.T) {
	testsize.NeedFull(t, "it simulates each planted bug")
	for _, b := range mutants {
		t.Run(b.name, func(t *testing.T) {
			search(t, b.name, func(seed uint64) *Violation {
				p := PlanOf(seed, b.focus...)
				if b.plan != nil {
					p = b.plan(seed)
				}
				v := run(t, p, b.mutant).Violation
				if v == nil || b.invariant != 0 && v.Invariant != b.invariant || !strings.Contains(v.Text, b.text) ||
					run(t, p, b.without).Violation != nil {
					return nil
				}
				return v
			})
		})
	}
}

// mostSeeds are tried for one mutant at most.
const mostSeeds = 3000

// search looks for a seed on which caught returns a violation. It tries the known seed in testdata/mutants first.
// Any change to production code can make that seed stale, so search then tries up to mostSeeds others. There is no time
// limit, because the result must not depend on the speed of the machine.
func search(t *testing.T, name string, caught func(seed uint64) *Violation) {
	t.Helper()
	file := filepath.Join("testdata", "mutants", name)
	b, _ := os.ReadFile(file)
	known, _ := strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64) // 0: there is none yet
	if known > 0 {
		if v := caught(known); v != nil {
			t.Logf("seed %d: %.300v", known, v)
			return
		}
	}
	for seed := uint64(1); seed <= mostSeeds; seed++ {
		v := caught(seed)
		if v == nil {
			continue
		}
		t.Logf("seed %d: %.300v", seed, v)
		if *update {
			write(t, file, fmt.Appendln(nil, seed))
		} else {
			t.Logf("seed %d no longer finds it: PRINTQ_FULL=1 go test ./integration/sim -run Mutants -update stores new seeds", known)
		}
		return
	}
	t.Errorf("the bug is not found, neither by its known seed %d nor by the first %d seeds", known, mostSeeds)
}
