package ipp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/internal/memlimit"
	"printq/node"
	"printq/queue"
)

// maxJobs is the most jobs or events in one response, which is built in memory. If there are more jobs, these are the ones that
// are printing and the newest of the others, and the response says so.
const maxJobs = 2000

// whichJobs holds the job states for each value of which-jobs. No job here is ever a proof print or saved.
var whichJobs = map[string][]queue.JobState{
	"not-completed":      {queue.Pending, queue.Held, queue.Processing, queue.Stopped},
	"completed":          {queue.Completed, queue.Canceled, queue.Aborted},
	"all":                {queue.Pending, queue.Held, queue.Processing, queue.Stopped, queue.Completed, queue.Canceled, queue.Aborted},
	"aborted":            {queue.Aborted},
	"canceled":           {queue.Canceled},
	"pending":            {queue.Pending},
	"pending-held":       {queue.Held},
	"processing":         {queue.Processing},
	"processing-stopped": {queue.Stopped},
	"proof-print":        {},
	"saved":              {},
}

func (h *Handler) getJobAttributes(ctx context.Context, q *request, t target) (*response, error) {
	r, err := q.requestedAttributes("all")
	if err != nil {
		return nil, err
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	now, err := h.currentDocument(j)
	if err != nil {
		return nil, err
	}
	j.State = now.State
	j.Reason = now.Reason
	j.Stopping = now.Stopping
	j.Ended = now.Ended
	j.Waits = now.Waits
	j.Printer = now.Printer
	a := successful(nil, h.jobGroup(q, r, j))
	if backendMustResend(q, j) {
		h.reportResend(j)
		a.status, a.message = goipp.StatusErrorBusy, "the document did not arrive: send the job again"
	}
	return a, nil
}

func (h *Handler) getJobs(ctx context.Context, q *request, t target) (*response, error) {
	r, err := q.requestedAttributes("job-uri", "job-id")
	if err != nil {
		return nil, err
	}
	f, err := q.jobFilter(t)
	if err != nil {
		return nil, err
	}
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	q.listing = memlimit.Reservation{Pool: &h.listings, Bytes: maxJobs * memlimit.ListedJob}
	if err := q.listing.WaitAtMost(ctx, h.options.ReadTimeout); err != nil {
		return nil, fail(goipp.StatusErrorBusy, "%v", err)
	}
	f.Context = ctx
	jobs, err := h.selectJobs(f)
	if err != nil {
		return nil, err
	}
	a := successful(nil)
	if f.cut {
		a.operation.Add(integers("limit", maxJobs))
		a.message = fmt.Sprintf("only the newest %d jobs were considered: printq jobs lists all", maxJobs)
	}
	for _, j := range jobs {
		// A job that is only shown with TLS is not left out: CUPS repeats the request with TLS, and gets the whole list.
		if err := h.options.Access.CheckJob(ctx, access.Look, j.Job); err != nil {
			return nil, err
		}
		a.groups.Add(h.jobGroup(q, r, j))
	}
	return a, nil
}

// targetJob returns the job that the target names.
func (h *Handler) targetJob(ctx context.Context, t target) (*node.JobStatus, error) {
	if t.job == 0 {
		return nil, errNoJobNamed
	}
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	j, err := h.node.Job(t.job)
	if err != nil {
		return nil, err
	}
	return j, h.options.Access.CheckJob(ctx, access.Look, j.Job)
}

var errNoJobNamed = badRequest("the request names no job: job-id or job-uri is missing")

// A jobFilter says which jobs an operation is about.
type jobFilter struct {
	node.JobFilter
	ids   []uint64 // nil: any; otherwise the states and the user do not count
	first uint64   // the lowest id
	cut   bool     // findJobs has left out older jobs
}

// jobFilter reads the operation attributes of Get-Jobs.
func (q *request) jobFilter(t target) (*jobFilter, error) {
	f := &jobFilter{JobFilter: node.JobFilter{Printer: t.printer}}
	which, given, err := valueOf[goipp.String](q.operation, "which-jobs", goipp.TagKeyword)
	if err != nil {
		return nil, err
	}
	if !given {
		which = "not-completed"
	}
	states, known := whichJobs[string(which)]
	if !known {
		return nil, unsupported(*find(q.operation, "which-jobs"))
	}
	f.States = states
	mine, _, errMine := valueOf[goipp.Boolean](q.operation, "my-jobs", goipp.TagBoolean)
	if mine {
		f.User, err = q.self()
		f.Visible = q.caller.Sees
	}
	ids, errIDs := q.jobIDs()
	first, _, errFirst := valueOf[goipp.Integer](q.operation, "first-job-id", goipp.TagInteger)
	limit, errLimit := q.limit()
	if err := cmp.Or(errMine, err, errIDs, errFirst, errLimit); err != nil {
		return nil, err
	}
	f.ids = ids
	f.first = uint64(max(first, 0))
	f.Limit = min(limit, maxJobs)
	if f.ids != nil && (given || find(q.operation, "my-jobs") != nil) {
		return nil, fail(goipp.StatusErrorConflicting, "job-ids cannot be combined with which-jobs or my-jobs")
	}
	return f, nil
}

func (q *request) jobIDs() (ids []uint64, err error) {
	values, err := valuesOf[goipp.Integer](q.operation, "job-ids", goipp.TagInteger)
	for _, v := range values {
		if v < 1 {
			return nil, badRequest("job-ids must be at least 1, got %d", v)
		}
		ids = append(ids, uint64(v))
	}
	return ids, err
}

// findJobs returns jobs in the order of RFC 8011 §4.2.6: ended jobs newest first, others in the order in which they are
// expected to end.
func (h *Handler) findJobs(ctx context.Context, f *jobFilter) ([]*node.JobStatus, error) {
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	return h.selectJobs(f)
}

// selectJobs is findJobs without the barrier.
func (h *Handler) selectJobs(f *jobFilter) ([]*node.JobStatus, error) {
	if f.ids != nil {
		return h.findJobIDs(f)
	}
	if len(f.States) == 0 {
		return nil, nil
	}
	filter := f.JobFilter
	filter.Limit = maxJobs + 1
	jobs, err := h.node.Jobs(filter)
	f.cut = len(jobs) > maxJobs && jobs[maxJobs].Id >= f.first
	jobs = jobs[:min(len(jobs), maxJobs)]
	if f.cut && slices.Contains(f.States, queue.Processing) {
		// These are the newest jobs, and those that are printing may be older.
		var printing []*node.JobStatus
		filter.States, filter.Before = []queue.JobState{queue.Processing, queue.Stopped}, jobs[len(jobs)-1].Id
		printing, err = h.node.Jobs(filter)
		jobs = append(printing, jobs...)
	}
	if err != nil {
		return nil, err
	}
	jobs = slices.DeleteFunc(jobs, func(j *node.JobStatus) bool { return j.Id < f.first })
	slices.SortFunc(jobs, compareJobs)
	return jobs[:min(f.Limit, len(jobs))], nil
}

// findJobIDs returns those of the filter's ids that are jobs of its printer.
func (h *Handler) findJobIDs(f *jobFilter) (jobs []*node.JobStatus, err error) {
	for _, id := range f.ids {
		j, err := h.node.Job(id)
		if errors.Is(err, queue.ErrNoJob) || err == nil && f.Printer != "" && j.Printer != f.Printer {
			continue
		}
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, j)
	}
	return jobs[:min(f.Limit, len(jobs))], nil
}

// jobRank is the place of a job's state in a list of jobs. States at 0 are printing, at 3 ended.
var jobRank = map[queue.JobState]int{queue.Pending: 1, queue.Held: 2, queue.Canceled: 3, queue.Aborted: 3, queue.Completed: 3}

// compareJobs orders jobs by jobRank. Ended jobs come newest first, printing ones as their paper does, and others by priority and age.
func compareJobs(a, b *node.JobStatus) int {
	if ra, rb := jobRank[queue.JobState(a.State)], jobRank[queue.JobState(b.State)]; ra != rb || ra == 3 {
		return cmp.Or(ra-rb, cmp.Compare(b.Ended, a.Ended), cmp.Compare(b.Id, a.Id))
	}
	return cmp.Or(cmp.Compare(intake.PaperOrder(a), intake.PaperOrder(b)), cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Id, b.Id))
}
