package jobs

import (
	nethttp "net/http"
	"slices"
	"strconv"
	"strings"

	"printq/http/access"
	"printq/http/internal/call"
	"printq/http/internal/history"
	"printq/http/internal/view"
	"printq/internal/period"
	"printq/internal/search"
	"printq/queue"
)

// A filter selects jobs for a caller. A zero field selects all.
type filter struct {
	caller *access.Caller
	people *queue.Access

	printer string // a name or a pattern
	states  []queue.JobState
	reason  string
	failed  bool
	period  period.Period // of the submit

	owner string
	user  *history.Person
	find  string
	words search.Query // of find
}

func (h *Handler) parseFilter(q *call.Query, r *nethttp.Request) *filter {
	f := &filter{
		caller: access.From(r.Context()), printer: h.PrinterNamed(q.Text("printer")), states: parseStates(q, "state"),
		reason: q.Text("reason"), failed: q.Flag("failed"), owner: q.Text("owner"), find: q.Text("find"),
	}
	f.words = search.Parse(f.find)
	f.period, _ = q.Period(h.Now())
	if f.caller.For = q.Text("user"); f.caller.For != "" {
		f.user = history.NewPerson(f.caller.For)
	}
	return f
}

// selects reports whether a job is listed. formerLogin is what the log knows as its owner's login, if anything.
func (f *filter) selects(j *queue.Job, formerLogin string) bool {
	// Callers who may not see the name and the owner of a job cannot search by them either.
	return (f.printer == "" || queue.Matches(f.printer, j.Printer)) &&
		(f.states == nil || slices.Contains(f.states, queue.JobState(j.State))) &&
		(f.reason == "" || f.reason == j.Reason) && (!f.failed || queue.FailureOf(j) != "") &&
		f.period.Contains(view.TimeOf(j.Submitted.GetTime())) &&
		(f.owner == "" || f.owner == j.Owner && f.caller.Sees(j)) &&
		(f.user == nil || f.user.Is(f.people, j.Owner, j.User, j.OwnerName, formerLogin) && f.caller.Sees(j)) &&
		(f.find == "" || f.finds(j, formerLogin))
}

func (f *filter) finds(j *queue.Job, formerLogin string) bool {
	id := strconv.FormatUint(j.Id, 10)
	switch {
	case !f.caller.Sees(j):
		return f.words.Matches(id)
	case !strings.HasPrefix(j.Owner, queue.PersonPrefix):
		return f.words.Matches(id, j.Name, j.User, j.Owner)
	}
	// A person's id is random text, of which any part could match by chance.
	now := f.people.Person(j.Owner).GetAccount()
	return f.find == j.Owner || f.words.Matches(id, j.Name, j.User, j.OwnerName, formerLogin, now.GetLogin(), now.GetName())
}
