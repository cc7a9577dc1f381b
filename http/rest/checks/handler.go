// Package checks answers the requests of a person who checks a printer.
package checks

import (
	"context"
	"fmt"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/internal/texts"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// maxAnswer is the length of an answer in bytes.
const maxAnswer = 200

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Job(id uint64) (*node.JobStatus, error)
	Printer(name string) (*node.PrinterStatus, error)
}

// A Handler answers requests about checks.
type Handler struct {
	*call.Member
	node   Node
	leader Asker
}

// New returns a Handler.
func New(m *call.Member, n Node, leader Asker) *Handler {
	return &Handler{Member: m, node: n, leader: leader}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "POST", Path: "/v1/printers/{printer}/checks", Handle: h.start},
		{Methods: "GET HEAD", Path: "/v1/printers/{printer}/checks/{id}", Handle: h.poll},
		{Methods: "POST", Path: "/v1/printers/{printer}/checks/{id}/answer", Handle: h.answer},
		{Methods: "POST", Path: "/v1/printers/{printer}/checks/{id}/cancel", Handle: h.cancel},
	}
}

// poll is the long poll for the next steps. It also tells the leader that the person's program is still there.
func (h *Handler) poll(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "after")
	after := q.Number("after", 0, 1<<30, 0)
	if q.Err != nil {
		return q.Err
	}
	job, err := h.ownCheck(w, r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(h.Stopping, cancel)()
	state, err := Poll(ctx, h.leader, job.Id, int(after))
	if err != nil && ctx.Err() != nil {
		return node.ErrStopping
	} else if err != nil {
		return err
	}
	hadEnded := queue.JobState(job.State).Ended() // before the leader was asked, so no session can begin after its answer
	if job, err = h.ownCheck(w, r); err != nil {
		return err
	}
	if state == nil {
		state = &api.Check{Ended: hadEnded}
	}
	return show(w, nethttp.StatusOK, job, *state)
}

// show responds with a check. The log knows best why one has ended early.
func show(w *call.Response, status int, job *node.JobStatus, state api.Check) error {
	state.Job = view.JobOf(job)
	if state.Ended && state.Job.Failure != "" && (state.Failure != "" || state.Record == nil) {
		state.Failure = state.Job.Failure
	}
	if state.Steps == nil {
		state.Steps = []api.CheckStep{}
	}
	return w.JSON(status, state)
}

func (h *Handler) answer(w *call.Response, r *nethttp.Request) error {
	var body api.CheckAnswer
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	if err := texts.CheckText("text", body.Text, maxAnswer); err != nil {
		return call.AsInvalid(err)
	}
	job, err := h.ownCheck(w, r)
	if err != nil {
		return err
	}
	if err := send(r.Context(), h.leader, job.Id, body); err != nil {
		return err
	}
	return show(w, nethttp.StatusOK, job, api.Check{})
}

// cancel ends a check, unless it has ended. Whoever may start one may do so, even without a role for jobs.
func (h *Handler) cancel(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	job, err := h.check(w, r)
	if err != nil {
		return err
	}
	if !queue.JobState(job.State).Ended() {
		cmd := &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job.Id, Cause: cause}}}
		if _, err := h.Propose(r.Context(), cmd, nil); err != nil {
			return err
		}
		if job, err = h.check(w, r); err != nil {
			return err
		}
	}
	return show(w, nethttp.StatusOK, job, api.Check{})
}

// check returns the job that the path names.
func (h *Handler) check(w *call.Response, r *nethttp.Request) (*node.JobStatus, error) {
	id, err := call.ParseNumber("the id of a check", r.PathValue("id"), 1, call.MaxNumber)
	if err != nil {
		return nil, err
	}
	if err := h.Read(w, r, new(call.Query)); err != nil {
		return nil, err
	}
	job, err := h.node.Job(id)
	if err == nil && (job.ChecksDevice == 0 || job.Printer != r.PathValue("printer")) {
		err = fmt.Errorf("%w: %d is not a check of this printer", queue.ErrNoJob, id)
	}
	return job, err
}

// ownCheck is check for the caller who has started it.
func (h *Handler) ownCheck(w *call.Response, r *nethttp.Request) (*node.JobStatus, error) {
	job, err := h.check(w, r)
	if err == nil && job.Owner != access.From(r.Context()).Name {
		err = fmt.Errorf("%w: only whoever started check %d can follow and answer it", access.ErrForbidden, job.Id)
	}
	return job, err
}
