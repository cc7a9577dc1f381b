package jobs

import (
	"errors"
	"fmt"
	nethttp "net/http"
	"strconv"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
)

// Submitted answers with the job that a command has made.
func (h *Handler) Submitted(w *call.Response, r *nethttp.Request, answer node.Answer, wait Wait) error {
	w.At = answer.Position
	job, err := h.JobAfter(answer)
	if err == nil && wait.Longest > 0 {
		job, err = h.waitUntil(w, r, job, wait)
	}
	if err != nil {
		return NotShown(answer.Job, err)
	}
	w.Header().Set("Location", "/v1/jobs/"+strconv.FormatUint(answer.Job, 10))
	if answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	shown := view.JobOf(job)
	shown.MissingMembers = answer.Missing
	return w.JSON(nethttp.StatusCreated, shown)
}

// JobAfter returns the job that a command has made or changed.
func (h *Handler) JobAfter(answer node.Answer) (*node.JobStatus, error) {
	if answer.Status != nil {
		return answer.Status, nil
	}
	return h.node.Job(answer.Job)
}

// NotShown returns the error for a command that took effect, but whose job cannot be read. It does not wrap err, whose
// kind would tell the client that nothing was done.
func NotShown(id uint64, err error) error {
	if errors.Is(err, queue.ErrNoJob) {
		return call.AboutJob(id, fmt.Errorf("%w, but job %d no longer exists: do not repeat the request", call.ErrJobGone, id))
	}
	return call.AboutJob(id, fmt.Errorf("%w: job %d: %v: do not repeat the request", call.ErrNotShown, id, err))
}
