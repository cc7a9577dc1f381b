package sim

import (
	"slices"
	"time"

	"printq/node"
	"printq/node/consensus"
	"printq/queue/queuepb"
)

// defect is the plan's Defect in a run. Its member is nil before it begins, and after its repair.
type defect struct {
	Defect
	member       *member
	backlogUntil time.Duration // after the repair, what it has held up may still wait
}

// has reports whether the member has a defect of that kind now.
func (m *member) has(k DefectKind) bool { return m.w.defect.Kind == k && m.defective() }

func (m *member) defective() bool {
	d := &m.w.defect
	return d.Kind != NoDefect && (d.Shared || d.member == m)
}

// defectHoldsUpCommits reports whether entries may wait for seconds or for good, because no commit can do without a defective member.
func (w *World) defectHoldsUpCommits() bool {
	l := w.leader()
	return (w.defect.Kind.ofLinks() || w.defect.Kind == SlowSyncs) && (l != nil && l.defective() || !w.healthyMajority()) || w.now < w.defect.backlogUntil
}

// orphaned reports whether all members that this one knows were replaced while it got no entries. It trusts none of the new ones,
// and has to be replaced, too.
func (m *member) orphaned() bool {
	return m.up && m.w.healthyMajority() && !slices.ContainsFunc(m.w.members, func(other *member) bool {
		return other != m && !other.gone && m.trusted[other.id] == other.key
	})
}

// startDefect schedules the plan's defect.
func (w *World) startDefect() {
	switch d := w.plan.Defect; {
	case d == nil:
	case d.Pinned:
		w.after(d.At, func() { w.clients.pin(time.Hour, w.beginDefect) })
	default:
		w.after(d.At, w.beginDefect)
	}
}

func (w *World) beginDefect() {
	d, m := *w.plan.Defect, w.leader()
	if voters := w.committed.members.conf.voters; m == nil || d.Member != 0 {
		m = w.members[voters[d.Member%len(voters)]-1]
	}
	w.defect = defect{Defect: d, member: m}
	w.trace.logf(w.now, "DEFECT of m%d: %+v", m.id, d)
	w.startFlapping()
	if d.Kind == WrongClock {
		m.jumpClock(m.clockError(), 0, false)
	}
}

// repairDefect ends the defect. What a process has noticed of it ends with its next look.
func (w *World) repairDefect() {
	w.trace.logf(w.now, "DEFECT is repaired")
	if m := w.defect.member; m.has(WrongClock) {
		m.clockOffset, m.clockBack = 0, w.now
		w.updateClocks()
	}
	w.defect = defect{backlogUntil: w.now + streamTimeout + 5*time.Second}
	w.network.reconnectAll()
}

// pin pins leadership for a time, or unpins it with 0.
func (c *clients) pin(lasts time.Duration, then func()) {
	var until int64
	if lasts > 0 {
		until = epoch.Add(c.w.now + lasts).UnixNano()
	}
	c.w.retryUntil(func(m *member, done func(bool)) {
		pin := &queuepb.PinLeader{Until: until, Now: epoch.Add(c.w.now).UnixNano()}
		m.propose(&queuepb.Command{Body: &queuepb.Command_PinLeader{PinLeader: pin}}, nil, func(_ node.Answer, err error) {
			if done(err == nil); err == nil {
				then()
			}
		})
	})
}

// clockError returns how far a defect sets the member's clock ahead.
func (m *member) clockError() time.Duration {
	if !m.has(WrongClock) {
		return 0
	}
	const day = 24 * time.Hour
	return []time.Duration{20 * time.Second, -20 * time.Second, time.Hour, day, -day, 3650 * day}[m.w.defect.Variant%6]
}

// syncDelay returns what a defect adds to each sync.
func (m *member) syncDelay() time.Duration {
	if !m.has(SlowSyncs) {
		return 0
	}
	return time.Duration(250+m.w.defect.Variant%600) * time.Millisecond
}

// misses reports whether a defect or the device's URI keeps the member from a device. All devices of a site share its line.
func (m *member) misses(t *tray) bool {
	if t.site != nil {
		return m.missesSite(t.site)
	}
	return t.owner != 0 && t.owner != m.id || m.missesPlace(t.number)
}

func (m *member) missesSite(s *site) bool { return m.missesPlace(int(s.name[len(s.name)-1])) }

// missesPlace takes one of four bits from the variant. With NoPrinters, half of the variants stand for all places.
func (m *member) missesPlace(n int) bool {
	bits := m.w.defect.Variant
	if m.has(OtherPrinters) {
		return bits>>(int(m.id-1)%5*4+n%4)&1 == 1
	}
	return m.has(NoPrinters) && (bits&16 != 0 || bits>>(n%4)&1 == 1)
}

// cutFrom reports whether nothing passes between the member and a device.
func (m *member) cutFrom(t *tray) bool {
	return m.w.network.deviceCut[m.id][t.number] > 0 || t.faded || m.misses(t)
}

// blocked reports whether one member's frames do not reach another.
func (n *network) blocked(from, to *member) bool {
	if n.cut[from.id][to.id] > 0 {
		return true
	}
	v, m, other := n.w.defect.Variant, from, to
	if v&1 == 1 {
		m, other = to, from
	}
	return m.has(OneWayLinks) && (v&2 == 0 || other.id == m.id%3+1)
}

func narrow(a, b *member) bool { return a.has(NarrowLinks) || b.has(NarrowLinks) }

// tooLarge reports whether a frame is lost on a narrow link. All that are not urgent are: they wait behind a large one.
func tooLarge(f consensus.Frame, body []byte) bool { return !f.Urgent || len(body) > 1400 }
