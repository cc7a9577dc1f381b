package sim

import (
	"slices"
	"strings"
	"time"

	"printq/queue"
)

// clockInvariant is that of R31.
const clockInvariant = 41

// misleadClocks is the fault Clock with a negative B: clocks are that many days ahead for a while. If C is even, all jump,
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
	return !h.w.medianHolds && slices.ContainsFunc(jobs, func(j *queue.Job) bool {
		return h.routes.host(j.Printer) == printer && strings.Contains(h.state.Waits(j.Id), "the time is unknown")
	})
}
