package http

import (
	"errors"
	"fmt"
	nethttp "net/http"
	"strconv"

	"printq/http/api"
	"printq/http/internal/call"
	"printq/http/internal/view"
	"printq/node"
	"printq/queue"
)

// submitted answers with the job that a command has made.
func (s *Server) submitted(w *call.Response, r *nethttp.Request, answer node.Answer, wait jobWait) error {
	w.At = answer.Position
	job, err := s.jobAfter(answer)
	if err == nil && wait.longest > 0 {
		job, err = s.waitUntil(w, r, job, wait)
	}
	if err != nil {
		return notShown(answer.Job, err)
	}
	w.Header().Set("Location", "/v1/jobs/"+strconv.FormatUint(answer.Job, 10))
	if answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	shown := view.JobOf(job)
	shown.MissingMembers = answer.Missing
	return w.JSON(nethttp.StatusCreated, shown)
}

// jobAfter returns the job that a command has made or changed.
func (s *Server) jobAfter(answer node.Answer) (*node.JobStatus, error) {
	if answer.Status != nil {
		return answer.Status, nil
	}
	return s.node.Job(answer.Job)
}

// notShown returns the error for a command that took effect, but whose job cannot be read. It does not wrap err, whose
// kind would tell the client that nothing was done.
func notShown(id uint64, err error) error {
	if errors.Is(err, queue.ErrNoJob) {
		return call.AboutJob(id, fmt.Errorf("%w, but job %d no longer exists: do not repeat the request", call.ErrJobGone, id))
	}
	return call.AboutJob(id, fmt.Errorf("%w: job %d: %v: do not repeat the request", call.ErrNotShown, id, err))
}
