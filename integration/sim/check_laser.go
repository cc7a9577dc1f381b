package sim

import "printq/queue"

// noteLaserDoubt notes which earlier units a doubt at a laser without a counter calls into question. They may be missing when the job is
// completed, but may not come out twice. Under in_doubt=reprint there are none: whatever may be lost has to be in the doubt itself.
func (h *committedLog) noteLaserDoubt(j *queue.Job, attempt uint64, first int) {
	a, safe := h.attempts[attemptKey{j.Id, attempt}], first-1
	switch held := j.InDoubt != nil && queue.JobState(j.State) == queue.Held; {
	case a == nil || a.tray == nil || !a.tray.plain.uncountedLaser():
	case held && j.Uncertain == 0:
		safe = int(queue.ProgressOf(j).AtLeast)
	case h.w.plan.InDoubt == "skip" && len(j.Warnings) > 0: // once a job has skipped pages, only its warning covers earlier ones
		safe = a.from
	}
	for u := safe + 1; u < first; u++ {
		h.w.paper.round(j.Id, attempt).questioned[u] = true
	}
}
