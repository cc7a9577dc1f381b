package sim

import "time"

// execute executes one step of the plan.
func (w *World) execute(s Step) {
	if w.suspends(s.Kind) || s.Kind.needsOutages() && !w.plan.Outages || (s.Kind == Rename || s.Kind == Limit) && !w.plan.Renames {
		return
	}
	w.trace.mix(13, uint64(s.Kind), uint64(s.At))
	w.trace.logf(w.now, "STEP %v %d %d %d for %v", s.Kind, s.A, s.B, s.C, s.For)
	if s.Kind.needsSites() {
		w.siteStep(s)
		return
	}
	if s.Kind.byClient() {
		w.clientStep(s)
		return
	}
	m := w.members[s.A%len(w.members)]
	if s.C%3 == 0 { // prefer the leader, where a fault does the most harm
		if l := w.leader(); l != nil {
			m = l
		}
	}
	if w.inject(s, m) {
		w.counts.add("fault: " + s.Kind.String())
	}
}

// leader returns the member that leads in the highest term, or nil.
func (w *World) leader() (best *member) {
	for _, m := range w.members {
		if m.up && m.leadingTerm > 0 && (best == nil || m.leadingTerm > best.leadingTerm) {
			best = m
		}
	}
	return best
}

// inject injects a fault. It returns false if the fault was not possible.
func (w *World) inject(s Step, m *member) bool {
	switch s.Kind {
	case Kill, Power, PowerAt, FailSync, FillDisk, Stall, Pause, Clock, Flip, Wipe, SlowGoroutines, LowDisk:
		return m.up && w.injectMember(s, m)
	case CutOneWay, CutBothWays, Isolate, LoseFrames, DuplicateFrames, DelayFrames, Reset, ResetStorm, CutDevice, OldLeaderOnly:
		return w.injectNetwork(s, m)
	case Transfer:
		return w.injectTransfer(s)
	case PingPong:
		return w.injectPingPong(s)
	case RestartAll:
		for _, m := range w.members {
			m.stop(s.B%2 == 0)
			m.startAfter(w.between(10*time.Millisecond, 600*time.Millisecond))
		}
		w.counts.add("race: all members restart at once")
		return true
	case RestoreDisks:
		return w.backUp()
	case RollBack:
		return w.injectRollback(s, m)
	case Fork:
		return w.injectFork(s, m)
	case StaleDecision:
		return w.injectStaleDecision(s.B)
	case AddMember, ReplaceMember, RemoveMember:
		return w.clients.changeMembers(s)
	}
	return w.trays[s.A%len(w.trays)].inject(s)
}

// injectMember injects a fault into a running member.
func (w *World) injectMember(s Step, m *member) bool {
	switch s.Kind {
	case Kill, Power:
		m.stop(s.Kind == Power)
		m.startAfter(s.For / 2)
	case PowerAt, FailSync, FillDisk:
		return m.injectDisk(s)
	case Stall:
		m.stalledUntil = w.now + s.For
	case Pause:
		return m.pause(s.For)
	case Clock:
		if s.B < 0 {
			w.injectFarClocks(s)
			break
		}
		m.jumpClock(time.Duration(s.B%120_000-60_000)*time.Millisecond, s.For, s.C/3%2 == 0)
	case Flip:
		return m.flipBit()
	case Wipe:
		return m.wipe()
	case SlowGoroutines:
		m.slowScheduling = true
		w.after(s.For, func() { m.slowScheduling = false })
	case LowDisk:
		m.inLoop(0, func() error { m.core.SetLowDisk(true); return nil })
		m.after(s.For, func() { m.inLoop(0, func() error { m.core.SetLowDisk(false); return nil }) })
	}
	return true
}

func (m *member) pause(d time.Duration) bool {
	if m.paused {
		return false
	}
	m.paused = true
	birth := m.incarnation
	if d > 2*time.Second {
		m.w.counts.add("paused for longer than an election")
	}
	m.w.after(d, func() {
		if m.incarnation == birth {
			m.resume()
		}
	})
	return true
}

func (m *member) resume() {
	held, wait := m.deferred, time.Duration(0)
	m.paused, m.deferred = false, nil
	for _, do := range held { // in order, as in the process's queues
		wait += m.w.between(0, 50*time.Microsecond)
		m.w.after(wait, do)
	}
}
