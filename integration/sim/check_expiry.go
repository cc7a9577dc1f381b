package sim

import (
	"slices"
	"strings"
	"time"

	"printq/queue"
)

// expectClockAlarm expects a leader whose clock is far off to raise an alarm, and looks for it every half second. A
// leader that is hindered is excused.
func (m *member) expectClockAlarm(term, birth uint64, looks int) {
	m.w.after(time.Second/2, func() {
		switch {
		case m.incarnation != birth || m.leadingTerm != term || m.driver.term != term || m.paused || m.w.now < m.busyUntil || m.clockOffset.Abs() <= clockFar || !m.w.medianHolds || m.w.healed:
		case slices.ContainsFunc(m.core.Alarms(), func(text string) bool { return strings.Contains(text, "clock") }):
			m.w.counts.add("race: leader whose clock jumped raises an alarm")
		case looks > 0:
			m.expectClockAlarm(term, birth, looks-1)
		case !m.driver.draining: // a leader that transfers leadership is excused, too
			m.w.violated(0, "member %d leads with a clock that is %v off, and raises no alarm", m.id, m.clockOffset)
		}
	})
}

// checkExpiry checks an expiry against the true time: a wrong clock must not abort a job early.
func (h *committedLog) checkExpiry(j *jobHistory, l line) {
	w, id, sub := h.w, l.Job, h.w.clients.submissionOfJob(l.Job)
	if len(j.facts) > 0 {
		w.counts.add("job expired after it was given to a device")
	}
	if sub == nil || !w.medianHolds {
		return
	}
	ttl := sub.ttl
	if l.Reason == queue.ReleaseExpired {
		ttl = holdForRelease
	}
	if lived := w.now - sub.submittedAt; lived+j.stampLag < ttl-w.expiryTolerance() {
		w.violated(0, "job %d expired after %v, but its time to live is %v", id, lived, ttl)
	}
	if w.clockWasOff(j.submittedAt) {
		w.counts.add("race: job expired in time under a clock that jumped")
	}
}

// expiryTolerance is how early a job may expire. It may be stamped by a clock that is behind and compared with one
// that is ahead, and a leader's knowledge of the other clocks is as old as their frames.
func (w *World) expiryTolerance() time.Duration {
	believed := w.maxBehind + w.maxAhead
	if w.counts["fault: "+DelayFrames.String()] > 0 {
		return believed + 6*time.Second
	}
	return believed + time.Second/2
}

// clockWasOff reports whether any clock has been far off since then.
func (w *World) clockWasOff(since time.Duration) bool {
	return !w.clocksAgree || w.agreementChanged > since
}

// overdue returns a job that should have expired long ago, or nil. It looks only if the clocks have agreed and one
// member has led for a while.
func (w *World) overdue() *queue.Job {
	l := w.leader()
	if l == nil || !w.clocksAgree || w.now-w.agreementChanged < 5*time.Second || w.now-l.leadingSince < 5*time.Second || l.paused || w.now < l.busyUntil || !w.medianHolds {
		return nil
	}
	if w.defectHoldsUpCommits() {
		return nil
	}
	for j := range w.committed.state.LiveJobs(0) {
		h := w.committed.jobs[j.Id]
		if w.forgotten(j) {
			w.violated(waitsInvariant, "job %d is still held, long after its time", j.Id)
		}
		if j.Ttl > 0 && j.Bytes > 0 && h != nil && (h.unsent() || w.committed.unasked(j)) && w.now-h.submittedAt > time.Duration(j.Ttl)+2*clockNear+3*time.Second { // stamped by a clock that is ahead, compared with one that is behind
			return j
		}
	}
	return nil
}

// watchExpiry looks for overdue jobs every second.
func (w *World) watchExpiry() {
	if j := w.overdue(); j != nil {
		w.violated(unsentInvariant, "job %d was submitted %v ago, its time to live is %v, but it has not expired", j.Id, w.now-w.committed.jobs[j.Id].submittedAt, time.Duration(j.Ttl))
	}
	w.after(time.Second, w.watchExpiry)
}
