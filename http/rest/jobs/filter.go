package jobs

import (
	"cmp"
	nethttp "net/http"
	"slices"
	"strconv"
	"strings"

	"printq/http/access"
	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/http/rest/view"
	"printq/internal/texts"
	"printq/node/audit"
	"printq/queue"
)

// A filter selects jobs for a caller. A zero field selects all.
type filter struct {
	caller *access.Caller
	people *queue.Access

	printer string // a name or a pattern
	// If not nil, the jobs that come out there are selected, too. It has the printers whose waiting jobs will.
	routed map[string]bool
	site   string
	atSite map[string]bool // the printers that print there
	states []queue.JobState
	reason string
	failed bool
	period audit.Period // of the submit

	owner        string
	user, person *history.Person
	find, words  phrase
	search       phrase // like words, but also in the idempotency key
	key          string
	first        uint64 // the lowest id
	ids          []uint64
}

// A phrase is a text to search for.
type phrase struct {
	typed, lower string
	words        audit.Search
}

func phraseOf(typed string) phrase {
	return phrase{typed, strings.ToLower(typed), audit.ParseSearch(typed)}
}

func (h *Handler) parseFilter(q *call.Query, r *nethttp.Request) *filter {
	f := &filter{
		caller: access.From(r.Context()), printer: h.PrinterNamed(q.Text("printer")), site: q.Text("site"), states: parseStates(q, "state"),
		reason: q.Text("reason"), failed: q.Flag("failed"), owner: q.Text("owner"), find: phraseOf(q.Text("find")), words: phraseOf(q.Text("words")),
		search: phraseOf(q.Text("search")), ids: parseIDs(q, "jobs"),
		key: texts.RedactTokens(strings.Trim(cmp.Or(q.Text("under"), q.Text("with_key")), " ")), // as HTTP trims the header that gave the job its key
	}
	for _, name := range []string{"with_key", "under"} {
		if q.Has(name) && f.key == "" {
			q.Fail(call.Invalid("%s is empty: give the Idempotency-Key of the submit", name))
		}
	}
	f.period, _ = q.Period(h.Now())
	if f.caller.For = q.Text("user"); f.caller.For != "" {
		f.user = history.ExactPerson(f.caller.For)
	}
	if name := q.Text("person"); name != "" {
		f.person, f.caller.For = history.NewPerson(name), cmp.Or(f.caller.For, name)
	}
	return f
}

// parseIDs parses a list of job ids separated by commas.
func parseIDs(q *call.Query, name string) (ids []uint64) {
	if !q.Has(name) {
		return nil
	}
	for text := range strings.SplitSeq(q.Values.Get(name), ",") {
		id, err := call.ParseNumber("each id in "+name, text, 1, call.MaxNumber)
		q.Fail(err)
		ids = append(ids, id)
	}
	if len(ids) > call.MaxList {
		q.Fail(call.Invalid("%s may have up to %d ids, got %d", name, call.MaxList, len(ids)))
	}
	return ids
}

func (h *Handler) printersAt(site string) (map[string]bool, error) {
	if site == "" {
		return nil, nil
	}
	printers, err := h.node.PrinterSettings()
	names := map[string]bool{}
	for i := range printers {
		if slices.Contains(view.SitesOf(&printers[i]), strings.ToLower(site)) {
			names[printers[i].Name] = true
		}
	}
	if err == nil && len(names) == 0 {
		err = call.Invalid("no printer is at a site named %.64q: see printq site list", site)
	}
	return names, err
}

// routedTo returns the aliases and redirected printers whose jobs come out at a printer, which may be a pattern.
func (h *Handler) routedTo(printer string) (map[string]bool, error) {
	printers, err := h.node.PrinterSettings()
	names := map[string]bool{}
	for i := range printers {
		if at := printers[i].Route.At; at != "" && queue.Matches(printer, at) {
			names[printers[i].Name] = true
		}
	}
	return names, err
}

