package jobs

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	nethttp "net/http"
	"strconv"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/internal/memlimit"
	"printq/internal/texts"
	"printq/node"
	"printq/queue"
)

// jobs lists jobs, newest first, one page at a time.
func (h *Handler) jobs(w *call.Response, r *nethttp.Request) (err error) {
	q := call.ParseQuery(r, "consistency", "printer", "related", "site", "state", "reason", "failed", "user", "person", "owner", "find", "words",
		"search", "key", "with_key", "under", "starting", "jobs", "since", "until", "tz", "history", "limit", "cursor")
	f := h.parseFilter(q, r)
	limit := int(q.Number("limit", 1, call.MaxList, call.DefaultList))
	withHistory, starting := q.Flag("history"), q.Text("starting")
	related := q.Flag("related")
	records := node.JobFilter{
		Before: parseCursor(q, "cursor"), Key: texts.RedactTokens(q.Text("key")), KeyOwner: f.caller.Name,
		Visible: func(j *queue.Job) bool { return f.selects(j, "") },
		States:  f.states, Limit: limit + 1, // the last one tells whether there is another page
		EndedAt: f.printer, User: f.owner, Context: r.Context(),
	}
	if q.Has("key") && records.Key == "" {
		q.Fail(call.Invalid("key is empty: give the Idempotency-Key of the submit"))
	} else if q.Has("key") && withHistory {
		q.Fail(call.Invalid("key does not search finished jobs: use with_key, or leave out history"))
	}
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	f.people = h.Node.Access()
	records.EndedUnder = f.key
	if f.user != nil {
		records.EndedOf = f.user.Names(f.people)
	}
	if err := h.startAt(r.Context(), f, starting); err != nil {
		return err
	}
	if f.atSite, err = h.printersAt(f.site); err != nil {
		return err
	}
	if related {
		if f.routed, err = h.routedTo(f.printer); err != nil {
			return err
		}
	}
	if records.Key == "" { // a key finds at most one job
		memory := memlimit.Reservation{Pool: &h.listings, Bytes: int64(limit) * memlimit.ListedJob}
		defer memory.Release()
		if err := memory.WaitAtMost(r.Context(), h.ReadTimeout); err != nil {
			return fmt.Errorf("%w: %w", node.ErrFull, err)
		}
	}
	var list api.Jobs
	var jobs []*node.JobStatus
	if withHistory { // first, so that a job that ends meanwhile is not missed
		if jobs, list.KnownSince, err = h.finished(r.Context(), f, 0, cmp.Or(records.Before, call.MaxNumber), records.Limit); err != nil {
			return err
		}
	}
	kept, err := h.node.Jobs(records)
	if records.Key != "" && errors.Is(err, queue.ErrNoJob) {
		return fmt.Errorf("%w, but the job with the key %q has ended and is no longer kept: do not submit it again", call.ErrJobGone, records.Key)
	} else if err != nil {
		return err
	}
	for _, job := range kept {
		jobs = insert(jobs, job, records.Limit)
	}
	list.Jobs = make([]api.Job, min(len(jobs), limit))
	for i := range list.Jobs {
		list.Jobs[i] = visible(r, jobs[i])
	}
	if len(jobs) > limit {
		list.Cursor = cursorOf(jobs[limit-1].Id)
	}
	return w.JSON(nethttp.StatusOK, list)
}

// job answers with a job. With wait, it is a long poll for the next change after index, or after the request. With until, it
// waits for a state instead, which the job may already have.
func (h *Handler) job(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "index", "wait", "until", "history")
	index, wait := q.Number("index", 0, call.MaxNumber, 0), parseWait(q)
	job, err := h.FindJob(w, r, q)
	if err != nil {
		return err
	}
	if !q.Has("index") {
		index = w.At.Index
	}
	id := job.Id
	wait.stale = q.Stale()
	if wait.Until != nil {
		job, err = h.waitUntil(w, r, job, wait)
	} else if wait.Longest > 0 && !fromLog(job) {
		job, err = h.waitJob(w, r, id, index, wait)
	}
	if err != nil {
		return call.AboutJob(id, err)
	}
	return w.JSON(nethttp.StatusOK, visible(r, job))
}

func parseWait(q *call.Query) (wait Wait) {
	wait.Longest = q.Duration("wait", call.MaxWait)
	if q.Has("until") {
		until, err := ParseUntil(q.Values.Get("until"))
		wait.Until = until
		q.Fail(cmp.Or(err, wait.Check()))
		if q.Has("index") {
			q.Fail(call.Invalid("until waits for a state, and index for a change: give only one of them"))
		}
	}
	return wait
}

// FindJob returns the job that the path names. With the parameter history, it may be one that only the log knows.
func (h *Handler) FindJob(w *call.Response, r *nethttp.Request, q *call.Query) (*node.JobStatus, error) {
	id, err := jobID(r)
	if err != nil {
		return nil, err
	}
	withHistory := q.Flag("history")
	if err := h.Read(w, r, q); err != nil {
		return nil, err
	}
	job, err := h.node.Job(id)
	if withHistory && errors.Is(err, queue.ErrNoJob) {
		jobs, _, failed := h.finished(r.Context(), &filter{caller: access.From(r.Context())}, id, id+1, 1)
		if failed == nil && len(jobs) == 1 {
			return jobs[0], nil
		}
		err = cmp.Or(failed, err)
	}
	if err != nil {
		return nil, call.AboutJob(id, err)
	}
	return job, nil
}

func jobID(r *nethttp.Request) (uint64, error) {
	return call.ParseNumber("the job's id", r.PathValue("id"), 1, call.MaxNumber)
}

// parseStates parses a list of job states separated by commas.
func parseStates(q *call.Query, name string) (states []queue.JobState) {
	if !q.Has(name) {
		return nil
	}
	for _, text := range strings.Split(q.Values.Get(name), ",") {
		state := stateNamed(text)
		if state > queue.Completed {
			q.Fail(call.Invalid("state must be pending, held, processing, stopped, completed, canceled or aborted, got %q", text))
		}
		states = append(states, state)
	}
	return states
}

// stateNamed returns the state with a name, or one above queue.Completed.
func stateNamed(name string) queue.JobState {
	state := queue.Pending
	for state <= queue.Completed && state.String() != name {
		state++
	}
	return state
}

// cursorOf returns the cursor for the jobs before an id. It is opaque to clients, so that its content may change.
func cursorOf(before uint64) string {
	return base64.RawURLEncoding.EncodeToString([]byte("b" + strconv.FormatUint(before, 10)))
}

func parseCursor(q *call.Query, name string) uint64 {
	if !q.Has(name) {
		return 0
	}
	text, err := base64.RawURLEncoding.DecodeString(q.Values.Get(name))
	digits, ok := strings.CutPrefix(string(text), "b")
	before, numberErr := strconv.ParseUint(digits, 10, 64)
	if err != nil || !ok || numberErr != nil || before == 0 {
		q.Fail(call.Invalid("the cursor is not one that this API returned: start again without it"))
	}
	return before
}
