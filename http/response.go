package http

import (
	"encoding/json"
	nethttp "net/http"
	"strconv"
	"sync"
	"time"

	"printq/http/api"
	"printq/node"
)

// A response is the http.ResponseWriter that handlers get. It adds the headers that every response has, and extends the
// write deadline for as long as the client keeps reading.
type response struct {
	nethttp.ResponseWriter
	server  *Server
	conn    *conn // nil: not a connection of Serve's
	started time.Time
	place   place
	refused error // why the request is refused, if it is
	// The log position that the response reflects; zero: what is applied when the header is written.
	at node.Position
	// 0 until the header is written.
	status  int
	written int64
	// When the write deadline was last set.
	deadlineSet time.Time
}

// WriteHeader implements http.ResponseWriter.
func (w *response) WriteHeader(status int) {
	if status >= 200 && w.status == 0 {
		w.status = status
		if w.at == (node.Position{}) {
			w.at = w.server.node.Applied()
		}
		h := w.Header()
		h.Set(api.HeaderIndex, strconv.FormatUint(w.at.Index, 10))
		h.Set(api.HeaderTerm, strconv.FormatUint(w.at.Term, 10))
		h.Set(api.HeaderMember, strconv.FormatUint(w.server.options.Member, 10))
		h.Set(api.HeaderTime, w.server.now().UTC().Format(timeLayout))
		h.Set("X-Content-Type-Options", "nosniff")
		if w.server.stopping.Err() != nil || w.refused != nil {
			h.Set("Connection", "close")
		}
		w.extendWriteDeadline()
	}
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *response) Write(p []byte) (int, error) {
	if w.status == 0 {
		w.WriteHeader(nethttp.StatusOK)
	}
	if w.written > 32<<10 {
		w.extendWriteDeadline()
	}
	if w.written+int64(len(p)) > 32<<10 { // less fits into the system's buffers
		w.place.leave()
		defer w.place.back()
	}
	n, err := w.ResponseWriter.Write(p)
	w.written += int64(n)
	return n, err
}

// Refused returns why the request must be refused, or nil.
func (w *response) Refused() error { return w.refused }

// Unwrap lets http.ResponseController find the connection.
func (w *response) Unwrap() nethttp.ResponseWriter { return w.ResponseWriter }

// extendWriteDeadline gives the client another WriteTimeout once a quarter of the last one has passed. net/http has set
// the first deadline.
func (w *response) extendWriteDeadline() {
	if w.deadlineSet.IsZero() {
		w.deadlineSet = w.started
	}
	if now := time.Now(); now.Sub(w.deadlineSet) > w.server.options.WriteTimeout/4 {
		w.setWriteDeadline(now)
	}
}

func (w *response) setWriteDeadline(now time.Time) {
	w.deadlineSet = now
	// This fails only for writers without deadlines, such as httptest.ResponseRecorder.
	_ = nethttp.NewResponseController(w.ResponseWriter).SetWriteDeadline(now.Add(w.server.options.WriteTimeout))
}

// beginStream writes the header of a stream of a media type. It returns false if the client wants no more than that.
func (w *response) beginStream(r *nethttp.Request, mediaType string) bool {
	h := w.Header()
	h.Set("Content-Type", mediaType)
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // for nginx
	w.WriteHeader(nethttp.StatusOK)
	return r.Method != nethttp.MethodHead
}

// push writes a part of a stream to the client at once. A client that does not read for WriteTimeout is disconnected.
func (w *response) push(out []byte) error {
	w.setWriteDeadline(time.Now())
	_, err := w.Write(out)
	if err == nil {
		err = nethttp.NewResponseController(w.ResponseWriter).Flush()
	}
	if err != nil {
		w.server.metrics.tailsCut.Inc()
		return errClientGone
	}
	return nil
}

// readUntil sets the deadline for reading the request's body; zero means none.
func (w *response) readUntil(t time.Time) {
	// This fails only for writers without deadlines, such as httptest.ResponseRecorder.
	_ = nethttp.NewResponseController(w.ResponseWriter).SetReadDeadline(t)
}

// json writes v, a value of package api, as the whole response.
func (w *response) json(status int, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return err
	}
	w.write(status, "application/json", append(body, '\n'))
	return nil
}

// write writes the whole response.
func (w *response) write(status int, contentType string, body []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-store")
	}
	w.WriteHeader(status)
	_, _ = w.Write(body) // fails only if the client is gone
}

// WhenSeen arranges for f to be called once the client is known to have read this response. If that never becomes
// known, f is not called. f must return quickly.
func (w *response) WhenSeen(f func()) {
	if w.conn == nil {
		return
	}
	w.conn.mu.Lock()
	defer w.conn.mu.Unlock()
	if !w.conn.broken {
		w.conn.onRead = append(w.conn.onRead, f)
	}
}

// Connection returns the values that the requests of one connection share, or nil if the connection is not known.
func (w *response) Connection() *sync.Map {
	if w.conn == nil {
		return nil
	}
	return &w.conn.values
}

// seeOther redirects a browser.
func (w *response) seeOther(location string) error {
	w.Header().Set("Location", location)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(nethttp.StatusSeeOther)
	return nil
}
