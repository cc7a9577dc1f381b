package ipp

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// cancelJob cancels a job with all its documents. The queue sees to that, unless the job is from before cluster version 7: then
// each document is canceled here, and it is enough that one of them could be.
func (h *Handler) cancelJob(ctx context.Context, q *request, t target) (*response, error) {
	if t.job == 0 && t.printer != "" && find(q.operation, "job-id") != nil {
		return h.cancelFirstJob(ctx, q, t)
	}
	_, errJob := h.proposeForJob(ctx, q, t, intake.Cancel)
	if errJob != nil && !errors.Is(errJob, queue.ErrState) {
		return nil, errJob
	}
	j, err := h.node.Job(t.job)
	if err != nil {
		return nil, err
	}
	if len(j.Parts) > 0 && j.Joined == nil {
		canceled, err := h.proposeForJobs(ctx, q, j.Parts, intake.Cancel)
		if err != nil || canceled > 0 {
			return successful(nil), err
		}
	}
	return successful(nil), errJob
}

// cancelFirstJob cancels the job that is printing, or else the next one. CUPS's "lprm" and "cancel PRINTER" ask for it with job-id 0.
func (h *Handler) cancelFirstJob(ctx context.Context, q *request, t target) (*response, error) {
	if _, err := h.targetPrinter(ctx, t); err != nil {
		return nil, err
	}
	jobs, err := h.allJobs(node.JobFilter{Printer: t.printer, States: []queue.JobState{queue.Pending, queue.Processing, queue.Stopped}, Limit: maxJobs})
	if err != nil {
		return nil, err
	}
	if len(jobs) == 0 {
		return nil, fail(goipp.StatusErrorNotPossible, "no job is printing or waiting for its turn: name one by its number")
	}
	return h.cancelJob(ctx, q, target{job: jobs[0].Id})
}

// cancelCurrentJob cancels the job that is printing.
func (h *Handler) cancelCurrentJob(ctx context.Context, q *request, t target) (*response, error) {
	j, err := h.currentJob(ctx, t)
	if err != nil {
		return nil, err
	}
	return h.cancelJob(ctx, q, target{job: j.Id})
}

// cancelJobs cancels the jobs in job-ids, or all jobs of a printer that have not ended (PWG 5100.11 §4.1). CUPS's "cancel -u"
// sends it with my-jobs, where it means Cancel-My-Jobs.
func (h *Handler) cancelJobs(ctx context.Context, q *request, t target) (*response, error) {
	mine, _, err := valueOf[goipp.Boolean](q.operation, "my-jobs", goipp.TagBoolean)
	if err != nil {
		return nil, err
	}
	if bool(mine) || t.own {
		return h.cancelMyJobs(ctx, q, t)
	}
	// An operator's client sends the password only when it is asked.
	if err := h.options.Access.Enter(q.caller, access.Own, t.printer); err != nil {
		return nil, err
	}
	return h.cancelJobsOf(ctx, q, t, "")
}

func (h *Handler) cancelMyJobs(ctx context.Context, q *request, t target) (*response, error) {
	if q.caller.Name == "" && find(q.operation, "requesting-user-name") == nil {
		return nil, badRequest("requesting-user-name is missing: it says whose jobs to cancel")
	}
	user, err := q.self()
	if err != nil {
		return nil, err
	}
	return h.cancelJobsOf(ctx, q, t, user)
}

// cancelJobsOf cancels jobs of one user, or of all users if user is empty, as far as the client may.
func (h *Handler) cancelJobsOf(ctx context.Context, q *request, t target, user string) (*response, error) {
	ids, err := q.jobIDs()
	if err != nil {
		return nil, err
	}
	if t.printer != "" {
		if _, err := h.targetPrinter(ctx, t); err != nil {
			return nil, err
		}
	}
	f := &jobFilter{ids: ids, JobFilter: node.JobFilter{Printer: t.printer, User: user, Visible: q.caller.Sees, States: whichJobs["not-completed"], Limit: maxJobs}}
	if err := h.checkMeansSent(ctx, q, *f); err != nil {
		return nil, err
	}
	if ids != nil {
		err = h.checkCancelable(ctx, f)
	} else {
		err = h.cancelUnstored(ctx, t.printer, user)
	}
	if err != nil {
		return nil, err
	}
	return h.changeJobs(ctx, q, f, intake.Cancel)
}

