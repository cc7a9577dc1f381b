package ipp

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A jobCommand returns a command about one job.
type jobCommand func(id uint64, c *queuepb.Cause) *queuepb.Command

// reorderCommand prints a job next after another one, or first of all if after is 0.
func reorderCommand(after uint64) jobCommand {
	return func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_Reorder{Reorder: &queuepb.Reorder{Job: id, After: after, Cause: c}}}
	}
}

// proposeForJob commits a command about the target job.
func (h *Handler) proposeForJob(ctx context.Context, q *request, t target, command jobCommand) (node.Answer, error) {
	c, err := q.cause()
	if err != nil {
		return node.Answer{}, err
	}
	if t.job == 0 {
		return node.Answer{}, errNoJobNamed
	}
	return h.propose(ctx, command(t.job, c), nil)
}

// proposeForJobs commits a command about several jobs, and returns for how many it took effect. Jobs that ended meanwhile are
// not an error.
func (h *Handler) proposeForJobs(ctx context.Context, q *request, ids []uint64, command jobCommand) (changed int, err error) {
	c, err := q.cause()
	if err != nil {
		return 0, err
	}
	commands := make([]*queuepb.Command, len(ids))
	for i, id := range ids {
		commands[i] = command(id, c)
	}
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_, errs := h.node.ProposeAll(ctx, commands, make([][]byte, len(commands)))
	for _, err := range errs {
		switch {
		case err == nil:
			changed++
		case !errors.Is(err, queue.ErrState) && !errors.Is(err, queue.ErrNoJob):
			return changed, commitError(err)
		}
	}
	return changed, nil
}

// changeJob commits a command about the target job and answers with no attributes.
func (h *Handler) changeJob(ctx context.Context, q *request, t target, command jobCommand) (*response, error) {
	_, err := h.proposeForJob(ctx, q, t, command)
	return successful(nil), err
}

// jobOperation returns the operation that only changes the target job.
func (h *Handler) jobOperation(command jobCommand) operation {
	return func(ctx context.Context, q *request, t target) (*response, error) {
		return h.changeJob(ctx, q, t, command)
	}
}

// holdJob holds a job until the given time, or until it is released.
func (h *Handler) holdJob(ctx context.Context, q *request, t target) (*response, error) {
	if !slices.ContainsFunc(q.operation, isHold) {
		return h.changeJob(ctx, q, t, intake.Hold)
	}
	asked, err := readHold(q.operation, time.Now())
	if err != nil {
		return nil, err
	}
	return h.changeJob(ctx, q, t, asked.command)
}

// command returns the command that changes only a job's hold. Hold and Release also work for a job that is printing, and
// SetJob does not.
func (h hold) command(id uint64, c *queuepb.Cause) *queuepb.Command {
	switch {
	case !h.held:
		return intake.Release(id, c)
	case h.until == 0:
		return intake.Hold(id, c)
	}
	return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: &queuepb.SetJob{Job: id, Hold: &h.held, HoldUntil: h.until, Cause: c}}}
}

// suspendCurrentJob stops the printing job at the end of its page, so that others can print.
func (h *Handler) suspendCurrentJob(ctx context.Context, q *request, t target) (*response, error) {
	j, err := h.currentJob(ctx, t)
	if err != nil {
		return nil, err
	}
	return h.changeJob(ctx, q, target{job: j.Id}, intake.Hold)
}

// resumeJob prints the remaining pages of a suspended job.
func (h *Handler) resumeJob(ctx context.Context, q *request, t target) (*response, error) {
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	if j, err = h.currentDocument(j); err != nil {
		return nil, err
	}
	if queue.JobState(j.State) != queue.Held || len(j.Attempts) == 0 || j.InDoubt != nil {
		return nil, fail(goipp.StatusErrorNotPossible, "job %d is %s and was not suspended", j.Id, queue.JobState(j.State))
	}
	return h.changeJob(ctx, q, target{job: j.Id}, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{
			Job: id, Answer: &queuepb.Resolve_Printed{Printed: j.Printed}, Cause: c,
		}}}
	})
}

// scheduleJobAfter prints a job next after predecessor-job-id, or first of all without one.
func (h *Handler) scheduleJobAfter(ctx context.Context, q *request, t target) (*response, error) {
	after, given, err := valueOf[goipp.Integer](q.operation, "predecessor-job-id", goipp.TagInteger)
	if err != nil {
		return nil, err
	}
	if given && after < 1 {
		return nil, badRequest("predecessor-job-id must be at least 1, got %d", after)
	}
	return h.changeJob(ctx, q, t, reorderCommand(uint64(after)))
}

// currentJob returns the job that is printing at the target printer. If several devices print, the target must name one.
func (h *Handler) currentJob(ctx context.Context, t target) (*node.JobStatus, error) {
	p, err := h.targetPrinter(ctx, t)
	if err != nil {
		return nil, err
	}
	jobs, err := h.node.Jobs(node.JobFilter{Printer: p.Name, States: []queue.JobState{queue.Processing, queue.Stopped}, Limit: maxJobs})
	if err != nil {
		return nil, err
	}
	jobs = slices.DeleteFunc(jobs, func(j *node.JobStatus) bool { return t.job != 0 && j.Id != t.job })
	switch {
	case len(jobs) == 0:
		return nil, fail(goipp.StatusErrorNotPossible, "the printer is not printing such a job")
	case !slices.ContainsFunc(jobs, func(j *node.JobStatus) bool { return j.Device != jobs[0].Device }):
		return slices.MinFunc(jobs, compareJobs), nil
	}
	return nil, fail(goipp.StatusErrorNotPossible, "the printer is printing %d jobs: name one with job-id", len(jobs))
}
