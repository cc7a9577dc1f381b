package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// withRuns lets the heads of a plan take units ahead, and adds long jobs just before faults.
func (p Plan) withRuns() Plan {
	r := rand.New(rand.NewPCG(p.Seed, 0x4a25))
	p.Runs, p.Mechanics = true, true
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind == RestoreDisks })
	events := slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind < firstFault })
	for range 3 + r.IntN(4) {
		s := events[r.IntN(len(events))]
		p.addStep(r, Submit, max(time.Second, s.At-time.Duration(r.Int64N(int64(time.Second)))), s.A).B |= 7 // eight pages
	}
	slices.SortStableFunc(p.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return p
}

// disturbRun now and then lets something happen while a head's printer has several units.
func (t *tray) disturbRun() {
	w := t.w
	if t.site == nil || !w.oneIn(12) {
		w.disturbAhead(t, t.head.unit.from)
		return
	}
	s := Step{For: w.between(time.Second, 3*time.Second), Kind: []Kind{KillAgent, CutLine}[w.random.IntN(2)], A: t.number, B: 1, C: w.random.IntN(4)}
	if t.head.unit.wholeJob() && w.oneIn(2) {
		s.Kind, s.For = []Kind{WipeAgent, RollBackAgent, RollBackAgent}[w.random.IntN(3)], s.For/4
	}
	w.after(w.between(0, 100*time.Millisecond), func() { w.siteStep(s) })
}
