package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"printq/queue"
)

// withAhead gives a plan printers that take several jobs at once, and bursts of jobs for them.
func (p Plan) withAhead() Plan {
	r := rand.New(rand.NewPCG(p.Seed, 0xa4ead))
	p.Ahead, p.Mechanics = true, true
	p.Labels = p.Version == queue.Version && r.IntN(3) > 0
	p.Quantities = p.Labels && r.IntN(2) == 0
	p.Checks = p.Version == queue.Version && r.IntN(6) == 0
	if r.IntN(6) > 0 { // nothing follows under reprint and skip
		p.InDoubt = []string{"", "hold"}[r.IntN(2)]
	}
	kinds := []DeviceKind{Counted, Counted, Spooler}
	if p.Labels {
		kinds = append(kinds, Counted, Blind, Blind)
	}
	p.Devices = nil
	for range p.Printers + 1 {
		p.Devices = append(p.Devices, kinds[r.IntN(len(kinds))])
	}
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind == RestoreDisks })
	return p.withBursts(r)
}

// withFollowers adds such bursts to a plan whose heads take units ahead.
func (p Plan) withFollowers() Plan {
	r := rand.New(rand.NewPCG(p.Seed, 0xf0110))
	if p.Ahead = true; r.IntN(6) > 0 {
		p.InDoubt = []string{"", "hold"}[r.IntN(2)]
	}
	return p.withBursts(r)
}

// withBursts adds bursts of jobs. Half of them begin just before a fault.
func (p Plan) withBursts(r *rand.Rand) Plan {
	p.Steps = slices.Clone(p.Steps)
	events := slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Kind < firstFault })
	for range 2 + r.IntN(3) {
		s := events[r.IntN(len(events))]
		p.addBurst(r, max(time.Second, s.At-time.Duration(r.Int64N(int64(time.Second)))), s.A)
		p.addBurst(r, time.Second+time.Duration(r.Int64N(int64(p.Length))), r.IntN(p.Printers))
	}
	slices.SortStableFunc(p.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return p
}

// addBurst sends a printer jobs of which most are one sheet, with the same format and options.
func (p *Plan) addBurst(r *rand.Rand, at time.Duration, printer int) {
	oneSheet := 8 * r.IntN(1<<17)
	for range 6 + r.IntN(12) {
		at += time.Duration(r.Int64N(int64(60 * time.Millisecond)))
		if s := p.addStep(r, Submit, at, printer); r.IntN(8) > 0 {
			s.B, s.C = oneSheet, 11*s.C // without a time to live
			if p.Sheets && p.Runs {     // heads are slow
				s.B += r.IntN(3)
			} else if p.Sheets {
				s.B += r.IntN(8)
			}
		}
	}
}

// disturbAhead now and then lets something happen while a printer has several jobs or labels, and reports whether it does.
func (w *World) disturbAhead(t *tray, leader *member) bool {
	d := w.committed.drive(t.deviceID())
	rarity := 6
	if t.head != nil && t.head.unit.wholeJob() {
		rarity = 3
	}
	if w.healed || leader == nil || d == nil || d.Oldest() == nil || !w.oneIn(rarity) {
		return false
	}
	jobs := bound(d)
	job, c := jobs[w.random.IntN(len(jobs))].Job, &w.clients
	kinds := []Kind{Cancel, Hold, Move, ForceCancel, ForceHold, ForceMove, OutOfPaper, OutOfPaper, CutMidUnit, Transfer, Kill, Kill, FaultMidUnit, FaultMidUnit}
	if w.plan.Discards && t.plain != nil && w.oneIn(6) {
		return w.injectTransfer(Step{C: 1})
	}
	if w.plan.Discards && !w.oneIn(3) {
		w.stopAndCallOff(t, leader)
		return true
	}
	w.after(w.between(0, 100*time.Millisecond), func() {
		s := Step{For: w.between(time.Second, 3*time.Second), Kind: kinds[w.random.IntN(len(kinds))], B: w.random.IntN(60)}
		if w.healed {
			return
		}
		switch s.Kind {
		case OutOfPaper, CutMidUnit:
			if t.inject(s); !w.oneIn(3) {
				c.act(Cancel, job, "")
			}
		case Transfer:
			w.execute(s)
		case Kill:
			w.injectMidUnit(faultKill, t, leader)
		case FaultMidUnit:
			w.injectMidUnit(midUnitFault(1+s.B%int(midUnitFaults-1)), t, leader)
		default:
			c.act(s.Kind, job, c.printer(s.B))
			w.after(s.For, func() { c.act(Release, job, "") })
		}
	})
	return true
}
