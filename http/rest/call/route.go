package call

import (
	nethttp "net/http"
	"time"

	"printq/http/wire"
)

// A HandlerFunc answers one request. It may return an error instead, as long as it has not written anything.
type HandlerFunc func(w *Response, r *nethttp.Request) error

// A Route is a path of the API with the methods that it supports.
type Route struct {
	Methods string // separated by spaces
	Path    string
	Handle  HandlerFunc
}

// IPPRoute is the route label of the metrics for IPP requests.
const IPPRoute = "ipp"

// Wrap turns h into a net/http handler that enforces the limit, answers errors and records metrics for the route.
func (m *Member) Wrap(route string, l *Limit, h HandlerFunc) nethttp.Handler {
	return nethttp.HandlerFunc(func(rw nethttp.ResponseWriter, r *nethttp.Request) {
		w := &Response{ResponseWriter: rw, member: m, started: time.Now()}
		defer func() { m.Observe(route, w.status, w.started) }()
		w.conn = wire.From(r.Context())
		if r.ContentLength != 0 {
			// The deadline is needed even if h ignores the body: net/http then reads it to reuse the connection.
			w.readUntil(w.started.Add(m.BodyTimeout))
		}
		w.place = place{limit: l, caller: callerOf(r), guest: w.conn.Guest()}
		defer w.place.guest.Waits(true) // net/http may still read the rest of the body
		if w.refused = w.place.enter(); w.refused == nil {
			defer w.place.leave()
		} else if route != IPPRoute { // which answers in its own way
			w.fail(r, w.refused)
			return
		}
		if err := h(w, r); err != nil {
			w.fail(r, err)
		}
	})
}
