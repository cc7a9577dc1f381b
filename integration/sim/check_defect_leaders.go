package sim

import (
	"slices"
	"time"

	"printq/queue"
)

// aftermath is for how long faults that have healed may still move leadership.
const aftermath = 12 * time.Second

const handoverToOwner = "handover to the member that has a device"

// calm reports whether only the defect and changes of the members can move leadership.
func (w *World) calm() bool {
	faults := slices.ContainsFunc(w.plan.Steps, func(s Step) bool { return s.Kind != Submit && s.Kind != SwitchOff })
	return w.vigil != nil && (!faults || w.now >= w.plan.Length+aftermath)
}

// stays reports whether nobody has asked to remove or replace a member.
func (w *World) stays(m *member) bool { return slices.Contains(w.wanted(0), m.id) }

// checkHandOver checks that a leader has a reason to hand over.
func (m *member) checkHandOver(to uint64) {
	w := m.w
	if m.defective() && m.core.Health().GetShortage() != 0 {
		w.counts.add("defect moves leadership: " + w.defect.Kind.String())
	}
	if to != 0 && w.members[to-1].owns() && !m.defective() {
		w.counts.add(handoverToOwner)
	}
	if !w.calm() || !w.stays(m) || to == 0 {
		return
	}
	w.counts.add("handover checked for its reason")
	if why := m.whyStay(w.members[to-1]); why != "" {
		w.counts.add("needless handover")
		w.violated(defectInvariant, "member %d hands over to member %d, although %s (%v)", m.id, to, why, w.defect.Kind)
	}
}

// whyStay returns why the leader must not hand over to a member, or "".
func (m *member) whyStay(heir *member) string {
	switch {
	case !m.defective() && !heir.owns():
		return "it is fit"
	case m.w.defect.Pinned:
		return "it is pinned"
	case m.owns() && (m.rations() || m.has(SlowSyncs)):
		return "the next job for its own device would undo that"
	case m.has(NoPrinters) || m.has(OtherPrinters) || !m.defective():
		booted := func(t *tray) bool { return t.plain != nil && t.plain.restarts.bootedAt > max(0, m.w.now-aftermath) } // nobody reached it
		if !heir.reachesAllOf(m) && !slices.ContainsFunc(m.w.trays, booted) || m.reachesAllOf(heir) {
			return "that does not reach all of its printers and more"
		}
	case heir.defective() && m.reachesAllOf(heir):
		return "that is just as unfit"
	}
	return ""
}

// reachesAllOf reports whether the member reaches all devices that another one reaches. Of a site, only the tunnel counts.
func (m *member) reachesAllOf(other *member) bool {
	return !slices.ContainsFunc(m.w.committed.drives, func(d queue.Drive) bool {
		t := m.w.trayAt(d.URI)
		return (t.site != nil || !t.off) && !t.site.away() && m.misses(t) && !other.misses(t)
	})
}

// checkElection checks that leadership does not go round in circles: while the voters stay the same, there are no more elections than voters.
func (w *World) checkElection() {
	if v := w.vigil; v != nil {
		clear(v.fruitless)                  // a new leader's backoff begins anew
		if w.defect.Kind == OtherPrinters { // no member is healthy, and each step to a better one takes its time
			v.restart()
		}
	}
	if !w.calm() {
		return
	}
	w.counts.add("leader elected beside a defect")
	v, members := w.vigil, &w.committed.members
	if v.changedAt != members.changedAt {
		v.changedAt, v.elections = members.changedAt, 0
	}
	v.electedAt = w.now
	if v.elections++; v.elections > len(members.conf.voters) {
		w.violated(defectInvariant, "leadership goes round in circles: %d elections (%v)", v.elections, w.defect.Kind)
	}
}
