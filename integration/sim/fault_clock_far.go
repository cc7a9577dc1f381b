package sim

import (
	"slices"
	"strings"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// clockInvariant is that of R31.
const clockInvariant = 41

// The fault Clock with a negative B is about days. Its A chooses one of these, or else misleadClocks.
const (
	leaveAhead = 1 + iota
	restAll
)

func (w *World) injectFarClocks(s Step) {
	switch s.A {
	case leaveAhead:
		w.leaveLogAhead(s)
	case restAll: // the clocks are right, and only seem to have jumped
		w.misled = true
		w.restartAll(s.For)
	default:
		w.misleadClocks(s)
	}
}

func (w *World) restartAll(after time.Duration) {
	for _, m := range w.members {
		m.stop(false)
		m.startAfter(after)
	}
}

// leaveLogAhead sets all clocks ahead, and right again while the members are off. An administrator heeds the alarm.
func (w *World) leaveLogAhead(s Step) {
	w.medianHolds = false
	for _, m := range w.members {
		m.jumpClock(time.Duration(-s.B)*24*time.Hour, s.For, true)
	}
	w.after(s.For, func() { w.restartAll(time.Second) })
	w.after(s.For+clockMemory, func() {
		if l := w.leader(); l == nil || !l.alarms("ahead of the clocks") {
			w.violated(clockInvariant, "the log is ahead, and there is no alarm")
		}
		w.clients.command(&queuepb.Command{Body: &queuepb.Command_ConfirmClock{ConfirmClock: &queuepb.ConfirmClock{}}})
		w.after(3*time.Second, w.checkLogTime)
	})
}

// misleadClocks sets clocks -B days ahead for a while. If C is even, all jump,
// as with a bad time server. Otherwise all members stop, and only two start again at first, one with a wrong clock.
func (w *World) misleadClocks(s Step) {
	by, all := time.Duration(-s.B)*24*time.Hour, s.C%2 == 0
	w.medianHolds, w.misled = false, true
	for i, m := range w.members {
		if all || i == 0 {
			m.jumpClock(by, s.For, true)
		}
		if !all {
			m.stop(false)
			m.startAfter(s.For/2 + time.Duration(i/2)*s.For/2)
		}
	}
	jobs := w.committed.state.LastJob()
	if !all {
		w.after(s.For, w.checkLogTime)
	}
	w.after(s.For+clockMemory, func() {
		w.checkLogTime()
		for id := range jobs {
			if !w.committed.state.HasJob(id + 1) {
				w.violated(clockInvariant, "a wrong clock has deleted job %d", id+1)
			}
		}
	})
}

func (w *World) checkLogTime() {
	if ahead := w.committed.state.Time().Sub(epoch.Add(w.now)); ahead > clockNear {
		w.violated(clockInvariant, "the log's time is %v ahead", ahead)
	}
}

// checkTrueAge is checkInTime by the true time. Plans that mislead clocks have no fault that delays a commit.
func (h *committedLog) checkTrueAge(id uint64, ttl time.Duration) {
	if j := h.jobs[id]; h.w.misled && h.w.now-j.submittedAt > ttl+2*time.Second {
		h.w.violated(clockInvariant, "job %d begins after %v, but its time to live is %v", id, h.w.now-j.submittedAt, ttl)
	}
}

// waitsForTime reports whether a printer may stand still behind a job of which nobody knows whether it has expired.
func (h *committedLog) waitsForTime(printer string, jobs []*queue.Job) bool {
	unheard := func(m *member) bool { return !m.up || h.w.now-m.startedAt < 2*time.Second }
	oneAgainstOne := !h.w.clocksAgree && (h.w.network.cutAnywhere() || slices.ContainsFunc(h.w.members, unheard))
	return (!h.w.medianHolds || oneAgainstOne) && slices.ContainsFunc(jobs, func(j *queue.Job) bool {
		over := h.state.Time().Sub(time.Unix(0, j.Submitted.GetTime()+j.Ttl))
		awaitsSweep := j.Ttl > 0 && over >= 0 && over <= time.Second
		return h.routes.host(j.Printer) == printer && (awaitsSweep || strings.Contains(h.state.Waits(j.Id), "the time is unknown"))
	})
}

func (h *committedLog) noteClockDoubt(e queue.Entry, commands []*queuepb.Command) {
	unknown := h.timeUnknownIn == e.Term
	for _, c := range commands {
		if d := c.GetDoubtClock(); d != nil && c.Term == e.Term {
			unknown = d.By > 0
		}
	}
	if h.timeUnknownIn = 0; unknown {
		h.timeUnknownIn = e.Term
	}
}

// unknownLag returns how far the log is behind the true time while it says that the time is unknown. A job that it takes now
// must expire that much earlier: the step that catches up looks like a host that slept (R31).
func (h *committedLog) unknownLag() time.Duration {
	if h.timeUnknownIn == 0 {
		return 0
	}
	return max(epoch.Add(h.w.now).Sub(h.state.Time()), 0)
}
