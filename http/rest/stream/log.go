package stream

import (
	"cmp"
	"errors"
	nethttp "net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/history"
	"printq/node"
	"printq/queue"
)

// log answers with lines of the committed job log. With follow, the response continues with new lines as they are
// committed.
func (h *Handler) log(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, slices.Concat([]string{"consistency", "from", "hash", "follow", "printer", "job", "format", "tz", "limit", "before"}, call.LogSearch)...)
	t := &tail{handler: h, w: w, follow: q.Flag("follow"), mediaType: parseFormat(q, r), limit: q.Number("limit", 1, call.MaxNumber, 0)}
	t.filter, t.zone = h.parseFilter(q, r)
	t.searches = slices.ContainsFunc(call.LogSearch, q.Has) || strings.HasSuffix(t.printer, "*")
	user := q.Text("user")
	newest := parseOrder(q, t)
	before := q.Number("before", 1, call.MaxNumber, call.MaxNumber)
	from, given := parseFrom(q, r)
	if hash := parseHash(q); r.Header.Get("Last-Event-ID") == "" { // which replaces from, and so its hash
		t.claimed = hash
	}
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	t.stale = q.Stale()
	t.log = h.history.Reader(r.Context())
	defer t.log.Rest()
	if user != "" {
		t.trail = t.log.Trail(history.NewPerson(user), h.Node.Access())
		t.sieve = t.trail.Sieve()
	}
	if t.job != 0 {
		t.sieve = t.log.JobSieve(t.job)
	}
	first, end := t.log.Oldest, t.log.End
	if t.searches {
		first, end = t.bounds(t.log)
		if t.log.Oldest > 1 {
			w.Header().Set(api.HeaderKeptSince, t.log.OldestTime().Format(time.RFC3339Nano))
		}
	}
	if err := t.log.Err(); err != nil {
		return err
	}
	if newest {
		if !t.begin(r) {
			return nil
		}
		return t.runBackward(r, first, min(end, before))
	}
	t.next, t.last = cmp.Or(from, first), end-1
	if !given && t.follow && t.period.IsZero() {
		t.next = end
	}
	for err := t.checkStart(!t.stale); err != nil; err = t.checkStart(!t.stale) {
		trimmed, ok := errors.AsType[*call.TrimmedError](err)
		if !ok || from != 0 || trimmed.Oldest <= t.next {
			return err
		}
		t.next = trimmed.Oldest // the oldest lines have just been deleted
	}
	if t.searches && t.next < first && t.claimed == "" {
		t.next, t.previous = first, queue.Line{}
	}
	return t.serve(r)
}

// parseOrder reports whether the client asks for the newest line first. It refuses parameters that do not go together.
func parseOrder(q *call.Query, t *tail) (newest bool) {
	order := q.Values.Get("order")
	switch newest = order == "newest"; {
	case !newest && order != "oldest" && order != "":
		q.Fail(call.Invalid("order must be oldest or newest, got %q", order))
	case newest && (t.follow || q.Has("from") || t.mediaType == api.TypeSSE):
		q.Fail(call.Invalid("order=newest reads backward from before=SEQ: leave out follow and from, and ask for ndjson or csv"))
	case !newest && q.Has("before"):
		q.Fail(call.Invalid("before needs order=newest"))
	case t.follow && (!t.period.Until.IsZero() || t.limit != 0 || t.mediaType == typeCSV):
		q.Fail(call.Invalid("follow has no end: leave out until, limit and format=csv"))
	}
	return newest
}

// parseFrom returns the first seq that the client asks for, or 0 for the oldest that is kept. given is false if the client
// does not say. The Last-Event-ID of a browser that reconnects takes precedence over the URL.
func parseFrom(q *call.Query, r *nethttp.Request) (seq uint64, given bool) {
	if id := r.Header.Get("Last-Event-ID"); id != "" {
		n, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			q.Fail(call.Invalid("Last-Event-ID must be the seq of the last line received, got %q", id))
		}
		return n + 1, true
	}
	if q.Values.Get("from") == "beginning" {
		return 0, true
	}
	return q.Number("from", 1, call.MaxNumber, 0), q.Has("from")
}

const typeCSV = "text/csv; charset=utf-8"

// parseFormat returns the media type that the client asks for.
func parseFormat(q *call.Query, r *nethttp.Request) string {
	switch format := q.Values.Get("format"); {
	case format == "sse", format == "" && strings.Contains(r.Header.Get("Accept"), api.TypeSSE):
		return api.TypeSSE
	case format == "csv":
		return typeCSV
	case format != "ndjson" && format != "":
		q.Fail(call.Invalid("format must be ndjson, sse or csv, got %q", format))
	}
	return api.TypeNDJSON
}

// withOldest adds to node.ErrTrimmed where the kept part of the log begins.
func (h *Handler) withOldest(err error) error {
	if errors.Is(err, node.ErrTrimmed) {
		return &call.TrimmedError{Oldest: h.node.BriefStats().OldestLine}
	}
	return err
}
