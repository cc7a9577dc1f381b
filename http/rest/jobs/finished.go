package jobs

import (
	"cmp"
	"context"
	nethttp "net/http"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/rest/view"
	"printq/node"
	"printq/node/audit/usage"
	"printq/queue"
	"printq/queue/queuepb"
)

// A job's record is deleted after its printer's retention. Its last usage line still says what it was. Unlike a record, such a
// job does not exist for callers who may not know whose it is.

// recordsPerTurn is how many usage lines a search looks at before it lets other searches go first.
const recordsPerTurn = 2048

// finished returns the limit jobs with the highest ids in [low, high) that the log knows as ended and f selects, newest first.
// known is the time since which it knows all of them, or zero if the cluster's version writes no usage lines.
func (h *Handler) finished(ctx context.Context, f *filter, low, high uint64, limit int) (jobs []*node.JobStatus, known time.Time, err error) {
	log := h.history.Reader(ctx)
	defer log.Rest()
	// The lines are in the order in which jobs ended, and a job ends after all those with lower ids were submitted. So none that
	// is wanted has ended before floor.
	var floor time.Time
	j, seen := new(queue.Job), 0
	wanted := f.states == nil || slices.ContainsFunc(f.states, queue.JobState.Ended)
	lines := usage.Range{Since: f.period.Since.Truncate(time.Microsecond), Newest: true, Texts: f.texts()}
	coverage, err := h.usage.Usage(ctx, lines, func(r *usage.Record) bool {
		if seen++; !wanted || r.Time.Before(floor) || seen%recordsPerTurn == 0 && !log.AwaitTurn() {
			return false
		}
		switch {
		case r.State == "" || r.Job >= high:
		case r.Job < low:
			floor = later(floor, r.Submitted)
		case f.caller.Sees(fill(j, r)) && f.selects(j, r.Login):
			jobs, j = insert(jobs, &node.JobStatus{Job: j}, limit), new(queue.Job)
			if len(jobs) == limit {
				low, floor = jobs[limit-1].Id, later(floor, view.TimeOf(jobs[limit-1].Submitted.Time))
			}
		}
		return true
	})
	known, counts := coverage.Start()
	if counts && known.IsZero() {
		known = log.OldestTime()
	}
	return jobs, known, cmp.Or(err, log.Err())
}

// texts returns the [usage.Range.Texts] for the records that f may select.
func (f *filter) texts() []string {
	switch {
	case f.key != "":
		return []string{f.key}
	case f.user != nil:
		return f.user.Names(f.people)
	case f.owner != "":
		return []string{f.owner}
	}
	return []string{strings.TrimSuffix(f.printer, "*")}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// insert adds a job to a list that is newest first, in place of one with its id, and keeps at most limit of them.
func insert(jobs []*node.JobStatus, job *node.JobStatus, limit int) []*node.JobStatus {
	i, found := slices.BinarySearchFunc(jobs, job.Id, func(j *node.JobStatus, id uint64) int { return cmp.Compare(id, j.Id) })
	if found {
		jobs[i] = job
		return jobs
	}
	jobs = slices.Insert(jobs, i, job)
	return jobs[:min(len(jobs), limit)]
}

// fill sets j to what a job's last usage line says, and returns it. Changed stays 0, which it never is in a record.
func fill(j *queue.Job, r *usage.Record) *queue.Job {
	*j = queue.Job{
		Id: r.Job, Printer: r.Printer, PrintsAt: r.At, State: uint32(stateNamed(r.State)), Reason: r.Reason, Name: r.Name, Key: r.Key,
		User: r.User, Owner: r.Owner, OwnerName: r.OwnerName, Format: r.Format, Bytes: r.Bytes, Pages: uint32(r.Pages), Copies: uint32(r.Copies),
		Priority: uint32(r.Priority), OfKey: r.OfKey,
		Of: r.Of, Submitted: &queuepb.Position{Time: r.Submitted.UnixNano()}, Ended: r.Time.UnixNano(), DocumentGone: true,
	}
	queue.SetOutput(j, r.Output)
	if r.Account != "" {
		j.Options = []*queuepb.Option{{Name: "job-account-id", Value: r.Account}}
	}
	return j
}

func fromLog(job *node.JobStatus) bool { return job.Changed == 0 }

// visible is view.Visible for a job that may be from the log.
func visible(r *nethttp.Request, s *node.JobStatus) api.Job {
	job := view.Visible(r, s)
	job.FromLog = fromLog(s)
	return job
}
