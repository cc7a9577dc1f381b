package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/node/consensus"
	"printq/node/nodepb"
	"printq/queue"
)

// checkAlarm checks that a defect does not show for long before the leader names the member, and the member is not ready. It is
// called every second.
func (v *vigil) checkAlarm() {
	w, l, m := v.w, v.w.leader(), v.w.defect.member
	if w.defect.Shared {
		m = l
	}
	lack := ""
	switch {
	case l == nil || !m.up || !w.committed.members.conf.has(m.id) || !m.showsDefect(l):
	case !l.names(m):
		lack = "no alarm names it"
	case m != l && !m.has(WrongClock) && !m.has(OneWayLinks) && w.healthyMajority() && m.core.Hindrance() == nil:
		lack = "it is ready"
	case m == l && w.defect.Pinned:
		w.counts.add("defect of a pinned leader raises an alarm")
	default:
		w.counts.add("defect raises an alarm: " + w.defect.Kind.String())
	}
	if lack == "" {
		v.unnamed = max(0, v.unnamed-2*time.Second) // an alarm that is off most of the time does not count
	} else if v.unnamed += time.Second; v.unnamed > printsWithin {
		w.violated(defectInvariant, "member %d has had a defect for %v (%v), and %s", m.id, printsWithin, w.defect.Kind, lack)
	}
}

// showsDefect reports whether the members could know of the defect. Some show only at work, or beside a healthy majority.
func (m *member) showsDefect(leader *member) bool {
	w := m.w
	switch w.defect.Kind {
	case NarrowLinks:
		last, _ := leader.log.LastIndex()
		return m.applied < last
	case OneWayLinks:
		return m != leader && w.network.cutOff(m, leader)
	case NoPrinters, OtherPrinters:
		return m.core.Health().GetShortage() == nodepb.Health_PRINTERS || m == leader && slices.ContainsFunc(w.committed.drives, m.aloneToBlame)
	case NoPages, NoRenderer:
		return m.symptoms.unmade
	case HangingReads:
		return m.symptoms.hungAt > 0 && w.now-m.symptoms.hungAt >= readsUnfit
	case SlowSyncs:
		return m.symptoms.slowLooks > 5 && w.healthyMajority()
	case WrongClock:
		return w.healthyMajority()
	}
	return m.has(ShortDisk)
}

// aloneToBlame reports whether the member misses a working device that has a job, and another voter does not. A device that is starting
// refuses them all.
func (m *member) aloneToBlame(d queue.Drive) bool {
	w, t := m.w, m.w.trayAt(d.URI)
	return t.owner == 0 && d.Oldest() != nil && w.committed.works(d) && !t.starting() && m.misses(t) && slices.ContainsFunc(w.committed.members.conf.voters, func(id uint64) bool {
		return !w.members[id-1].lost() && !w.members[id-1].misses(t)
	})
}

// names reports whether this member's status blames a member for its defect.
func (m *member) names(other *member) bool {
	want := fmt.Sprintf("member %d is unfit", other.id)
	switch {
	case other.has(OneWayLinks):
		return slices.ContainsFunc(m.core.Cluster().Members, func(s consensus.MemberStatus) bool { return s.ID == other.id && (s.CutOff || !s.Connected) })
	case other.has(ShortDisk):
		m, want = other, "disk space is low"
	case other.has(WrongClock) && other == m:
		want = "this leader's clock"
	case other.has(WrongClock):
		want = fmt.Sprintf("the clock of member %d ", other.id)
	case other.has(NarrowLinks) && !m.w.healthyMajority(): // either end of the link may be to blame
		want = "MTU mismatch"
	}
	return m.alarms(want)
}

func (m *member) alarms(want string) bool {
	return slices.ContainsFunc(m.core.Alarms(), func(text string) bool { return strings.Contains(text, want) })
}

// defectsRequired returns what must occur of the defects in a long range of seeds.
func defectsRequired() []string {
	all := []string{"defect of a pinned leader raises an alarm", "defect outlasts all jobs", "device flaps", handoverToOwner}
	for k := NarrowLinks; k < defectKinds; k++ {
		all = append(all, "defect endured: "+k.String(), "defect raises an alarm: "+k.String())
	}
	for _, k := range []DefectKind{NoPrinters, NoPages, NoRenderer, HangingReads, SlowSyncs, ShortDisk} {
		all = append(all, "defect moves leadership: "+k.String())
	}
	return all
}
