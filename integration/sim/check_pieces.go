package sim

import (
	"printq/queue"
	"printq/queue/queuepb"
)

// This file checks rule R25 by the labels that came out.
const piecesInvariant = 40

// A labelJob is a job with quantities, and what policies and people have allowed for its labels.
type labelJob struct {
	formats []format
	// How many labels a reprint begins after, and how many a person does not count: those, and the ones that were skipped by choice.
	start, leftOut int
	again          map[int]int // how often a label may be repeated
	mayLack        map[int]bool
}

// attemptLabels are the labels of one attempt.
type attemptLabels struct {
	from, recorded int // according to the log, when it began and when it ended
	least, most    int // the bounds of its doubt
	doubted        bool
	calledOff      bool
	counted        bool // a person has looked at them
	out            []int
	lost           int // the last one that a printer without status took and lost
}

func (a *attemptLabels) last() int {
	if len(a.out) == 0 {
		return a.from
	}
	return a.out[len(a.out)-1]
}

// in returns the number of labels in the first units.
func (l *labelJob) in(units int) int {
	if units == 0 {
		return 0
	}
	return l.formats[units-1].to
}

// after returns how many units are complete after n labels, and the next one.
func (l *labelJob) after(n int) (units int, next format) {
	for i, f := range l.formats {
		if n < f.to {
			return i, f
		}
	}
	return len(l.formats), format{from: n, to: n}
}

// allow notes that the labels after from, up to to, may be repeated or left out, if that is the choice.
func (l *labelJob) allow(choice string, from, to int) {
	if _, f := l.after(from); f.serial && choice == "reprint" {
		from = f.from
	}
	for n := from + 1; n <= to; n++ {
		switch choice {
		case "reprint":
			l.again[n]++
		case "skip":
			l.mayLack[n] = true
		}
	}
}

// labelsOf returns nil for a job without quantities.
func (h *committedLog) labelsOf(job uint64) *labelJob {
	if j := h.jobs[job]; j != nil {
		return j.labels
	}
	return nil
}

func (h *committedLog) newLabelJob(j *queue.Job) *labelJob {
	if len(j.GetQuantities()) == 0 {
		return nil
	}
	l := &labelJob{formats: h.w.clients.byDocument[[32]byte(j.Sha256)].formats(), again: map[int]int{}, mayLack: map[int]bool{}}
	l.start = l.in(int(j.Start))
	l.leftOut = l.start
	return l
}

// observeLabels follows the lines of a job with quantities.
func (h *committedLog) observeLabels(x line, j *jobHistory) {
	if h.w.plan.Quantities && (x.Type == "submit" || x.Type == "reprint") {
		j.labels = h.newLabelJob(h.job(x.Job))
	}
	l, facts := j.labels, h.attempts[attemptKey{x.Job, j.latest}]
	if l == nil || facts == nil {
		return
	}
	a := &facts.labels
	switch a.calledOff = a.calledOff || x.Stopping != ""; {
	case x.Doubt != nil && x.Doubt.ID == j.latest && !a.doubted:
		a.doubted, a.least, a.most = true, x.Doubt.AtLeast+l.leftOut, x.Doubt.AtMost+l.leftOut
		if policy := h.w.plan.InDoubt; x.State != "held" && !a.calledOff && !x.Force {
			l.allow(policy, a.least, a.most)
			h.w.counts.add("labels: in_doubt=" + policy)
		} else if !a.calledOff && !x.Force {
			h.checkGaveUp(h.job(x.Job))
		}
	case x.StartOver:
		l.leftOut = l.start
	case x.Type == "move" && a.doubted && x.State == "held":
		h.w.counts.add("labels: job in doubt moved")
	case x.Partial != "":
		out := x.CameOut + l.leftOut
		to := out
		if _, f := l.after(out); x.Partial == "skip" {
			to = f.to
		}
		l.allow(x.Partial, out, to)
		l.leftOut += to - out
		h.w.counts.add("labels: partial=" + x.Partial)
	}
}