// cancelUnstored cancels the raw jobs that wait for disk space at a printer, or at all printers if it is empty.
func (h *Handler) cancelUnstored(ctx context.Context, printer, user string) error {
	printers, err := h.node.Printers()
	if err != nil {
		return err
	}
	var commands []*queuepb.Command
	for _, p := range printers {
		if cmd := intake.CancelUnstored(ctx, &p, user); cmd != nil && (printer == "" || p.Name == printer) {
			commands = append(commands, cmd)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	for some := range slices.Chunk(commands, maxJobs) {
		_, errs := h.node.ProposeAll(ctx, some, make([][]byte, len(some)))
		if err := cmp.Or(errs...); err != nil {
			return commitError(err)
		}
	}
	return nil
}

// checkMeansSent asks an anonymous client to sign in if there are jobs, and it has sent none of them. It may mean those that it
// printed with a password, and success would tell it that they are canceled.
func (h *Handler) checkMeansSent(ctx context.Context, q *request, f jobFilter) error {
	signIn := h.options.Access.Enter(q.caller, access.Own, f.Printer)
	if signIn == nil {
		return nil
	}
	if sent, err := h.findJobs(ctx, &f); err != nil || slices.ContainsFunc(sent, func(j *node.JobStatus) bool { return q.caller.Sent(j.Job) }) {
		return err
	}
	if others, err := h.node.Jobs(node.JobFilter{Printer: f.Printer, States: f.States, Limit: 1}); err != nil || len(others) == 0 {
		return err
	}
	return signIn
}

// checkCancelable fails if one of job-ids cannot be canceled, because then none may be (PWG 5100.11 §4.1.2).
func (h *Handler) checkCancelable(ctx context.Context, f *jobFilter) error {
	jobs, err := h.findJobs(ctx, f)
	if err != nil {
		return err
	}
	var others []int
	for _, id := range f.ids {
		cancelable := slices.ContainsFunc(jobs, func(j *node.JobStatus) bool {
			return j.Id == id && !queue.JobState(j.State).Ended() && (f.User == "" || j.User == f.User || j.Owner == f.User) && f.Visible(j.Job)
		})
		if !cancelable {
			others = append(others, int(id))
		}
	}
	if others == nil {
		return nil
	}
	return &failure{
		goipp.StatusErrorNotPossible, "no job was canceled, because some have ended, do not exist or belong to others",
		goipp.Attributes{integers("job-ids", others...)},
	}
}

// changeJobs commits a command about every job that the filter finds.
func (h *Handler) changeJobs(ctx context.Context, q *request, f *jobFilter, command jobCommand) (*response, error) {
	if f.ids != nil {
		jobs, err := h.findJobs(ctx, f)
		if err == nil {
			_, err = h.proposeForJobs(ctx, q, idsOf(jobs), command)
		}
		return successful(nil), err
	}
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	all, err := h.allJobs(f.JobFilter)
	if err != nil {
		return nil, err
	}
	for jobs := range slices.Chunk(all, maxJobs) {
		if _, err := h.proposeForJobs(ctx, q, idsOf(jobs), command); err != nil {
			return nil, err
		}
	}
	return successful(nil), nil
}

// allJobs reads all jobs of a filter, a page at a time, and returns them in the order in which they print. They have only the
// fields that decide it.
func (h *Handler) allJobs(f node.JobFilter) (all []*node.JobStatus, err error) {
	for ; ; f.Before = all[len(all)-1].Id {
		page, err := h.node.Jobs(f)
		for _, j := range page {
			all = append(all, &node.JobStatus{Job: &queue.Job{Id: j.Id, State: j.State, Priority: j.Priority}})
		}
		if err != nil || len(page) < f.Limit {
			slices.SortFunc(all, compareJobs)
			return all, err
		}
	}
}

func idsOf(jobs []*node.JobStatus) []uint64 {
	ids := make([]uint64, len(jobs))
	for i, j := range jobs {
		ids[i] = j.Id
	}
	return ids
}
