package sim

import (
	"slices"
	"time"

	"printq/queue"
)

// This file has what a plan with Discards adds: a stopped printer drops all its jobs because one was called off (rule R36).
// People also cancel labels at its panel, and its label count may become distrusted.

// stopAndCallOff empties a printer, and calls off one of its jobs. The leader may die or hand over before or after the printer hears of that.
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
		if w.oneIn(4) {
			if t.plain.cancelAtPanel(); w.oneIn(2) {
				return
			}
		}
		if jobs, c := bound(w.committed.drive(t.deviceID())), &w.clients; len(jobs) > 0 {
			job := jobs[w.random.IntN(len(jobs))].Job
			c.act([]Kind{Cancel, Hold}[w.random.IntN(2)], job, "")
			w.after(5*time.Second, func() { c.act(Release, job, "") })
		}
	})
	if w.oneIn(3) {
		unlessHealed(100*time.Millisecond, 500*time.Millisecond, func() { w.injectMidUnit(faultKill, t, leader) })
	} else if w.oneIn(4) {
		unlessHealed(0, 300*time.Millisecond, func() { w.injectTransfer(Step{C: 1}) })
	}
}

// stopInOnlyLabel empties a printer that has one label, kills the leader, and cancels the job. The next leader drops the label, and
// then finds a count that includes it.
func (w *World) stopInOnlyLabel(t *tray, leader *member, job uint64) {
	w.after(0, func() {
		if !w.healed && leader != nil {
			t.inject(Step{For: 5 * time.Second, Kind: OutOfPaper})
			w.injectMidUnit(faultKill, t, leader)
			w.after(w.between(2*time.Second, 4*time.Second), func() { w.clients.act(Cancel, job, "") })
		}
	})
}

// discardSingles drops the single labels of a stopped printer, and reports whether it had any. The first one is spoiled and counted,
// unless the roll has ended just before it. It returns the attempts whose dropped labels had not begun.
func (p *plainPrinter) discardSingles(betweenLabels bool) (unprinted []uint64, ok bool) {
	if !p.w.plan.Discards || !p.outOfPaper || p.singles == 0 || len(p.buffer) == 0 {
		return nil, false
	}
	if b := p.buffer[0].batch; b != nil && b.to-b.from > 1 {
		return nil, false
	}
	for _, i := range p.buffer {
		if i.attempt != p.buffer[0].attempt || betweenLabels {
			unprinted = append(unprinted, i.attempt)
		}
	}
	if !betweenLabels {
		p.counter++
	}
	if p.countsLabels() && p.counter == p.countDue {
		p.w.counts.add("discard: the count is full")
	}
	p.buffer = nil
	p.cancels++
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

// cancelAtPanel drops the first job of a stopped label printer, or all of them. The driver notices that they are missing.
func (p *plainPrinter) cancelAtPanel() {
	if p == nil || !p.outOfPaper || p.singles == 0 {
		return
	}
	all := p.w.oneIn(2)
	for n, i := range p.buffer {
		if (all || n == 0) && i.execution != nil && i.execution.op.MayPass && unitsOf(i.execution.op.Work) == 1 && i.batch.left() <= 1 {
			p.buffer[n].dropped = true
			p.w.committed.notePanel(p.buffer[n:])
			p.clearedUpTo = p.buffer[len(p.buffer)-1].attempt
			p.cancels++
			p.w.counts.add("discard: canceled at the panel, " + p.model())
		}
	}
}

// maybeDistrust now and then stops the use of an idle printer's label count. The next claim finds a blind device.
func (p *plainPrinter) maybeDistrust() {
	if w := p.w; w.plan.Discards && !w.healed && p.countsLabels() && p.singles > 0 && w.oneIn(60) {
		p.class, p.distrusted = queue.Blind, true
		w.counts.add("discard: the count is distrusted")
	}
}

// watchSingles is called when a claim has connected. The function returns device.Drain.Intact.
func (p *plainPrinter) watchSingles() func() bool {
	running, cancels := p.w.plan.Discards && p.countsLabels() && len(p.buffer) > 1 && !p.outOfPaper, p.cancels
	return func() bool { return running && p.cancels == cancels }
}
