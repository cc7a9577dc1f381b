package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"printq/printer/document"
	"printq/queue"
)

// The invariants of the rules R25 and R27 to R30.
const (
	triesInvariant    = 35
	inTimeInvariant   = 36
	continueInvariant = 37
	suitsInvariant    = 38
	answerInvariant   = 39
)

// wishes are what people have asked of a job since its latest attempt began.
type wishes struct{ answered, forced, startOver bool }

// observePolicies follows the lines of a job for these rules.
func (h *committedLog) observePolicies(l line, j *jobHistory) {
	h.observeAsk(l, j)
	switch l.Type {
	case "resolve":
		j.wishes.answered = true
		h.checkCount(l, j)
		if j.sharedDoubt != 0 && j.sharedDoubt == j.latest && l.Printed == 0 && h.job(l.Job).GetTtl() > 0 {
			j.ttlRestored = true
			h.w.counts.add("ahead: missing label has a time to live")
		}
	case "release", "move":
		j.wishes.startOver = j.wishes.startOver || l.StartOver
		j.wishes.forced = j.wishes.forced || l.Force && !l.Rest
	case "start", "intent", "remote":
		if j.unsent() || j.ttlRestored {
			h.checkInTime(l)
		}
		j.ttlRestored = false
	case "resume":
		if d := h.drive(l.Device); l.Outcome == "begin" && len(j.facts) == 1 && !j.restored && d != nil && d.Work != nil && d.Work.Job == l.Job && !d.Work.Stopping {
			h.checkInTime(l)
		}
	}
	if l.Type == "start" && !h.mayGet(h.drive(l.Device), h.job(l.Job)) {
		h.w.violated(suitsInvariant, "job %d begins at device %d, which does not read it", l.Job, l.Device)
	}
}

// observeAsk notes the attempts that a move with ask stops at a blind printer. A later cancel, hold or forced move overrides that.
func (h *committedLog) observeAsk(l line, j *jobHistory) {
	a := h.attempts[attemptKey{l.Job, j.latest}]
	if !h.w.plan.asks || a == nil || a.ended != 0 || a.tray == nil || a.tray.kind != Blind {
		return
	}
	if l.Type == "move" || l.Type == "hold" || l.Type == "cancel" {
		a.asked = l.Stopping == "move" || l.Force && l.Rest
	}
	if a.asked && l.Doubt != nil && l.Doubt.ID == a.number {
		h.w.counts.add(fmt.Sprint("move asks, force=", l.Force))
	}
}

// checkAsked checks that a job which was moved with ask passes over only those units of its last attempt that are on paper.
func (h *committedLog) checkAsked(id uint64, before, next *attemptFacts, answered bool) {
	if !before.asked {
		return
	}
	out := h.w.paper.round(id, before.number)
	for u := before.from + 1; u <= next.from; u++ {
		if !answered || out.whole[u] == 0 && !h.w.paper.fenced[roundKey{id, before.round}][u] {
			h.w.violated(continueInvariant, "job %d was moved with ask, and passes over unit %d, which nobody has counted", id, u)
		}
	}
	if out.lost[next.from+1] > 0 {
		h.w.counts.add("move asks, and a lost unit prints again")
	}
}

// checkCount checks that an answer passes over no unit that was never announced. Under reprint, it also covers the attempts that nobody was asked about.
func (h *committedLog) checkCount(l line, j *jobHistory) {
	a := h.attempts[attemptKey{l.Job, j.latest}]
	reached := func(x *attemptFacts) bool {
		return h.w.plan.InDoubt == "reprint" && x.round == a.round && l.Printed <= x.announced
	}
	if h.w.successor == nil && a != nil && a.announced > 0 && l.Printed > a.announced && !slices.ContainsFunc(j.facts, reached) {
		h.w.violated(answerInvariant, "job %d is answered up to unit %d (%s), but only %d were announced", l.Job, l.Printed, l.Answer, a.announced)
	}
}

// checkInTime checks a line that lets the first paper of a job out.
func (h *committedLog) checkInTime(l line) {
	j := h.job(l.Job)
	if j.GetTtl() == 0 || l.Type != "start" && (j.Reserved != 0 || !j.TtlRuns) {
		return
	}
	h.checkTrueAge(j.Id, time.Duration(j.Ttl))
	if late := h.state.Time().Sub(time.Unix(0, j.Submitted.Time+j.Ttl)); late >= 0 {
		h.w.violated(inTimeInvariant, "job %d has a line %s after its time to live, by %v", j.Id, l.Type, late)
	}
}

// checkContinuation checks where a new attempt begins. It is called before that is among the job's facts.
func (h *committedLog) checkContinuation(id uint64, j *jobHistory, a *attemptFacts) {
	job, asked := h.job(id), j.wishes
	j.wishes = wishes{}
	if len(j.facts) == 0 {
		return
	}
	h.checkAsked(id, j.facts[len(j.facts)-1], a, asked.answered)
	before := job.Attempts[len(job.Attempts)-2]
	switch out := int(before.Printed); {
	case before.Outcome == "in-doubt" && !j.attempts[a.number]: // it has no start line
		h.checkPolicy(job, j.facts[len(j.facts)-1], a, out)
	case asked.answered:
	case asked.startOver:
		if h.w.counts.add("job starts over"); a.from != 0 && job.Of == 0 {
			h.w.violated(continueInvariant, "job %d starts over after unit %d", id, a.from)
		}
	case asked.forced && a.from < out:
	case a.from != out:
		h.w.violated(continueInvariant, "job %d continues after unit %d, but %d are out", id, a.from, out)
	case out > 0 && before.Outcome == "held":
		h.w.counts.add("job continues after a hold")
	}
}

// checkPolicy checks an attempt that in_doubt has begun.
func (h *committedLog) checkPolicy(job *queue.Job, before, a *attemptFacts, out int) {
	if h.state.Settings(job.Printer).InDoubt == "skip" {
		if last := int(cmp.Or(job.InDoubt.Last, job.Units*job.Copies)); a.from != last {
			h.w.violated(triesInvariant, "job %d skips to unit %d, but is in doubt up to unit %d", job.Id, a.from+1, last)
		}
		return
	}
	if a.reprints = 1; out == before.from {
		a.reprints += before.reprints
	}
	if a.reprints >= 3 {
		h.w.violated(triesInvariant, "job %d tries unit %d a fourth time", job.Id, out+1)
	}
}

// checkGaveUp checks a job that is held in doubt although nobody has stopped it. Under reprint, that takes three tries.
func (h *committedLog) checkGaveUp(job *queue.Job) {
	doubt := job.GetInDoubt()
	if doubt == nil || h.w.plan.InDoubt != "reprint" || h.reconfigured {
		return
	}
	if h.state.Settings(job.Printer).InDoubt == "reprint" && doubt.Tries < 3 && len(doubt.Together) == 0 {
		h.w.violated(triesInvariant, "job %d waits for a person before its third try", job.Id)
	}
}

// formats returns what a device says that it reads; nil: anything.
func (w *World) formats(t *tray) []string {
	if w.plan.mixed && t.number == 0 {
		return []string{document.Text}
	}
	return nil
}

// mayGet reports whether a device reads a job, or has to try it because it is alone.
func (h *committedLog) mayGet(d *queue.Drive, j *queue.Job) bool {
	if !h.w.plan.mixed || len(h.routes[d.Printer].Devices) == 1 {
		return true
	}
	formats := h.w.formats(h.w.trayAt(d.URI))
	return formats == nil || slices.Contains(formats, j.Format)
}
