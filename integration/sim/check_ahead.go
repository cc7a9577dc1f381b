package sim

import (
	"slices"
	"time"

	"printq/printer/document"
	"printq/queue"
)

// This file checks rule R36.
const aheadInvariant = 43

// bound returns the open attempts of a device, which may be nil, in the order of their paper.
func bound(d *queue.Drive) []*queue.Work {
	switch {
	case d == nil:
		return nil
	case d.Work == nil:
		return d.Ahead()
	}
	return append(slices.Clip(d.Ahead()), d.Work)
}

func hasAttempt(d *queue.Drive, attempt uint64) bool {
	return slices.ContainsFunc(bound(d), func(w *queue.Work) bool { return w.Attempt == attempt })
}

// checkFollower checks a job that begins while its device has others.
func (h *committedLog) checkFollower(l line, began *queue.Job) {
	w, d := h.w, h.drive(l.Device)
	if len(d.Ahead()) == 0 {
		return
	}
	t := w.trayAt(d.URI)
	if n := len(bound(d)); n > t.capacity() {
		w.violated(aheadInvariant, "device %d is given %d jobs, which is more than its window", l.Device, n)
	} else if n == t.capacity() {
		w.counts.add("ahead: window is full")
	}
	if n := len(bound(d)); t.jobs > 0 && n > t.jobs {
		w.violated(aheadInvariant, "device %d is given %d jobs, which is more than its URI allows", l.Device, n)
	} else if n == t.jobs && n < t.capacity() {
		w.counts.add("ahead: limit of jobs is reached")
	}
	for _, x := range bound(d) {
		j := h.job(x.Job)
		hasTime := j.Format == document.ZPL && (j.Id != l.Job || time.Unix(0, j.Submitted.Time+j.Ttl).Sub(h.state.Time()) > 15*time.Second)
		if j.Ttl > 0 {
			w.counts.add("ahead: label has a time to live")
		}
		if policy := h.state.Settings(j.Printer).InDoubt; j.Ttl > 0 && !hasTime || j.Released != 0 || tied(j) || x.Check || policy == "reprint" || policy == "skip" {
			w.violated(aheadInvariant, "job %d shares device %d, but must have it to itself", j.Id, l.Device)
		}
	}
	jobs := slices.Collect(h.state.LiveJobs(0))
	for _, x := range h.drives {
		if x.Printer != d.Printer || x.Device == d.Device || w.plan.Pooling == "standby" {
			continue
		}
		w.counts.add("ahead: job follows in a pool")
		untried := x.Adopt && h.state.Device(x.Device).OutOfOrder // it has not worked since it gave a job back
		if x.Oldest() == nil && !h.down(&x) && !untried && !reserved(&x, jobs) && h.mayGet(&x, began) {
			w.violated(aheadInvariant, "job %d is stacked in device %d beside an empty one: %s", l.Job, l.Device, describe(x))
		}
	}
}

// checkInside compares a unit that arrives with those that the printer has already.
func (h *committedLog) checkInside(p *plainPrinter, next printedUnit) {
	w := h.w
	p.checkSettings(next)
	if w.plan.Discards && len(p.buffer) == 0 && p.countsLabels() && h.oneSheet(next.job) && w.oneIn(8) {
		w.stopInOnlyLabel(p.tray, h.leaders[h.state.Term()].member, next.job)
	}
	if !w.plan.Ahead || len(p.buffer) == 0 || p.class == queue.Blind && !p.confirms() {
		return
	}
	if p.class != queue.WholeJob && len(p.buffer) >= p.capacity() {
		w.violated(aheadInvariant, "device %d has %d units, which is more than its window", p.tray.number, len(p.buffer)+1)
	}
	follows := false
	for _, i := range p.buffer {
		if i.attempt == next.attempt || p.class == queue.WholeJob && (h.hasEnded(i) || h.hasEnded(next)) { // a spooler is told later
			continue
		}
		follows = true
		h.checkPair(p.tray, i.job, next.job)
	}
	if follows && w.plan.drivers && p.singles > 0 && w.oneIn(4) {
		w.stopUntilExpired(p.tray)
	}
	switch {
	case follows:
		w.counts.add("ahead: job follows, " + p.model())
	case p.singles > 0:
		w.counts.add("ahead: label slides, " + p.model())
	}
	if follows || p.singles > 0 && w.oneIn(3) {
		w.disturbAhead(p.tray, h.leaders[h.state.Term()].member)
	}
}

