package stream

import (
	"bytes"
	"fmt"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
)

const (
	WatchPath = "/v1/watch"
	// WatchEvery is the time between two messages of a stream.
	WatchEvery = 500 * time.Millisecond
	// clusterEvery is the least time between two reads of the cluster's status. Each read checks all devices.
	clusterEvery = time.Second
	// WatchSilence is how long a stream says nothing. A page that hears nothing for much longer takes its server for dead.
	WatchSilence = 5 * time.Second
)

// watch streams what a board of printers shows, as server-sent events.
func (h *Handler) watch(w *call.Response, r *nethttp.Request) error {
	if q := call.ParseQuery(r); q.Err != nil {
		return q.Err
	}
	if !w.BeginStream(r, api.TypeSSE) {
		return nil
	}
	shown, sent := new(snapshot), time.Time{}
	var shownRoles []string
	for {
		caller, err := h.CallerNow(WatchPath, r)
		if err != nil {
			return err
		}
		now, err := h.board.look()
		if err != nil {
			return err
		}
		var roles []byte
		if !slices.Equal(caller.Roles(), shownRoles) {
			shownRoles = caller.Roles()
			roles = fmt.Appendf(nil, `,"roles":%s`, encode(append([]string{}, shownRoles...)))
		}
		message := now.since(shown, caller, roles)
		if message == nil && time.Since(sent) >= WatchSilence {
			message = []byte(":\n\n")
		}
		if message != nil {
			if err := w.Push(message); err != nil {
				return err
			}
			sent = time.Now()
		}
		shown = now
		select {
		case <-time.After(time.Until(time.Now().Truncate(WatchEvery).Add(WatchEvery))): // all streams at once, for one snapshot
		case <-h.Stopping.Done():
			return nil
		case <-r.Context().Done():
			return nil
		}
	}
}

// since returns the message for a caller who has seen an earlier snapshot, or nil if it would say nothing. more has further
// members of the JSON object.
func (v *snapshot) since(old *snapshot, c *access.Caller, more ...[]byte) []byte {
	printers, removed := v.fresh, [][]byte(nil)
	if printers == nil || !v.previous.Equal(old.taken) {
		printers, removed = v.printers, gone(v.printers, old.printers)
	}
	parts := [][]byte{list("printers", changed(printers, old.printers, c)), list("jobs", changed(v.jobs, old.jobs, c)), list("gone", removed)}
	if v.cluster != old.cluster {
		parts = append(parts, fmt.Appendf(nil, `,"cluster":%s`, v.cluster.For(c)))
	}
	if v.inDoubt != old.inDoubt || old.taken.IsZero() {
		parts = append(parts, fmt.Appendf(nil, `,"in_doubt":%d`, v.inDoubt))
	}
	news := bytes.Join(append(parts, more...), nil)
	if len(news) == 0 {
		return nil
	}
	return fmt.Appendf(nil, "data: {\"index\":%d%s}\n\n", v.index, news)
}

func list(name string, items [][]byte) []byte {
	if len(items) == 0 {
		return nil
	}
	return fmt.Appendf(nil, `,%q:[%s]`, name, bytes.Join(items, []byte(",")))
}

// changed returns those items that differ from the old ones, as a caller may see them, in no order.
func changed[K comparable, V interface {
	comparable
	For(*access.Caller) []byte
}](items, old map[K]V, c *access.Caller) (texts [][]byte) {
	for key, item := range items {
		if item != old[key] {
			texts = append(texts, item.For(c))
		}
	}
	return texts
}

func gone(items, old map[string]*shownPrinter) (names [][]byte) {
	for name := range old {
		if _, ok := items[name]; !ok {
			names = append(names, encode(name))
		}
	}
	return names
}