// selects reports whether a job is listed. formerLogin is what the log knows as its owner's login, if anything.
func (f *filter) selects(j *queue.Job, formerLogin string) bool {
	// Callers who may not see the name and the owner of a job cannot search by them either.
	return j.Id >= f.first && (f.ids == nil || slices.Contains(f.ids, j.Id)) && f.hasPrinter(j) && (f.site == "" || f.atSite[j.Printer]) &&
		(f.states == nil || slices.Contains(f.states, queue.JobState(j.State))) &&
		(f.reason == "" || f.reason == j.Reason) && (!f.failed || queue.FailureOf(j) != "") &&
		f.period.Contains(view.TimeOf(j.Submitted.GetTime())) &&
		(f.owner == "" || f.owner == j.Owner && f.caller.Sees(j)) &&
		f.isOf(f.user, j, formerLogin) && f.isOf(f.person, j, formerLogin) &&
		f.hasWords(f.words, j, formerLogin, "") && (f.hasWords(f.find, j, formerLogin, "") || f.hasText(f.find, j)) &&
		f.hasKey(f.key, j) && f.matchesSearch(j, formerLogin)
}

// matchesSearch reports whether the search matches a job's words or a whole key. It ignores the key's case, which varies in UUIDs.
func (f *filter) matchesSearch(j *queue.Job, formerLogin string) bool {
	typed := f.search.typed
	for _, key := range [...]string{j.Key, j.OfKey} {
		if len(typed) <= len(key) && strings.EqualFold(typed, key[:len(typed)]) && f.hasKey(key[:len(typed)], j) {
			return true
		}
	}
	return f.hasWords(f.search, j, formerLogin, access.KeyWords(j.Key)+" "+access.KeyWords(j.OfKey))
}

// hasKey reports whether a job, or the original that it reprints, is under a key.
func (f *filter) hasKey(wanted string, j *queue.Job) bool {
	// An LPD key contains a hash of the document, so a search for one could confirm a guess at the content.
	matches := func(key string) bool { return access.KeyMatches(key, wanted) && !access.IsLPDKey(key) }
	return wanted == "" || (matches(j.Key) || matches(j.OfKey)) && f.caller.Sees(j)
}

func (f *filter) hasPrinter(j *queue.Job) bool {
	switch {
	case f.printer == "" || queue.Matches(f.printer, j.Printer):
		return true
	case j.Device == 0 && !queue.JobState(j.State).Ended() && f.routed[j.Printer]:
		return true
	}
	return f.routed != nil && j.PrintsAt != "" && queue.Matches(f.printer, j.PrintsAt)
}

func (f *filter) isOf(p *history.Person, j *queue.Job, formerLogin string) bool {
	return p == nil || p.Is(f.people, j.Owner, j.User, j.OwnerName, formerLogin) && f.caller.Sees(j)
}

// hasText reports whether the whole phrase is a part of a job's name, user or owner.
func (f *filter) hasText(p phrase, j *queue.Job) bool {
	has := func(field string) bool { return strings.Contains(strings.ToLower(field), p.lower) }
	return slices.ContainsFunc([]string{j.Name, j.User, j.Owner, j.OwnerName}, has) && f.caller.Sees(j)
}

// hasWords reports whether each word is in a job's id, name, user or owner, or in keyWords.
func (f *filter) hasWords(p phrase, j *queue.Job, formerLogin, keyWords string) bool {
	if p.typed == "" {
		return true
	}
	id := strconv.FormatUint(j.Id, 10)
	switch {
	case !f.caller.Sees(j):
		return p.words.Matches(id)
	case !strings.HasPrefix(j.Owner, queue.PersonPrefix):
		return p.words.Matches(id, j.Name, keyWords, j.User, j.Owner)
	}
	// A person's id is random text, of which any part could match by chance.
	now := f.people.Person(j.Owner).GetAccount()
	return p.typed == j.Owner || p.words.Matches(id, j.Name, keyWords, j.User, j.OwnerName, formerLogin, now.GetLogin(), now.GetName())
}