// checkPair checks two jobs that are in a printer at once.
func (h *committedLog) checkPair(t *tray, a, b uint64) {
	if h.oneSheet(a) && h.oneSheet(b) {
		return
	}
	h.w.counts.add("ahead: several sheets, " + t.model())
	if min(h.job(a).Edition, h.job(b).Edition) < queue.TextEdition {
		h.w.violated(aheadInvariant, "device %d has jobs %d and %d at once, and one of them has several sheets", t.number, a, b)
	}
}

func (h *committedLog) hasEnded(i printedUnit) bool {
	return h.attempts[attemptKey{i.job, i.attempt}].ended != 0
}

func (h *committedLog) oneSheet(job uint64) bool {
	j := h.job(job)
	return j.Units*j.Copies == 1 && j.Pages <= 1
}

// observeTogether notes which attempts a new doubt names. They must include those that the same entry has put in doubt at a stream,
// and those that share a head's printer with it.
func (h *committedLog) observeTogether(old *queue.Drive, j *queue.Job) {
	ids, head := j.InDoubt.GetTogether(), h.w.trayAt(old.URI).head
	if history := h.jobs[j.Id]; history != nil && len(ids) > 0 {
		history.sharedDoubt = j.InDoubt.Id
	}
	var list []attemptKey
	for _, x := range bound(old) {
		switch {
		case slices.Contains(ids, x.Job):
			list = append(list, attemptKey{x.Job, x.Attempt})
		case x.Job == j.Id, !h.oneSheet(x.Job), !h.oneSheet(j.Id):
		case x.Intended > 0 && h.job(x.Job).GetInDoubt().GetId() == x.Attempt, head != nil && head.has(x.Attempt) && head.has(j.InDoubt.Id):
			h.w.violated(aheadInvariant, "job %d is in doubt together with %v, which leaves out job %d", j.Id, ids, x.Job)
		}
	}
	if len(list) > 1 {
		slices.SortFunc(list, func(a, b attemptKey) int { return slices.Index(ids, a.job) - slices.Index(ids, b.job) })
		h.together = append(h.together, list)
		h.w.counts.add("ahead: in doubt together, " + h.w.trayAt(old.URI).model())
	}
}

// checkTogether checks that doubts name their jobs in the order of the paper.
func (w *World) checkTogether() {
	for _, list := range w.committed.together {
		var places []int
		for _, s := range w.paper.sheets {
			if i := slices.Index(list, attemptKey{s.job, s.attempt}); i >= 0 {
				places = append(places, i)
			}
		}
		if !slices.IsSorted(places) {
			w.violated(aheadInvariant, "a doubt names the jobs and attempts %v, but the order of the paper is %v", list, places)
		}
	}
}

// countAhead counts how a job ahead has ended.
func (h *committedLog) countAhead(old *queue.Drive, a *attemptFacts, outcome string) {
	h.w.counts.add("ahead: ends as " + outcome)
	if outcome == "yielded" {
		h.w.counts.add("discard: job returns, " + a.tray.model())
	}
	if !old.Resumed && outcome == "completed" {
		h.w.counts.add("ahead: confirmed under a new claim, " + a.tray.model())
	}
}

// observeUnwanted marks the attempts that share a printer with one that is called off.
func (h *committedLog) observeUnwanted(l line, j *jobHistory) {
	a := h.attempts[attemptKey{l.Job, j.latest}]
	if a == nil || a.ended != 0 || a.unsent() || l.Stopping == "" && !l.Force {
		return
	}
	for _, w := range bound(h.drive(a.device)) {
		if other := h.attempts[attemptKey{w.Job, w.Attempt}]; other != nil && other != a {
			other.besideUnwanted = true
		}
	}
}
