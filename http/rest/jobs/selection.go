package jobs

import (
	"context"
	"slices"
	"strconv"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/internal/texts"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// checkSelector refuses a selector that might mean more jobs than its sender thinks, such as one with an empty list.
func checkSelector(s api.Selector) error {
	describes := s.All || s.Under != "" || s.Starting != "" || s.User != ""
	switch {
	case len(s.Jobs) > queue.MaxTogether:
		return call.Invalid("a request may name up to %d jobs, got %d: select them with under, or with printer and all", queue.MaxTogether, len(s.Jobs))
	case len(s.Jobs) > 0 && describes:
		return call.Invalid("jobs can be combined only with printer")
	case s.All && s.Printer == "":
		return call.Invalid("all needs printer")
	case len(s.Jobs) == 0 && !s.All && s.Under == "":
		return call.Invalid(`say which jobs are meant: {"jobs":[1,2]}, {"under":"KEY"} or {"printer":"NAME","all":true}`)
	}
	return nil
}

// candidates returns the jobs that a selector describes for the action of m, in their order.
func (h *Handler) candidates(ctx context.Context, s api.Selector, m *queuepb.Together) ([]uint64, error) {
	f := &filter{caller: access.From(ctx), people: h.Node.Access(), key: texts.RedactTokens(s.Under)}
	if s.User != "" {
		f.user = history.ExactPerson(s.User)
	}
	if err := h.startAt(ctx, f, s.Starting); err != nil {
		return nil, err
	}
	states := []queue.JobState{queue.Pending, queue.Held, queue.Processing, queue.Stopped}
	if m.GetReprint() != nil {
		states = []queue.JobState{queue.Completed}
	}
	var turns []queue.Turn
	err := h.eachJob(ctx, node.JobFilter{EndedAt: m.Printer, States: states}, func(j *queue.Job) {
		if queue.Fits(m, j) && f.selects(j, "") {
			turns = append(turns, queue.TurnOf(m, j))
		}
	})
	slices.SortFunc(turns, queue.Turn.Compare)
	ids := make([]uint64, len(turns))
	for i, turn := range turns {
		ids[i] = turn.Job
	}
	return ids, err
}

// startAt makes a filter leave out the jobs before the one that starting names, by its ID or as the oldest one under a key.
func (h *Handler) startAt(ctx context.Context, f *filter, starting string) (err error) {
	if f.first, err = strconv.ParseUint(starting, 10, 64); err == nil || starting == "" {
		return nil
	}
	key := texts.RedactTokens(starting)
	f.first = 0
	err = h.eachJob(ctx, node.JobFilter{EndedUnder: key}, func(j *queue.Job) {
		if j.Of == 0 && f.hasKey(key, j) { // a reprint has the key of its original, but not its place
			f.first = j.Id
		}
	})
	if err == nil && f.first == 0 {
		return call.Invalid("starting must be a job's ID or key, and no job that printq still keeps has the key %q", key)
	}
	return err
}

// eachJob visits the jobs that a filter selects, newest first. visit must not wait, or keep the record.
func (h *Handler) eachJob(ctx context.Context, f node.JobFilter, visit func(*queue.Job)) error {
	f.Limit, f.Context = 1, ctx
	f.Visible = func(j *queue.Job) bool {
		visit(j)
		return false
	}
	_, err := h.node.Jobs(f)
	return err
}
