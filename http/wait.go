package http

import (
	"context"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/internal/call"
	"printq/node"
	"printq/queue"
)

// A jobWait says for how long a response waits for its job, and for what.
type jobWait struct {
	longest time.Duration
	until   func(*node.JobStatus) bool // nil: the route's default
}

func parseUntil(value string) (func(*node.JobStatus) bool, error) {
	switch value {
	case "ended":
		return ended, nil
	case "settled":
		return settled, nil
	}
	return nil, call.Invalid("until must be ended, or settled for a job that has ended or needs a person, got %q", value)
}

func (x jobWait) check() error {
	if x.until != nil && x.longest == 0 {
		return call.Invalid("until needs wait, which says for how long: add wait=60s")
	}
	return nil
}

// waitUntil returns a job once it is in the state that is waited for, which by default is its end.
func (s *Server) waitUntil(w *call.Response, r *nethttp.Request, job *node.JobStatus, wait jobWait) (*node.JobStatus, error) {
	if wait.until == nil {
		wait.until = ended
	}
	if wait.until(job) {
		return job, nil
	}
	return s.waitJob(w, r, job.Id, job.Changed, wait)
}

// waitJob is the long poll. It returns the job once an entry after index has changed it, and wait.until, if it is set, holds.
// When the wait is over or the server stops, it returns the job as it is.
func (s *Server) waitJob(w *call.Response, r *nethttp.Request, id, index uint64, wait jobWait) (*node.JobStatus, error) {
	ctx, cancel := context.WithTimeout(r.Context(), wait.longest)
	defer cancel()
	defer context.AfterFunc(s.stopping, cancel)()
	for ctx.Err() == nil {
		job, err := s.node.WaitJob(ctx, id, index)
		if err != nil {
			return nil, err
		}
		if wait.until == nil || wait.until(job) {
			break
		}
		index = job.Changed
	}
	// Read the position before the job, so that the next poll from there misses no change.
	w.At = s.node.Applied()
	return s.node.Job(id)
}

func ended(job *node.JobStatus) bool { return queue.JobState(job.State).Ended() }

func settled(job *node.JobStatus) bool {
	return api.Settled(queue.JobState(job.State).String(), job.Reason)
}
