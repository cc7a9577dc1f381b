package sim

import (
	"fmt"
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

// add puts a sheet on its device's paper.
func (p *paper) add(s sheet) {
	p.w.successor.checkSheet(s)
	p.w.committed.checkSiteSheet(s)
	p.w.committed.checkOrder(s)
	p.w.committed.checkWaveSheet(s)
	var others []uint64
	for _, before := range slices.Backward(p.sheets) {
		if before.tray != s.tray {
			continue
		}
		if before.job == s.job {
			p.checkUnmixed(before, s, others)
			break
		}
		if !before.torn || !p.w.committed.followed(before, s.job) { // a person throws a follower's torn sheet away, and answers 0
			others = append(others, before.job)
		}
	}
	p.sheets = append(p.sheets, s)
}

// checkUnmixed checks the other jobs that came out between two sheets of a job. The job must name them and, where
// in_doubt is wait, a person must have given its device up (invariant 16).
func (p *paper) checkUnmixed(before, s sheet, others []uint64) {
	if len(others) == 0 {
		return
	}
	h := &p.w.committed
	j, _ := h.state.Job(s.job, nil)
	anew := func(a *queuepb.Attempt) bool {
		return a.From == 0 && before.attempt < a.Number && a.Number <= s.attempt
	}
	if j == nil || slices.ContainsFunc(j.Attempts, anew) {
		return
	}
	p.w.counts.add("job goes on behind another")
	readded := h.attempts[attemptKey{s.job, before.attempt}].device != h.attempts[attemptKey{s.job, s.attempt}].device
	for _, other := range others {
		if !slices.Contains(j.Inside, other) && !j.MoreInside && !readded {
			p.w.violated(16, "device %d: job %d lies inside job %d, which does not name it", s.tray, other, s.job)
		}
	}
	if h.state.Settings(j.Printer).InDoubt == "wait" && h.jobs[s.job].gaveUp < before.attempt && !h.allowedSplit(j, before.attempt, others) {
		p.w.violated(16, "device %d: job %d goes on behind jobs %v, and nobody let them go first", s.tray, s.job, others)
	}
}

// followed reports whether a sheet's attempt began while the device had an attempt of another job.
func (h *committedLog) followed(s sheet, job uint64) bool {
	return slices.ContainsFunc(h.job(job).GetAttempts(), func(a *queuepb.Attempt) bool {
		facts := h.attempts[attemptKey{job, a.Number}]
		return facts != nil && facts.tray.number == s.tray && a.Number < s.attempt && s.attempt < facts.ended
	})
}

// allowedSplit reports whether all the other jobs had followed an attempt that ended in doubt. The person who has resolved that doubt
// could have had the whole job printed again.
func (h *committedLog) allowedSplit(j *queue.Job, attempt uint64, others []uint64) bool {
	inDoubt := func(a *queuepb.Attempt) bool { return a.Number == attempt && a.Outcome == "in-doubt" }
	followed := func(a *queuepb.Attempt) bool {
		return attempt < a.Number && a.Number < h.attempts[attemptKey{j.Id, attempt}].ended
	}
	later := func(other uint64) bool { return !slices.ContainsFunc(h.job(other).GetAttempts(), followed) }
	return slices.ContainsFunc(j.Attempts, inDoubt) && !slices.ContainsFunc(others, later)
}

// observePerson notes that a person gave up a job's device, and checks that an answer counts only for the attempt whose
// paper the person has seen (invariant 17).
func (h *committedLog) observePerson(l line, j *jobHistory) {
	if l.State == "held" && (l.Type == "resolve" || l.Type == "release") { // it goes back to its owner, and blocks no device meanwhile
		j.gaveUp = h.last()
	}
	switch l.Type {
	case "step-aside", "hold", "move":
		j.gaveUp = h.last()
	case "resolve":
		if l.Why != "" && l.Why != lookedAt(j.latest) {
			h.w.violated(17, "job %d is resolved after attempt %d by somebody who %s", l.Job, j.latest, l.Why)
		}
	}
}

func lookedAt(attempt uint64) string { return fmt.Sprint("looked at attempt ", attempt) }
