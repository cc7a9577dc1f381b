package http

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"time"

	"printq/node"
	"printq/queue"
)

// maxWait is the longest that a client can make a long poll wait.
const maxWait = 5 * time.Minute

// read makes sure that this member's state is as new as the request, unless the client accepts stale state. Handlers
// call it before they read from the node.
func (s *Server) read(w *response, r *nethttp.Request, q *query) error {
	if err := cmp.Or(q.err, checkConsistency(q.values.Get("consistency"))); err != nil {
		return err
	}
	if q.stale() {
		w.at = s.node.Applied()
		return nil
	}
	at, err := s.barrier(r.Context())
	w.at = at
	return err
}

func checkConsistency(value string) error {
	if value != "" && value != "linearizable" && value != "stale" {
		return invalid("consistency must be linearizable or stale, got %q", value)
	}
	return nil
}

func (s *Server) barrier(ctx context.Context) (node.Position, error) {
	ctx, cancel := withTimeout(ctx, s.options.ReadTimeout)
	defer cancel()
	at, err := s.node.Barrier(ctx)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		err = fmt.Errorf("%w: no majority of the members answered: retry, or use ?consistency=stale: %w", node.ErrNoQuorum, err)
	}
	return at, err
}

// waitJob is the long poll. It returns the job once an entry after index has changed it or, with end, once it has
// ended. When the wait is over or the server stops, it returns the job as it is.
func (s *Server) waitJob(w *response, r *nethttp.Request, id, index uint64, end bool, wait time.Duration) (*node.JobStatus, error) {
	ctx, cancel := context.WithTimeout(r.Context(), wait)
	defer cancel()
	defer context.AfterFunc(s.stopping, cancel)()
	for ctx.Err() == nil {
		job, err := s.node.WaitJob(ctx, id, index)
		if err != nil {
			return nil, err
		}
		if !end || ended(job) {
			break
		}
		index = job.Changed
	}
	// Read the position before the job, so that the next poll from there misses no change.
	w.at = s.node.Applied()
	return s.node.Job(id)
}

func ended(job *node.JobStatus) bool { return queue.JobState(job.State).Ended() }
