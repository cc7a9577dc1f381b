package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/queue"
)

// drainTime is how long a healed world may take to finish everything. Printers with mechanics may spend as much again on their paper.
const drainTime = 150 * time.Second

// A deadline is drainTime away, not counting the seconds in which such a printer puts out paper.
type deadline struct{ end, latest time.Duration }

func (w *World) newDeadline() deadline { return deadline{w.now + drainTime, w.now + 2*drainTime} }

func (w *World) runSecond(d *deadline) {
	if w.runUntil(w.now + time.Second); w.now-w.lastSlowUnit < time.Second {
		d.end = min(d.end+time.Second, d.latest)
	}
}

// heal ends all faults but the defect, and removes members with damaged disks, as an operator would.
func (w *World) heal() {
	w.trace.logf(w.now, "HEAL")
	w.healed = true
	n := &w.network
	for i := range n.cut {
		for j := range n.cut[i] {
			n.cut[i][j], n.deviceCut[i][j] = -1<<20, -1<<20 // far below 0, so that faults which still count down do not matter
		}
	}
	n.loss, n.duplicate, n.delayed = -1<<20, -1<<20, -1<<20
	for _, t := range w.trays {
		t.crashAfterPrint, t.crashBeforePrint, t.inUnit = false, false, nil
		if t.plain != nil {
			t.plain.outOfPaper, t.plain.inUse, t.plain.nextDeliveries = t.empty, false, nil
		}
		t.resume()
	}
	for _, m := range w.members {
		m.disk.SetCapacity(0)
		m.disk.FailSync(0)
		m.disk.PowerOffAt(0)
		m.diskFault, m.stalledUntil, m.slowScheduling, m.clockOffset = "", 0, false, m.clockError()
		if m.paused {
			m.resume()
		}
		if m.corrupted || m.dismissed {
			m.gone = true
			m.stop(true)
		}
		if !m.up {
			m.startAfter(w.between(0, 500*time.Millisecond))
		}
	}
	w.updateClocks()
	n.reconnectAll()
	w.after(0, w.clients.operate)
}

// outlast lets the outages of devices go on in a healed cluster, while nobody helps. All jobs that can go on must do so, and
// the others must say why they do not. Then the devices are repaired, apart from the dead ones.
func (w *World) outlast() {
	if !w.plan.Outages {
		return
	}
	w.neglected = true
	for limit := w.newDeadline(); ; {
		w.runSecond(&limit)
		invariant, text := w.restless()
		if text == "" {
			break
		}
		if w.now >= limit.end {
			w.violated(invariant, "%s", text)
			break
		}
	}
	w.neglected = false
	w.trace.logf(w.now, "REPAIR")
	for _, t := range w.trays {
		t.endOutage()
	}
	for _, s := range w.sites {
		s.offline = s.closed
	}
}

// restless describes something that has yet to happen without a person, and returns the invariant that demands it.
func (w *World) restless() (invariant int, text string) {
	h := &w.committed
	text = cmp.Or(w.clients.unanswered(), h.moving(), w.unsettledSite())
	if text != "" || h.state.Outdated() {
		return 14, "the healed cluster does not come to rest: " + cmp.Or(text, "its version is not raised")
	}
	jobs := slices.Collect(h.state.LiveJobs(0))
	if text := h.stranded(jobs); text != "" {
		return unsentInvariant, text
	}
	return waitsInvariant, h.unnoticed(jobs)
}

// drain lets time pass until everything has finished (invariant 14).
func (w *World) drain() {
	for limit := w.newDeadline(); w.now < limit.end; {
		w.runSecond(&limit)
		if w.defect.member != nil && w.unprinted() == "" { // the member has yet to show that it catches up
			w.counts.add("defect outlasts all jobs")
			w.repairDefect()
		}
		if w.unfinished() == "" {
			w.runUntil(w.now + 3*time.Second) // so that the slowest store has written it, too
			return
		}
	}
	w.violated(14, "the healed cluster does not finish: %s", w.unfinished())
}

