package sim

import (
	"time"

	"printq/queue"
)

// holdUntil returns the end of a submission's hold for its command; 0: it has none.
func (sub *submission) holdUntil() int64 {
	if !sub.hold || sub.heldFor == 0 {
		return 0
	}
	return epoch.Add(sub.submittedAt + sub.heldFor).UnixNano()
}

// observeTimer checks that a job which is held until a time does not begin before it, unless a person releases it, and that the
// clock releases no job that a person has held.
func (h *committedLog) observeTimer(l line, j *jobHistory) {
	w := h.w
	switch {
	case l.Type == "release" && !l.HoldUntil.IsZero():
		w.counts.add("job released by the clock")
		if j.heldUntil.IsZero() && w.successor == nil {
			w.violated(waitsInvariant, "job %d is released by the clock, but a person has held it", l.Job)
		}
		if j.whole != nil && !j.whole.timed { // it was only gathered, and may have been closed
			j.heldUntil = time.Time{}
		}
	case !l.HoldUntil.IsZero():
		if l.Type == "attach" && !l.HoldUntil.Equal(j.heldUntil) { // its time has passed
			j.whole.timed = false
		}
		j.heldUntil = l.HoldUntil
	case l.Type == "hold", l.Type == "release":
		j.heldUntil = time.Time{}
	case l.Type == "start" && w.medianHolds && !w.clockWasOff(0) && epoch.Add(w.now+w.expiryTolerance()).Before(j.heldUntil):
		w.violated(waitsInvariant, "job %d begins, but is held until %v", l.Job, j.heldUntil.Sub(epoch))
	}
}

// forgotten reports whether a job's hold should have ended long ago.
func (w *World) forgotten(j *queue.Job) bool {
	h := w.committed.jobs[j.Id]
	return j.HoldUntil != 0 && j.Bytes > 0 && h != nil &&
		w.now-max(time.Unix(0, j.HoldUntil).Sub(epoch), h.submittedAt) > 2*clockNear+3*time.Second
}
