package sim

import (
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

// The invariants about printers that are off, empty or gone.
const (
	endedInvariant   = 20 // R15
	forceInvariant   = 21 // R16
	unsentInvariant  = 22 // R17
	waitsInvariant   = 23 // R18
	partsInvariant   = 24 // R19
	releaseInvariant = 25
)

// observeEnds notes the attempts that the last entry has ended, and what it has recorded of them.
func (h *committedLog) observeEnds(before []queue.Drive) {
	for _, old := range before {
		for _, w := range bound(&old) {
			if !hasAttempt(h.drive(old.Device), w.Attempt) {
				h.observeEnd(&old, w)
			}
		}
	}
}

func (h *committedLog) observeEnd(old *queue.Drive, w *queue.Work) {
	a := h.attempts[attemptKey{w.Job, w.Attempt}]
	j := h.job(w.Job)
	i := slices.IndexFunc(j.GetAttempts(), func(x *queuepb.Attempt) bool {
		return x.Number == w.Attempt && x.Device == old.Device // one entry may begin attempts at two devices
	})
	if a == nil || i < 0 {
		return
	}
	a.ended, a.recorded = h.last(), int(j.Attempts[i].Printed)
	h.endLabels(j.Id, a, j.Attempts[i])
	a.pagesPerUnit = w.Pages / w.Units
	if a.tray.roll.refused == w.Attempt && j.Attempts[i].Outcome == "yielded" {
		h.w.counts.add("roll: job given back")
	}
	if a.tray.broken() {
		h.w.counts.add("attempt ended at a broken device: " + j.Attempts[i].Outcome)
	}
	if w != old.Work {
		h.countAhead(old, a, j.Attempts[i].Outcome)
	}
	if w != old.Work && j.Attempts[i].Outcome == "yielded" && old.Work != nil && hasAttempt(h.drive(old.Device), old.Work.Attempt) {
		h.markOvertaker(j.Id, a)
	}
	if j.InDoubt.GetId() == w.Attempt {
		h.observeTogether(old, j)
	}
}

// checkSends checks, at the last moment at which the driver can hold a unit back, that it has not been told of the
// attempt's end (rule R15).
func (s *simDriver) checkSends(w *queue.Work) {
	if a := s.w.committed.attempts[attemptKey{w.Job, w.Attempt}]; a != nil && a.ended != 0 && a.ended <= s.told {
		s.w.violated(endedInvariant, "member %d sends job %d attempt %d to device %d, although it knows that entry %d has ended it",
			s.m.id, w.Job, w.Attempt, a.tray.number, a.ended)
	}
}

// checkForcedCancel checks that a job has ended when a forced cancel is answered (rule R16).
func (h *committedLog) checkForcedCancel(job uint64) {
	if j := h.job(job); j != nil && !queue.JobState(j.State).Ended() {
		h.w.violated(forceInvariant, "job %d is %v, %s, after a forced cancel", job, queue.JobState(j.State), j.Reason)
	}
}

// checkRecorded checks that every unit which came out is on record, as printed or as a doubt, however its attempt has
// ended (rule R16). A canceled job still shows its doubt.
func (w *World) checkRecorded() {
	h := &w.committed
	for _, s := range w.paper.sheets {
		a := h.attempts[attemptKey{s.job, s.attempt}]
		if a == nil || a.ended <= h.skippedEntries || s.unit <= a.recorded {
			continue
		}
		if !h.doubts[s.job][s.unit] {
			w.violated(forceInvariant, "job %d attempt %d ended after unit %d, and unit %d came out, but was never in doubt", s.job, s.attempt, a.recorded, s.unit)
		}
		if j := h.job(s.job); j != nil && a.forcedCancel && j.InDoubt == nil {
			w.violated(forceInvariant, "job %d was canceled by force with unit %d on paper, and shows no doubt", s.job, s.unit)
		}
	}
}