// unprinted describes a job that has not ended, or returns "".
func (w *World) unprinted() string {
	if text := w.clients.unanswered(); text != "" {
		return text
	}
	for _, t := range w.trays {
		if t.plain != nil && len(t.plain.buffer) > 0 {
			return fmt.Sprintf("device %d still prints", t.number)
		}
	}
	for j := range w.committed.state.LiveJobs(0) {
		state := fmt.Sprintf("job %d is %v, %s", j.Id, queue.JobState(j.State), j.Reason)
		for _, d := range w.committed.drives {
			state += "; " + describe(d)
		}
		return state
	}
	return ""
}

// unfinished describes something that has not finished, or returns "".
func (w *World) unfinished() string {
	if text := w.unprinted(); text != "" {
		return text
	}
	for _, d := range w.committed.drives {
		if w.trayAt(d.URI).dead {
			return "a dead device is still there: " + describe(d)
		}
	}
	if text := cmp.Or(w.unsettled(), w.unsettledSite()); text != "" {
		return text
	}
	for _, m := range w.members {
		switch {
		case m.gone:
		case !m.up:
			return fmt.Sprintf("member %d is down", m.id)
		case m.applied < w.committed.last():
			return fmt.Sprintf("member %d has applied %d of %d", m.id, m.applied, w.committed.last())
		}
	}
	return ""
}

// finalReads reads once from every member.
func (w *World) finalReads() {
	for _, m := range w.members {
		if m.up {
			w.clients.readAt(m)
		}
	}
	w.runUntil(w.now + 2*time.Second)
}

// checkEnd checks what can only be checked at the end.
func (w *World) checkEnd() {
	for _, sub := range w.clients.submissions {
		w.checkSubmission(sub)
	}
	w.paper.checkEnd()
	w.checkRecorded()
	w.checkTogether()
	w.checkUsage()
	var first *member
	for _, m := range w.members {
		if m.gone {
			continue
		}
		w.checkStore(m)
		if first != nil {
			w.checkSameState(first, m)
		}
		first = m
	}
}

// checkSubmission checks that an acknowledged job ended as promised (invariant 2).
func (w *World) checkSubmission(sub *submission) {
	j, err := w.committed.state.Job(sub.job, nil)
	if err != nil || j == nil {
		w.violated(2, "%s was acknowledged as job %d, which is not there: %v", sub.key, sub.job, err)
	}
	if sub.job != sub.loggedJob {
		w.violated(2, "%s was acknowledged as job %d, and is job %d", sub.key, sub.job, sub.loggedJob)
	}
	h := w.committed.jobs[sub.job]
	switch state := queue.JobState(j.State); {
	case state == queue.Completed:
	case state == queue.Canceled && h != nil && h.canceled:
	case state == queue.Aborted && sub.ttl > 0 && h != nil && (!w.medianHolds || h.abortedAt-sub.submittedAt+h.stampLag >= sub.ttl-w.expiryTolerance()):
		w.counts.add("job expired")
	case state == queue.Canceled && j.Reason == queue.ReleaseExpired && (sub.owner != "" || w.plan.Ownerless && w.plan.Secure != ""):
		w.counts.add("job not collected")
	default:
		w.violated(2, "%s, job %d, has ended as %v, %s", sub.key, sub.job, state, j.Reason)
	}
}

// checkStore checks that the member's stored state loads, and that the documents it needs are there (invariants 1 and
// 12).
func (w *World) checkStore(m *member) {
	state, err := queue.Load(m.store.Each)
	if err != nil {
		w.violated(1, "what member %d stores does not load: %v", m.id, err)
	}
	if head := m.store.Head(); head.Applied.Index != state.Index() && state.Index() != 0 {
		w.violated(1, "member %d stores a state at %d under the position %d", m.id, state.Index(), head.Applied.Index)
	}
	for x := range state.Documents() {
		if _, err := m.log.ReadEntry(x.Index); err != nil {
			w.violated(12, "member %d needs entry %d, which it cannot read: %v", m.id, x.Index, err)
		}
	}
}

func (w *World) checkSameState(a, b *member) {
	x, err := queue.Load(a.store.Each)
	y, err2 := queue.Load(b.store.Each)
	if err := errors.Join(err, err2); err != nil {
		w.violated(1, "%v", err)
	}
	// Before its first entry, a new member stores only the members that it was told of when it joined.
	if x.Index() > 0 && x.Index() == y.Index() && (x.Chain() != y.Chain() || x.Digest() != y.Digest()) {
		w.violated(1, "members %d and %d differ at entry %d", a.id, b.id, x.Index())
	}
}