// endLabels notes what the log has recorded of an attempt.
func (h *committedLog) endLabels(job uint64, a *attemptFacts, record *queuepb.Attempt) {
	if l := h.labelsOf(job); l != nil {
		a.labels.from = max(l.in(a.from), int(record.FromPiece))
		if a.labels.recorded = max(l.in(a.recorded), int(record.PrintedPiece)); a.labels.recorded > max(a.labels.from, l.in(a.recorded)) {
			h.w.counts.add("labels: attempt ends inside a unit, " + record.Outcome)
		}
	}
}

// addLabel puts the latest label of a batch on paper.
func (p *paper) addLabel(b *batch) {
	w, n := p.w, b.from+b.out
	w.trace.logf(w.now, "PAPER device %d: job %d label %d (attempt %d)", b.tray.number, b.job, n, b.attempt)
	j, a := w.committed.jobs[b.job], &w.committed.attempts[b.attemptKey].labels
	if a.out = append(a.out, n); a.counted && j.forceMoved { // force does not wait for what is on its way
		j.labels.again[n]++
	}
}

// labelsLost excuses the rest of a batch that a printer without status has taken: it counts as out.
func (p *paper) labelsLost(b *batch) {
	p.w.committed.attempts[b.attemptKey].labels.lost = b.to
	p.w.committed.labelsOf(b.job).allow("skip", b.from+b.out, b.to)
}

// checkDiscard checks that a printer drops only labels that are no longer wanted, or that share its buffer with such labels.
func (h *committedLog) checkDiscard(b *batch) {
	h.w.counts.add("labels: discarded, " + b.tray.kind.String())
	if a := h.attempts[b.attemptKey]; !a.labels.calledOff && a.ended == 0 && !a.besideUnwanted {
		h.w.violated(piecesInvariant, "device %d discards labels of job %d, which nobody has called off", b.tray.number, b.job)
	}
}

// checkLabels compares a job that has ended with its paper.
func (w *World) checkLabels(id uint64, j *jobHistory) {
	l, seen := j.labels, map[int]bool{}
	times := map[[2]int]int{} // by round and label
	for _, a := range j.facts {
		for _, n := range a.labels.out {
			key := [2]int{a.round, n}
			if seen[n], times[key] = true, times[key]+1; times[key] > 1+l.again[n] {
				w.violated(piecesInvariant, "job %d repeats label %d in attempt %d, and nobody has chosen that", id, n, a.number)
			}
		}
		w.checkBounds(id, a)
	}
	completed := queue.JobState(w.committed.job(id).GetState()) == queue.Completed
	for n := l.start + 1; completed && n <= l.in(len(l.formats)); n++ {
		if !seen[n] && !l.mayLack[n] {
			w.violated(piecesInvariant, "job %d is completed without label %d, and nobody has chosen that", id, n)
		}
	}
	w.checkLabelUsage(id, j)
}

// checkBounds checks that an attempt has ended where the log says, or within its doubt.
func (w *World) checkBounds(id uint64, facts *attemptFacts) {
	a := &facts.labels
	least, most := a.recorded, a.recorded
	if a.doubted {
		least, most = max(least, a.least), a.most
	}
	if max(a.last(), a.lost) < least || a.last() > most {
		w.violated(piecesInvariant, "job %d attempt %d ended after label %d, but the log says %d to %d", id, facts.number, a.last(), least, most)
	}
}

// checkLabelUsage checks that usage confirms only what printers have reported, and counts no other labels than came out or were lost.
func (w *World) checkLabelUsage(id uint64, j *jobHistory) {
	reported, taken := 0, 0
	for _, facts := range j.facts {
		a := &facts.labels
		taken += max(a.last(), a.lost) - a.from
		for _, n := range a.out {
			if n <= a.recorded {
				reported++
			}
		}
	}
	if u := j.usage; u.confirmed > reported || u.confirmed+u.sent < reported || u.confirmed+u.sent > taken {
		w.violated(piecesInvariant, "job %d has a usage of %d labels confirmed and %d sent, but %d were reported, and %d came out or were lost",
			id, u.confirmed, u.sent, reported, taken)
	}
}
