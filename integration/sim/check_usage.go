package sim

import (
	"cmp"
	"maps"
	"slices"

	"printq/queue"
)

// This file checks rule R21: the usage lines agree with the paper.
const usageInvariant = 27

// jobUsage is what the usage lines of a job add up to.
type jobUsage struct {
	complete        bool // this cluster has written the job's first line, so the job is not from a backup
	ended           bool
	confirmed, sent int
	output          string         // of the last line
	at              map[string]int // sides, by printer
}

// observeUsage adds up the lines of a job.
func (h *committedLog) observeUsage(l line, j *jobHistory) {
	u := &j.usage
	switch l.Type {
	case "submit", "create", "part", "reprint":
		u.complete = true
	case "resolve":
		if a := h.attempts[attemptKey{l.Job, j.latest}]; a != nil && a.answered == 0 {
			a.answered = l.Printed
		}
	case "usage":
		if u.ended {
			h.w.violated(usageInvariant, "job %d has a usage line after its last one", l.Job)
		}
		if u.at == nil {
			u.at = map[string]int{}
		}
		u.ended, u.output = l.Ended != "", l.Output
		u.at[cmp.Or(l.At, l.Printer)] += l.Sides
		if h.w.counts.add("usage line, " + cmp.Or(l.Count, "no paper")); l.Count == "sent" {
			u.sent += l.Sides + l.Labels
		} else {
			u.confirmed += l.Sides + l.Labels
		}
	}
}

// checkLastUsage checks that a job gets its last usage line in the entry that ends it.
func (h *committedLog) checkLastUsage(id uint64) {
	job, j := h.job(id), h.jobs[id]
	if job != nil && j != nil && j.usage.complete && queue.JobState(job.State).Ended() != j.usage.ended {
		h.w.violated(usageInvariant, "job %d is %v, and has its last usage line: %v", id, queue.JobState(job.State), j.usage.ended)
	}
}

// checkUsage compares the usage of each job with its paper. The lines may leave out only what was in doubt and that nobody
// confirmed, and add only what a blind printer took and lost. Without either, they are exact.
func (w *World) checkUsage() {
	h := &w.committed
	for _, id := range slices.Sorted(maps.Keys(h.jobs)) {
		j := h.jobs[id]
		if !j.usage.complete {
			continue
		}
		w.checkOutput(id, j)
		if j.labels != nil {
			w.checkLabels(id, j)
			continue
		}
		out, lost, recorded, known := 0, 0, 0, map[string]int{}
		for _, a := range j.facts {
			key := attemptKey{id, a.number}
			units := w.paper.out[key]
			recorded += (a.recorded - a.from) * a.pagesPerUnit
			out += len(units) * a.pagesPerUnit
			if a.tray.plain != nil && a.tray.plain.class == queue.Blind {
				lost += max(0, w.paper.taken[key]-a.from-len(units)) * a.pagesPerUnit
			}
			for _, unit := range units {
				if unit <= max(a.recorded, a.answered) {
					known[a.printer] += a.pagesPerUnit
				}
			}
		}
		if u := j.usage; u.confirmed > out || u.confirmed+u.sent > out+lost {
			w.violated(usageInvariant, "job %d is counted too often: %d pages confirmed and %d sent, but %d came out and %d were lost",
				id, u.confirmed, u.sent, out, lost)
		}
		if j.usage.confirmed > recorded {
			w.violated(usageInvariant, "job %d has %d pages confirmed, but printers have reported only %d", id, j.usage.confirmed, recorded)
		}
		for _, printer := range slices.Sorted(maps.Keys(known)) {
			if counted := j.usage.at[printer]; counted < known[printer] {
				w.violated(usageInvariant, "job %d is counted short: %d pages at %s, where %d are known to be out", id, counted, printer, known[printer])
			}
		}
	}
}

// checkOutput checks that a job is called confirmed only if all units that its attempts have recorded are on paper, and none
// was only sent.
func (w *World) checkOutput(id uint64, j *jobHistory) {
	if j.usage.output != "confirmed" {
		return
	}
	for _, a := range j.facts {
		blind := a.tray.plain != nil && a.tray.plain.class == queue.Blind && !a.counted && !a.tray.plain.countsReceipts()
		for unit := a.from + 1; unit <= a.recorded; unit++ {
			if blind || !slices.Contains(w.paper.out[attemptKey{id, a.number}], unit) {
				w.violated(usageInvariant, "job %d is called confirmed, but unit %d of attempt %d was only sent", id, unit, a.number)
			}
		}
	}
}
