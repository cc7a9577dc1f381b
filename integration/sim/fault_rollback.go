package sim

import (
	"slices"
	"time"

	"printq/log/logtest"
)

// One member's disk is rolled back. From then on there may be two histories, so most invariants no longer hold: only
// rule R14 is checked, and nothing is printed. Plans have these faults only if they are asked for.

// A rollback is a copy of one member's disk.
type rollback struct {
	victim  *member
	disk    *logtest.Disk
	store   *memoryStore
	records records
	done    bool // the copy was put back
}

func (w *World) rolledBack() bool { return w.rollback != nil && w.rollback.done }

// mayRollBack reports whether all members are the first ones, and sound. A member that is rolled back to a time before
// the others joined does not talk to them.
func (w *World) mayRollBack() bool {
	unsound := func(m *member) bool { return m.lost() || m.removing || m.dismissed || m.birthRecord == nil }
	return w.rollback == nil && len(w.members) >= 3 && w.clients.invitations == 0 && !slices.ContainsFunc(w.members, unsound)
}

// suspends reports whether a step is left out because of a rollback.
func (w *World) suspends(k Kind) bool {
	switch k {
	case Flip, Wipe, AddMember, ReplaceMember, RemoveMember:
		return w.rollback != nil
	case StaleDecision, Read, Tail:
		return w.rolledBack()
	}
	return false
}

// injectRollback copies a member's disk and puts the copy back later.
func (w *World) injectRollback(s Step, m *member) bool {
	if !w.mayRollBack() {
		return false
	}
	w.rollback = &rollback{victim: m}
	w.rollback.copy()
	w.submitFor(s.For, s.B%3)
	w.after(s.For, func() {
		if s.B/3%3 == 0 { // then the others know only what they have written down
			w.inject(Step{Kind: RestartAll, B: s.A}, m)
		}
		w.putBack()
	})
	return true
}

// injectFork lets two majorities accept jobs, one after the other. They have only the rolled-back member in common. The
// minority that is left out each time is down or cut off; the first one includes m.
func (w *World) injectFork(s Step, m *member) bool {
	if !w.mayRollBack() {
		return false
	}
	n := len(w.members)
	all := slices.Concat(w.members[m.id-1:], w.members[:m.id-1])
	late, first := all[:n/2], all[n/2+1:]
	w.rollback = &rollback{victim: all[n/2]}
	jobs := func() int { return []int{1, 1, 2, 3 * retainEntries}[w.random.IntN(4)] } // many: the others need a snapshot
	const phase = 6 * time.Second
	w.leaveOut(late, phase)
	w.after(time.Duration(s.B%2)*phase/2, w.rollback.copy) // before an election, both sides may get the same term
	w.after(phase/2, func() { w.submitFor(phase/2, jobs()) })
	w.after(phase, func() {
		w.leaveOut(first, w.between(time.Second, phase))
		w.putBack()
		w.submitFor(phase/2, jobs())
	})
	return true
}

// leaveOut keeps members away from the others for a while.
func (w *World) leaveOut(members []*member, d time.Duration) {
	for _, m := range members {
		w.network.isolate(m, d)
		if w.oneIn(2) {
			m.stop(w.oneIn(2))
			m.startAfter(d)
		}
	}
}

// submitFor submits jobs at random moments within d.
func (w *World) submitFor(d time.Duration, jobs int) {
	for range jobs {
		w.after(w.between(0, d), func() { w.clients.submit(Step{A: w.random.IntN(1 << 20), C: w.random.IntN(1 << 20)}) })
	}
}

func (r *rollback) copy() {
	m := r.victim
	m.w.trace.logf(m.w.now, "m%d: its disk is copied", m.id)
	r.disk, r.store, r.records = logtest.New(), m.store.clone(), m.records
	for name, data := range m.disk.Files() {
		r.disk.SetFile(name, data)
	}
}

func (w *World) putBack() {
	r, m := w.rollback, w.rollback.victim
	w.trace.logf(w.now, "m%d: ITS DISK IS ROLLED BACK", m.id)
	m.stop(w.oneIn(2))
	r.done = true
	m.disk, m.store, m.records, m.diskFault, m.history, m.linesKept = r.disk, r.store, r.records, "", nil, 0
	m.startAfter(w.between(10*time.Millisecond, 2*time.Second))
}

// finishRollback ends a run in which a disk is rolled back.
func (w *World) finishRollback() {
	w.runUntil(w.now + 15*time.Second) // so that a fork which began late is complete
	w.unattended = true
	w.heal()
	w.runUntil(w.now + 20*time.Second)
	w.checkNoSilence()
}
