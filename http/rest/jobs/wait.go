package jobs

import (
	"context"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
)

// A Wait says for how long a response waits for its job, and for what.
type Wait struct {
	Longest time.Duration
	Until   func(*node.JobStatus) bool // nil: the route's default
	stale   bool                       // go on even if the member is left behind
}

func ParseUntil(value string) (func(*node.JobStatus) bool, error) {
	switch value {
	case "ended":
		return ended, nil
	case "settled":
		return settled, nil
	case "attention":
		return needsAttention, nil
	}
	return nil, call.Invalid("until must be ended, settled or attention, got %q", value)
}

func (x Wait) Check() error {
	if x.Until != nil && x.Longest == 0 {
		return call.Invalid("until needs wait, which says for how long: add wait=60s")
	}
	return nil
}

// waitUntil returns a job once it is in the state that is waited for, which by default is its end.
func (h *Handler) waitUntil(w *call.Response, r *nethttp.Request, job *node.JobStatus, wait Wait) (*node.JobStatus, error) {
	if wait.Until == nil {
		wait.Until = ended
	}
	if wait.Until(job) {
		return job, nil
	}
	return h.waitJob(w, r, job.Id, job.Changed, wait)
}

// waitJob is the long poll. It returns the job once wait.Until holds, or without that, once an entry after index has changed it.
// When the wait is over or the server stops, it returns the job as it is. If the member is left behind, a read fails. A
// command has been carried out by then, so it gets the job as it is.
func (h *Handler) waitJob(w *call.Response, r *nethttp.Request, id, index uint64, wait Wait) (*node.JobStatus, error) {
	ctx, cancel := context.WithTimeout(r.Context(), wait.Longest)
	defer cancel()
	defer context.AfterFunc(h.Stopping, cancel)()
	for ctx.Err() == nil {
		turn, endTurn := context.WithTimeout(ctx, call.ContactEvery)
		job, err := h.node.WaitJob(turn, id, index)
		quiet := turn.Err() != nil
		endTurn()
		if err != nil {
			return nil, err
		}
		if wait.Until != nil && wait.Until(job) { // also after a quiet turn: a job's need can change without its record
			break
		}
		if quiet && job.Changed <= index {
			if err := h.LeftBehind(); err == nil || wait.stale {
				continue
			} else if r.Method != nethttp.MethodPost {
				return nil, err
			}
			break
		}
		if wait.Until == nil {
			break
		}
		index = job.Changed
	}
	// Read the position before the job, so that the next poll from there misses no change.
	w.At = h.node.Applied()
	return h.node.Job(id)
}

func ended(job *node.JobStatus) bool { return queue.JobState(job.State).Ended() }

func settled(job *node.JobStatus) bool {
	return api.Settled(queue.JobState(job.State).String(), job.Reason)
}

func needsAttention(job *node.JobStatus) bool {
	return settled(job) || job.Wait != nil && job.Wait.Attention
}
