package stream

import (
	"fmt"
	nethttp "net/http"
	"sort"

	"printq/http/access"
	"printq/http/api"
	"printq/http/internal/call"
	"printq/http/internal/jobs"
)

// linesAtOnce is how many lines are read from the node at a time.
const linesAtOnce = 512

// events answers with the log lines about a job as NDJSON, from its submit to its end, or to the newest line if it has
// not ended. If the first ones are no longer kept, it starts with the oldest that is. Commands that came too late to
// affect the job are only in /v1/log.
func (h *Handler) events(w *call.Response, r *nethttp.Request) error {
	job, err := h.jobs.FindJob(w, r, call.ParseQuery(r, "consistency"))
	if err != nil {
		return err
	}
	if err := h.Access.CheckJob(r.Context(), access.Own, job.Job); err != nil {
		return err
	}
	next, err := h.firstLineAt(job.Submitted.GetIndex())
	if err != nil {
		return err
	}
	end := h.node.Stats().Lines + 1
	if jobs.Ended(job) {
		if end, err = h.firstLineAt(job.Changed + 1); err != nil {
			return err
		}
	}
	w.Header().Set("Content-Type", api.TypeNDJSON)
	w.Header().Set("Cache-Control", "no-store")
	for next < end && r.Context().Err() == nil {
		lines, err := h.node.Lines(next, int(min(linesAtOnce, end-next)))
		if err != nil || len(lines) == 0 {
			return h.withOldest(err)
		}
		for _, line := range lines {
			if line.Job == job.Id && line.Seq < end {
				fmt.Fprintf(w, "%s\n", line.JSON)
			}
		}
		next = lines[len(lines)-1].Seq + 1
	}
	return nil
}

// firstLineAt returns the seq of the first kept line whose entry is at index or later. Lines are in the order of their
// entries. If that line is a restore's, the seq may lie in the gap before it.
func (h *Handler) firstLineAt(index uint64) (uint64, error) {
	stats := h.node.Stats()
	oldest := max(stats.OldestLine, 1)
	var failed error
	n := sort.Search(int(stats.Lines)+1-int(oldest), func(n int) bool {
		lines, err := h.node.Lines(oldest+uint64(n), 1)
		if err != nil {
			failed = err
		}
		return len(lines) == 0 || parseLine(lines[0]).Index >= index
	})
	return oldest + uint64(n), h.withOldest(failed)
}
