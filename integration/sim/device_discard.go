package sim

import (
	"slices"
	"time"
)

// This file has what a plan with Discards adds: a stopped printer drops all its jobs because one was called off (rule R36).

// stopAndCallOff empties a printer, and calls off one of its jobs. The leader may die before or after the printer hears of that.
func (w *World) stopAndCallOff(t *tray, leader *member) {
	unlessHealed := func(from, to time.Duration, do func()) {
		w.after(w.between(from, to), func() {
			if !w.healed {
				do()
			}
		})
	}
	unlessHealed(0, 100*time.Millisecond, func() { t.inject(Step{For: w.between(200*time.Millisecond, 4*time.Second), Kind: OutOfPaper}) })
	unlessHealed(100*time.Millisecond, 300*time.Millisecond, func() {
		if jobs, c := bound(w.committed.drive(t.deviceID())), &w.clients; len(jobs) > 0 {
			job := jobs[w.random.IntN(len(jobs))].Job
			c.act([]Kind{Cancel, Hold}[w.random.IntN(2)], job, "")
			w.after(5*time.Second, func() { c.act(Release, job, "") })
		}
	})
	if w.oneIn(3) {
		unlessHealed(100*time.Millisecond, 500*time.Millisecond, func() { w.injectMidUnit(faultKill, t, leader) })
	}
}

// discardSingles drops the single labels of a stopped printer, and reports whether it had any. The first one is spoiled, and counted.
// It returns the other attempts, which had not begun.
func (p *plainPrinter) discardSingles() (unprinted []uint64, ok bool) {
	if !p.w.plan.Discards || !p.outOfPaper || p.singles == 0 || len(p.buffer) == 0 {
		return nil, false
	}
	for _, i := range p.buffer {
		if i.attempt != p.buffer[0].attempt {
			unprinted = append(unprinted, i.attempt)
		}
	}
	if p.counter++; p.countsLabels() && p.counter == p.countDue {
		p.w.counts.add("discard: the count is full")
	}
	p.buffer = nil
	p.notifyIdle()
	return unprinted, true
}

// discardFollowers saves that a head's printer has dropped the jobs after the one that was printing.
func (h *head) discardFollowers() {
	h.recent = slices.Clone(h.recent)
	for i, m := range h.recent {
		h.recent[i].Discarded = m.Discarded || m.Attempt != h.unit.unit.Attempt && h.has(m.Attempt)
	}
}
