package stream

import (
	"errors"
	nethttp "net/http"
	"strconv"
	"strings"

	"printq/http/api"
	"printq/http/internal/call"
	"printq/node"
)

// log answers with lines of the committed job log. With follow, the response continues with new lines as they are
// committed.
func (h *Handler) log(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "from", "hash", "follow", "printer", "job", "format")
	q.Text("printer") // only checks it: Admit has found its real name
	t := &tail{
		handler: h, w: w, follow: q.Flag("follow"), sse: wantsSSE(q, r),
		printer: r.PathValue("printer"), job: q.Number("job", 1, call.MaxNumber, 0),
	}
	from, given := parseFrom(q, r)
	if hash := parseHash(q); r.Header.Get("Last-Event-ID") == "" { // which replaces from, and so its hash
		t.claimed = hash
	}
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	stats := h.node.Stats()
	t.next, t.last = from, stats.Lines
	if !given && t.follow {
		t.next = stats.Lines + 1
	} else if from == 0 {
		t.next = max(stats.OldestLine, 1)
	}
	if err := t.checkStart(!q.Stale()); err != nil {
		return err
	}
	return t.serve(r)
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

// wantsSSE reports whether the client asks for server-sent events instead of NDJSON.
func wantsSSE(q *call.Query, r *nethttp.Request) bool {
	switch format := q.Values.Get("format"); format {
	case "sse":
		return true
	case "ndjson":
		return false
	case "":
		return strings.Contains(r.Header.Get("Accept"), api.TypeSSE)
	default:
		q.Fail(call.Invalid("format must be ndjson or sse, got %q", format))
		return false
	}
}

// withOldest adds to node.ErrTrimmed where the kept part of the log begins.
func (h *Handler) withOldest(err error) error {
	if errors.Is(err, node.ErrTrimmed) {
		return &call.TrimmedError{Oldest: h.node.Stats().OldestLine}
	}
	return err
}
