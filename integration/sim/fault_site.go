package sim

import (
	"slices"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// siteStep executes a step that only plans with Sites have. Some faults wait until a device of the site gets a unit.
func (w *World) siteStep(step Step) {
	s := w.trays[step.A%len(w.trays)].site
	if s == nil {
		s = w.sites[step.A%len(w.sites)]
	}
	strike := func() {
		if !s.closed && !w.healed {
			w.counts.add("site: " + step.Kind.String())
			w.trace.logf(w.now, "%s: %v", s.name, step.Kind)
			s.inject(step)
		}
	}
	if step.B%2 == 0 && step.Kind < RollBackAgent {
		s.inUnit = strike
	} else {
		strike()
	}
}

// triggerFault lets a waiting fault strike while a device of the site gets a unit.
func (s *site) triggerFault() {
	if s != nil && s.inUnit != nil {
		s.w.after(s.w.between(0, 15*time.Millisecond), s.inUnit)
		s.inUnit = nil
	}
}

func (s *site) inject(step Step) {
	w := s.w
	switch step.Kind {
	case CutLine:
		s.cutLine(step)
	case SlowLine:
		s.slow++
		w.after(step.For, func() { s.slow-- })
	case Reconnect:
		s.resetTunnels()
	case LoseLine:
		s.offline = true
		w.after(step.For, func() { s.offline = s.closed || s.offline && w.healed })
	case CloseSite:
		s.close()
	case KillAgent:
		s.kill(step.For)
	case WipeAgent:
		s.kill(step.For)
		s.key, s.code = "", nil
		for _, t := range s.heads() {
			t.forget()
		}
	case RollBackAgent:
		s.copyDisk(step)
	case CloneAgent:
		s.runClone(s.key, w.now+step.For)
	case RenewSite:
		w.clients.inviteSite(s)
	case RemoveSite:
		w.clients.removeSite(s, step.For)
	case MisuseCode:
		s.misuseCode(step.B)
	}
}

// cutLine cuts the site off from all members, from the leader, or from all but a leader that is about to lose its term.
func (s *site) cutLine(step Step) {
	w, leader, whom := s.w, s.w.leader(), step.C%4
	for _, m := range w.members {
		if whom < 2 || (whom == 2) == (m == leader) {
			s.cut[m.id]++
			w.after(step.For, func() { s.cut[m.id]-- })
		}
	}
	if leader != nil && whom%2 == 1 {
		w.network.isolate(leader, step.For/2)
	}
}

// resetTunnels ends the tunnels. The members that the site reaches notice that at once.
func (s *site) resetTunnels() {
	for _, t := range s.tunnels {
		if t != nil && t.open() && s.lineTo(t.driver.m) {
			t.driver.m.after(0, func() { t.driver.dropTunnel(t) })
		}
	}
}

// close ends the site for good.
func (s *site) close() {
	s.offline, s.closed = true, true
	for _, t := range s.w.trays {
		if t.site == s {
			t.off, t.dead = true, true
			t.crash()
		}
	}
}

// kill ends the agent's process, and starts it again later. After a power loss the tunnels only fall silent. A unit that it has
// begun to send may come out.
func (s *site) kill(d time.Duration) {
	if s.w.oneIn(2) {
		s.resetTunnels()
	}
	for _, t := range s.heads() {
		if r := t.head.unit; t.head.busy {
			s.w.counts.add("site: agent dies in the middle of a unit")
			if s.w.oneIn(2) {
				s.w.paper.checkPage(t, r)
			}
		}
		t.incarnation++
		t.waiting, t.head.unopened = nil, true
		t.head.crashed(t)
	}
	s.incarnation++
	s.down, s.joining = true, false
	life := s.incarnation
	s.w.after(d, func() { s.down = s.down && s.incarnation != life })
}

// A headRecord is what a head has on its disk.
type headRecord struct {
	device.Fence
	recent []device.JobMark
}

// copyDisk copies the agent's disk, and puts the copy back later.
func (s *site) copyDisk(step Step) {
	key, marks := s.key, map[*tray]headRecord{}
	for _, t := range s.heads() {
		marks[t] = headRecord{t.fence, t.head.recent}
	}
	if putBack := func() { s.rollBack(key, marks) }; step.B%2 == 0 {
		s.w.after(step.For/8, func() { s.inUnit = func() { s.w.after(s.w.between(0, time.Second), putBack) } })
	} else {
		s.w.after(step.For, putBack)
	}
}

// rollBack kills the agent, which starts from an old copy of its disk. It leaves out the rollbacks that nobody can notice, and
// those that would hide a rollback of all members' disks.
func (s *site) rollBack(key string, marks map[*tray]headRecord) {
	w := s.w
	if w.healed || w.backup != nil {
		return
	}
	s.kill(w.between(100*time.Millisecond, 3*time.Second))
	for _, t := range s.heads() {
		if t.hidesPaper(marks[t].Mark) {
			w.counts.add("site: rollback that nobody could notice is left out")
			return
		}
	}
	w.trace.logf(w.now, "%s: ITS DISK IS ROLLED BACK", s.name)
	s.key = key
	for _, t := range s.heads() {
		if old, copied := marks[t]; !copied {
			t.forget()
		} else if old.Fence != t.fence || !slices.Equal(old.recent, t.head.recent) {
			w.counts.add("site: mark rolled back")
			t.fence, t.highestToken, t.head.recent = old.Fence, old.High, old.recent
			t.timesForgotten++
			t.disturb()
			t.rolledBackAt, t.behind = w.committed.last(), true
		}
	}
}

// hidesPaper reports whether an old mark agrees with all that the log has recorded of the device's attempt, although more is out.
func (t *tray) hidesPaper(old device.Mark) bool {
	d := t.w.committed.drive(t.deviceID())
	if d == nil || d.Work == nil {
		return false
	}
	for _, a := range t.w.committed.attempts { // rule R24
		if a.device == d.Device && a.number > old.Attempt && a.recorded > a.from && a.epoch == d.Epoch && a.number > t.rolledBackAt {
			return false
		}
	}
	if ahead := d.Ahead(); len(ahead) > 0 && ahead[len(ahead)-1].Attempt > old.Attempt {
		return false
	}
	marked := d.Work.Start
	if old.Attempt == d.Work.Attempt {
		marked = max(marked, old.Units(d.Work.Units))
	}
	begun := old.Attempt == d.Work.Attempt && old.Unclear
	return d.Work.Printed <= marked && (marked < t.w.paper.lastUnit(d.Work.Job, d.Work.Attempt) || !begun && t.w.committed.missesLabels(d.Work, marked))
}

// missesLabels reports whether labels beyond these units are out, and the log has recorded none of them.
func (h *committedLog) missesLabels(w *queue.Work, units int) bool {
	l, out := h.labelsOf(w.Job), h.attempts[attemptKey{w.Job, w.Attempt}].labels.out
	return len(out) > 0 && out[len(out)-1] > l.in(units) && int(h.job(w.Job).PrintedPiece) <= l.in(units)
}

// runClone is a second agent with the site's key. It dials only members that have a tunnel to the first one, since the others
// could not tell it from a rollback.
func (s *site) runClone(key string, until time.Duration) {
	for _, t := range s.tunnels {
		if t != nil && t.open() && t.key == key && s.reaches(t.driver.m) && s.w.oneIn(2) {
			s.w.clients.siteCommand(t.driver.m, &queuepb.Command{Body: &queuepb.Command_StopSite{StopSite: &queuepb.StopSite{Name: t.name, Key: []byte(key)}}}, func(error) {})
		}
	}
	if s.w.now < until && !s.w.healed {
		s.w.after(time.Second, func() { s.runClone(key, until) })
	}
}
