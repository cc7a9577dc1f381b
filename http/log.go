package http

import (
	"errors"
	nethttp "net/http"
	"strconv"
	"strings"

	"printq/http/api"
	"printq/node"
)

// log answers with lines of the committed job log. With follow, the response continues with new lines as they are
// committed.
func (s *Server) log(w *response, r *nethttp.Request) error {
	q := parseQuery(r, "consistency", "from", "hash", "follow", "printer", "job", "format")
	q.text("printer") // only checks it: resolvePrinter has found its real name
	t := &tail{
		server: s, w: w, follow: q.flag("follow"), sse: q.wantsSSE(r),
		printer: r.PathValue("printer"), job: q.number("job", 1, maxNumber, 0),
	}
	from, given := q.from(r)
	if hash := q.hash(); r.Header.Get("Last-Event-ID") == "" { // which replaces from, and so its hash
		t.claimed = hash
	}
	if err := s.read(w, r, q); err != nil {
		return err
	}
	stats := s.node.Stats()
	t.next, t.last = from, stats.Lines
	if !given && t.follow {
		t.next = stats.Lines + 1
	} else if from == 0 {
		t.next = max(stats.OldestLine, 1)
	}
	if err := t.checkStart(!q.stale()); err != nil {
		return err
	}
	return t.serve(r)
}

// from returns the first seq that the client asks for, or 0 for the oldest that is kept. given is false if the client
// does not say. The Last-Event-ID of a browser that reconnects takes precedence over the URL.
func (q *query) from(r *nethttp.Request) (seq uint64, given bool) {
	if id := r.Header.Get("Last-Event-ID"); id != "" {
		n, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			q.fail(invalid("Last-Event-ID must be the seq of the last line received, got %q", id))
		}
		return n + 1, true
	}
	if q.values.Get("from") == "beginning" {
		return 0, true
	}
	return q.number("from", 1, maxNumber, 0), q.has("from")
}

// wantsSSE reports whether the client asks for server-sent events instead of NDJSON.
func (q *query) wantsSSE(r *nethttp.Request) bool {
	switch format := q.values.Get("format"); format {
	case "sse":
		return true
	case "ndjson":
		return false
	case "":
		return strings.Contains(r.Header.Get("Accept"), api.TypeSSE)
	default:
		q.fail(invalid("format must be ndjson or sse, got %q", format))
		return false
	}
}

// withOldest adds to node.ErrTrimmed where the kept part of the log begins.
func (s *Server) withOldest(err error) error {
	if errors.Is(err, node.ErrTrimmed) {
		return &trimmedError{s.node.Stats().OldestLine}
	}
	return err
}
