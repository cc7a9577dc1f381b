package sim

import (
	"fmt"
	"slices"
	"time"

	"printq/queue"
)

const heldByUser = "job-hold-until-specified"

// watchWaits looks every second at the jobs that have not ended.
func (w *World) watchWaits() {
	h := &w.committed
	jobs := slices.Collect(h.state.LiveJobs(0))
	for _, j := range jobs {
		h.checkUnsent(j, jobs)
		h.checkWaits(j)
		h.checkOneAlarm(j)
	}
	w.after(time.Second, w.watchWaits)
}

// checkWaits checks that a job which does not print says why, and that a person's own choice raises no alarm (rule R18).
func (h *committedLog) checkWaits(j *queue.Job) {
	if state := queue.JobState(j.State); state != queue.Processing && h.state.Waits(j.Id) == "" {
		h.w.violated(waitsInvariant, "job %d of %s is %v, and does not say why", j.Id, j.Printer, state)
	}
	if j.Reason == heldByUser && h.state.NeedsPerson(j.Id) {
		h.w.violated(waitsInvariant, "job %d is held by a user, and raises an alarm", j.Id)
	}
	if blocker := h.pausedBlocker(j); blocker != 0 && !h.state.NeedsPerson(j.Id) && !h.siteAlarm(j) {
		h.w.violated(waitsInvariant, "job %d waits for job %d of a paused printer, and there is no alarm", j.Id, blocker)
	}
}

// pausedBlocker returns the job of a paused printer for which the only device of a pending job is reserved, or 0.
func (h *committedLog) pausedBlocker(j *queue.Job) uint64 {
	host := h.routes[h.routes.host(j.Printer)]
	if queue.JobState(j.State) != queue.Pending || j.Reserved != 0 || j.ChecksDevice != 0 || tied(j) || len(host.Devices) != 1 || h.halted(j.Printer) {
		return 0
	}
	for other := range h.state.LiveJobs(0) {
		if other.Reserved == host.Devices[0] && other.Device == 0 && h.routes[other.Printer].Paused {
			return other.Id
		}
	}
	return 0
}

// unnoticed describes a job that only a person can help, and for which nobody is called (rule R18), or returns "". It is
// asked when all jobs are at rest.
func (h *committedLog) unnoticed(jobs []*queue.Job) string {
	for _, j := range jobs {
		switch why, alarm := h.state.Waits(j.Id), h.state.NeedsPerson(j.Id); {
		case why == "":
			return fmt.Sprintf("job %d does not move, and does not say why", j.Id)
		case alarm:
			h.w.counts.add("job needs a person: " + string(h.state.Need(j.Id)))
		case h.siteAlarm(j):
		case j.ChecksDevice != 0: // its owner is told why, and it expires
		case !h.waitsByChoice(j) && !h.followsPart(j): // then the alarm is about the earlier document
			return fmt.Sprintf("job %d does not move, and there is no alarm: %s", j.Id, why)
		}
	}
	return ""
}

// waitsByChoice reports whether somebody wants the job to wait.
func (h *committedLog) waitsByChoice(j *queue.Job) bool {
	if p := h.routes[j.Printer]; queue.JobState(j.State) == queue.Pending {
		return p.Paused || h.routes[p.Settings.AliasOf].GetPaused()
	}
	return j.Reason == heldByUser || j.Reason == queue.HeldForRelease || j.Reason == "job-incoming"
}
