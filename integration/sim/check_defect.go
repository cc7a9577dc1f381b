package sim

import (
	"fmt"
	"slices"
	"time"

	"printq/queue"
)

// This file checks that printing goes on beside a defect (rule R32). check_defect_leaders.go and check_defect_alarms.go have the rest of the rule.
const (
	defectInvariant = 42
	// printsWithin is the rule's promise. New jobs arrive for busyTime, and nobody helps for endureTime.
	printsWithin = 30 * time.Second
	busyTime     = 16 * time.Second
	endureTime   = 45 * time.Second
	// maxFruitless bounds a leader's decisions about a device between two sheets. Each backoff allows a dozen tries.
	maxFruitless = 150
)

// A vigil watches a cluster in which everything has healed but the defect, and the devices that are off or empty.
type vigil struct {
	w         *World
	began     time.Duration
	sheets    int                   // that it has seen
	waiting   map[int]time.Duration // by tray: for how long it has had work, and printed nothing
	fruitless map[int]int           // by tray: the decisions since its last sheet
	elections int                   // since the voters changed
	changedAt uint64                // the entry that changed them
	electedAt time.Duration         // the last election
	unnamed   time.Duration         // for how long the defect has shown without an alarm
}

// endure lets the defect go on while jobs arrive. It stays afterwards, too, unless a person is needed to print at all.
func (w *World) endure() {
	if w.plan.Defect == nil {
		return
	}
	w.neglected = true
	for end := w.now + drainTime; w.defect.member == nil; w.runUntil(w.now + tick) {
		if w.now > end {
			w.violated(14, "the healed cluster does not pin its leader")
			return
		}
	}
	v := &vigil{w: w, began: w.now, waiting: map[int]time.Duration{}, fruitless: map[int]int{}}
	w.vigil = v
	for i := 0; w.now < v.began+endureTime || v.undecided() && w.now < v.began+drainTime; i++ {
		if i < w.plan.Printers || i%2 == 0 && w.now < v.began+busyTime {
			w.clients.submit(Step{A: i + i/4, B: 3 * 8 * (1 + 2*i), C: 2}) // a PDF of one page
		}
		w.runUntil(w.now + time.Second)
		v.checkProgress()
		v.checkAlarm()
		if w.medianHolds && w.calm() {
			w.checkLogTime()
		}
	}
	w.vigil, w.neglected = nil, false
	w.steadyDevices()
	w.counts.add("defect endured: " + w.defect.Kind.String())
	if w.defect.Pinned {
		w.clients.pin(0, func() {})
	}
	w.repairIfHopeless()
}

// undecided reports whether a deadline is running, or leadership may still be on its way round.
func (v *vigil) undecided() bool {
	return v.unnamed > 0 || v.w.now < v.electedAt+printsWithin ||
		slices.ContainsFunc(v.w.trays, func(t *tray) bool { return v.waiting[t.number] > 0 })
}

// repairIfHopeless repairs the defect as soon as there is no healthy majority.
func (w *World) repairIfHopeless() {
	switch {
	case w.defect.member == nil:
	case w.healthyMajority():
		w.after(time.Second, w.repairIfHopeless)
	default:
		w.repairDefect()
	}
}

func (w *World) healthyMajority() bool {
	return w.committed.members.conf.agreed(func(id uint64) bool { return !w.members[id-1].lost() && !w.members[id-1].defective() })
}

// restart begins all deadlines anew.
func (v *vigil) restart() {
	clear(v.waiting)
	v.unnamed = 0
}

func (v *vigil) notePaper() {
	for _, s := range v.w.paper.sheets[v.sheets:] {
		v.waiting[s.tray], v.fruitless[s.tray] = 0, 0
	}
	v.sheets = len(v.w.paper.sheets)
}

// checkProgress checks that each device which could print does so in time. It is called every second.
func (v *vigil) checkProgress() {
	w, h := v.w, &v.w.committed
	v.notePaper()
	if w.defect.Kind == OtherPrinters && w.unsettled() != "" { // who reaches most is still changing
		v.restart()
	}
	jobs := slices.Collect(h.state.LiveJobs(0))
	for _, t := range w.trays {
		d := h.drive(t.deviceID())
		if d == nil || !h.works(*d) || t.starting() || !w.couldPrint(t) || !h.hasWork(t, d, jobs) {
			v.waiting[t.number] = 0
		} else if v.waiting[t.number] += time.Second; v.waiting[t.number] > printsWithin {
			w.violated(defectInvariant, "device %d has printed nothing for %v, although a healthy majority could print there (%v): %s",
				t.number, printsWithin, w.defect.Kind, describe(*d))
		}
	}
}

// starting reports whether a device has yet to come back from a loss of power.
func (t *tray) starting() bool { return t.down || t.plain != nil && t.plain.booting() }

// hasWork reports whether a device has a job or should get one. The wait for the answer to a submit counts, unless another device
// of the pool has printed that job.
func (h *committedLog) hasWork(t *tray, d *queue.Drive, jobs []*queue.Job) bool {
	awaited := func(s *submission) bool {
		return s.job == 0 && s.printer == d.Printer &&
			!slices.ContainsFunc(h.w.paper.sheets, func(out sheet) bool { return out.job == s.loggedJob && out.tray != t.number })
	}
	return d.Oldest() != nil || !reserved(d, jobs) && h.takesTurns(d.Device) && (slices.ContainsFunc(jobs, func(j *queue.Job) bool {
		return h.free(j) && (j.Device == 0 || j.Device == d.Device && d.Oldest() == nil) && h.routes.host(j.Printer) == d.Printer && h.mayGet(d, j)
	}) || slices.ContainsFunc(h.w.clients.submissions, awaited))
}

// couldPrint reports whether the rule promises that a working device prints.
func (w *World) couldPrint(t *tray) bool {
	l := w.leader()
	switch k := w.defect.Kind; {
	case t.flaps:
		return false
	case t.owner != 0 && k != NoPrinters && k != OtherPrinters:
		return w.healthyMajority() && w.members[t.owner-1].drawsLeadership(l)
	case l != nil && (k == NoPrinters || k == OtherPrinters):
		return !l.misses(t) || !w.defect.Pinned && slices.ContainsFunc(w.committed.members.conf.voters, func(id uint64) bool {
			m := w.members[id-1]
			return !m.lost() && w.stays(m) && !m.misses(t) && m.reachesAllOf(l)
		})
	case l != nil && w.defect.Pinned && l.defective() && !k.ofLinks() && k != WrongClock:
		return false
	}
	return w.healthyMajority()
}

// drawsLeadership reports whether a job for the member's own device must make it the leader. If it is cut off from the leader, an
// alarm with the command is enough.
func (m *member) drawsLeadership(leader *member) bool {
	w := m.w
	switch {
	case m.lost() || !w.stays(m) || !slices.Contains(w.committed.members.conf.voters, m.id):
		return false
	case m.defective() && !m.rations():
		return false
	case leader != nil && leader != m && w.network.cutOff(leader, m):
		return !leader.alarms(fmt.Sprint("printq leader transfer --to ", m.id))
	}
	return m == leader || !w.defect.Pinned
}

// noteDecisions checks that a driver which gets no paper out does not fill the log.
func (v *vigil) noteDecisions(t *tray, n int) {
	if v == nil || t == nil {
		return
	}
	v.notePaper()
	if v.fruitless[t.number] += n; v.fruitless[t.number] > maxFruitless {
		v.w.violated(defectInvariant, "the log grows without a backoff: %d decisions about device %d, and no paper", maxFruitless, t.number)
	}
}
