package sim

import (
	"math/rand/v2"
	"testing"
	"time"

	"printq/queue"
)

// askPlan moves jobs with ask between two blind printers, while those lose power and the leader changes.
func askPlan(seed uint64) Plan {
	p := Plan{
		Seed: seed, Members: 3, Printers: 2, Devices: []DeviceKind{Blind, Blind}, Version: queue.Version,
		InDoubt: []string{"hold", "wait", "reprint", "skip"}[seed%4], Length: 40 * time.Second, asks: true,
	}
	r := rand.New(rand.NewPCG(seed, 0))
	for at := time.Second; at < p.Length; at += 2 * time.Second {
		p.addStep(r, Submit, at, r.IntN(2))
		then := at
		for _, kinds := range [][]Kind{{CrashBeforePrint, CrashAfterPrint}, {Move, ForceMove}, {Move, ForceMove}, {OutOfPaper, Kill, Transfer, Hold, Move}} {
			then += time.Duration(r.Int64N(int64(200 * time.Millisecond)))
			p.addStep(r, kinds[r.IntN(len(kinds))], then, r.IntN(1<<20))
		}
	}
	return p
}

func TestMoveAsks(t *testing.T) {
	if ranApart(t) {
		return
	}
	const seeds = 24
	runPlans(t, plansBy(t, seeds, askPlan), seeds, []string{"move asks, force=false", "move asks, force=true", "move asks, and a lost unit prints again"})
}

// askBugs break rule R29 for moves with ask.
var askBugs = []sourceBug{{
	name: "move-ignores-ask", old: "return d.job.Asks &&", new: "return !PLANTED && d.job.Asks &&", plan: askPlan, text: "nobody has counted",
}}
