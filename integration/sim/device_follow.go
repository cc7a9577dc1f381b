package sim

import (
	"slices"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// This file lets jobs follow each other at a head (rule R36), as package agent does in production. The followers are in
// the head's backlog, and the printer has them all.

// newsDelay is how long a request waits while the driver could offer another job instead.
const newsDelay = 100 * time.Millisecond

func (r request) wholeJob() bool { return r.unit.Run.Copies*r.unit.PerCopy == 1 }

func (r request) shares() bool { return r.wholeJob() || r.unit.Run.Shares }

// inPrinter returns the units that a busy head has sent.
func (h *head) inPrinter() []request { return append([]request{h.unit}, h.next[:h.further]...) }

// newest returns the last of them.
func (h *head) newest() request { return h.inPrinter()[h.further] }

func (h *head) has(attempt uint64) bool {
	return h.busy && slices.ContainsFunc(h.inPrinter(), func(r request) bool { return r.unit.Attempt == attempt })
}

// remember saves that a unit of a job that may share the printer is begun or out.
func (h *head) remember(r request, out bool) {
	if !r.shares() {
		return
	}
	h.recent = slices.Clone(h.recent)
	if i := slices.IndexFunc(h.recent, func(m device.JobMark) bool { return m.Attempt == r.unit.Attempt }); i >= 0 {
		if h.recent[i].Out = out && r.unit.Last; out && !r.unit.Last {
			h.recent[i].Printed = r.number()
		}
	} else {
		h.recent = append(h.recent[max(0, len(h.recent)+1-mostTogether):], device.JobMark{Attempt: r.unit.Attempt})
	}
}

// room returns device.Intake.Room of a busy head.
func (t *tray) room() int {
	switch r := t.head.newest(); {
	case !r.shares():
		return 0
	case !r.sharesWindow(), !r.unit.Last:
		return 1
	}
	return t.headWindow()
}

func (t *tray) takesFollower() bool { return !t.head.closing && t.head.further+1 < t.room() }

// precedes reports whether a request offers a job that is to follow those in the printer.
func (h *head) precedes(r request) bool {
	u := h.newest().unit
	return h.busy && h.unit.shares() && r.shares() && r.number() == 1 && u.Token == r.unit.Token && u.Epoch == r.unit.Epoch && u.Attempt < r.unit.Attempt
}

// follow begins such a job at once, or not at all.
func (t *tray) follow(r request) {
	w, h := t.w, t.head
	if r.batch = t.batchOf(r.op.Work, 1, r.body); !t.takesFollower() || !r.sharesWindow() || t.fence.Epoch != r.unit.Epoch || w.oneIn(20) {
		w.counts.add("ahead: job cannot follow at a head")
		t.answer(r, printer.Result{ID: r.op.ID, Err: &device.Trouble{Reason: queue.Offline}})
		return
	}
	w.committed.checkPair(t, h.newest().unit.Job, r.unit.Job)
	w.counts.add("ahead: job follows, " + t.model())
	h.next = append(h.next, r)
	h.remember(r, false)
	t.fillWindow()
	t.joinRun(r)
}

// awaitJob answers a request for news of a job ahead.
func (t *tray) awaitJob(r request) {
	h, u := t.head, r.unit
	switch err := t.fence.Check(u.Token, u.Epoch); {
	case h.unopened:
		t.answer(r, refusal(r, "the agent has restarted"))
	case err != nil, slices.ContainsFunc(h.recent, func(m device.JobMark) bool { return m.Attempt == u.Attempt && m.Out }):
		t.answer(r, printer.Result{ID: r.op.ID, Err: err})
	case h.has(u.Attempt):
		t.joinRun(r)
	default:
		t.answer(r, refusal(r, "nobody can say whether it came out"))
	}
}

// skipsJob decides whether the printer leaves out the end of the oldest job, and goes on with the next.
func (t *tray) skipsJob() bool {
	h := t.head
	if h.further == 0 || !h.unit.unit.Last || t.fence.Epoch != h.unit.unit.Epoch || t.w.healed || !t.w.oneIn(20) {
		return false
	}
	t.w.counts.add("ahead: a head's printer skips a job")
	h.crashedMidUnit++
	t.w.committed.attempts[attemptKey{h.unit.unit.Job, h.unit.unit.Attempt}].disturbed = true
	t.shed("a job is missing")
	return true
}

// model names the kind of a device that takes jobs ahead.
func (t *tray) model() string {
	switch {
	case t.plain != nil:
		return t.plain.model()
	case t.site != nil:
		return "agent"
	}
	return "head"
}

// capacity returns how many jobs a device may have at once.
func (t *tray) capacity() int {
	if t.plain != nil {
		return t.plain.capacity()
	}
	return t.headWindow()
}
