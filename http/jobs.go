package http

import (
	"encoding/base64"
	nethttp "net/http"
	"slices"
	"strconv"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/node"
	"printq/queue"
)

const (
	defaultList = 100
	maxList     = 1000
)

// jobs lists jobs, newest first, one page at a time.
func (s *Server) jobs(w *response, r *nethttp.Request) error {
	q := parseQuery(r, "consistency", "printer", "state", "reason", "failed", "user", "find", "limit", "cursor")
	filter := node.JobFilter{
		Printer: s.printerNamed(q.text("printer")), User: q.text("user"), States: q.states("state"), Before: q.cursor("cursor"),
		Limit: int(q.number("limit", 1, maxList, defaultList)),
	}
	caller, reason, find := access.From(r.Context()), q.text("reason"), strings.ToLower(q.text("find"))
	failed := q.flag("failed")
	filter.Visible = func(j *queue.Job) bool {
		// Callers who may not see the name and the owner of a job cannot search by them either.
		return (filter.User == "" || caller.Sees(j)) && (reason == "" || reason == j.Reason) && (!failed || queue.FailureOf(j) != "") &&
			(find == "" || find == strconv.FormatUint(j.Id, 10) || names(j, find) && caller.Sees(j))
	}
	if err := s.read(w, r, q); err != nil {
		return err
	}
	jobs, err := s.node.Jobs(filter)
	if err != nil {
		return err
	}
	list := api.Jobs{Jobs: make([]api.Job, len(jobs))}
	for i, job := range jobs {
		list.Jobs[i] = visible(r, job)
	}
	if len(jobs) == filter.Limit {
		list.Cursor = cursorOf(jobs[len(jobs)-1].Id)
	}
	return w.json(nethttp.StatusOK, list)
}

// names reports whether a text in lower case is a part of a job's name, user or owner.
func names(j *queue.Job, text string) bool {
	return slices.ContainsFunc([]string{j.Name, j.User, j.Owner}, func(s string) bool { return strings.Contains(strings.ToLower(s), text) })
}

// job answers with a job. With wait, it is a long poll for the next change after index, or after the request.
func (s *Server) job(w *response, r *nethttp.Request) error {
	q := parseQuery(r, "consistency", "index", "wait")
	index, wait := q.number("index", 0, maxNumber, 0), q.duration("wait", maxWait)
	job, err := s.findJob(w, r, q)
	if err != nil {
		return err
	}
	if wait > 0 {
		if !q.has("index") {
			index = w.at.Index
		}
		id := job.Id
		if job, err = s.waitJob(w, r, id, index, false, wait); err != nil {
			return &jobError{id, err}
		}
	}
	return w.json(nethttp.StatusOK, visible(r, job))
}

// findJob returns the job that the path names.
func (s *Server) findJob(w *response, r *nethttp.Request, q *query) (*node.JobStatus, error) {
	id, err := jobID(r)
	if err != nil {
		return nil, err
	}
	if err := s.read(w, r, q); err != nil {
		return nil, err
	}
	job, err := s.node.Job(id)
	if err != nil {
		return nil, &jobError{id, err}
	}
	return job, nil
}

func jobID(r *nethttp.Request) (uint64, error) {
	return parseNumber("the job's id", r.PathValue("id"), 1, maxNumber)
}

// states parses a list of job states separated by commas.
func (q *query) states(name string) (states []queue.JobState) {
	if !q.has(name) {
		return nil
	}
	for _, text := range strings.Split(q.values.Get(name), ",") {
		state := queue.Pending
		for state <= queue.Completed && state.String() != text {
			state++
		}
		if state > queue.Completed {
			q.fail(invalid("state must be pending, held, processing, stopped, completed, canceled or aborted, got %q", text))
		}
		states = append(states, state)
	}
	return states
}

// cursorOf returns the cursor for the jobs before an id. It is opaque to clients, so that its content may change.
func cursorOf(before uint64) string {
	return base64.RawURLEncoding.EncodeToString([]byte("b" + strconv.FormatUint(before, 10)))
}

func (q *query) cursor(name string) uint64 {
	if !q.has(name) {
		return 0
	}
	text, err := base64.RawURLEncoding.DecodeString(q.values.Get(name))
	digits, ok := strings.CutPrefix(string(text), "b")
	before, numberErr := strconv.ParseUint(digits, 10, 64)
	if err != nil || !ok || numberErr != nil || before == 0 {
		q.fail(invalid("the cursor is not one that this API returned: start again without it"))
	}
	return before
}
