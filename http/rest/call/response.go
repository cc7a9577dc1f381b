package call

import (
	"bytes"
	"encoding/json"
	nethttp "net/http"
	"strconv"
	"sync"
	"time"

	"printq/http/api"
	"printq/http/wire"
	"printq/node"
)

// A Response is the http.ResponseWriter that handlers get. It adds the headers that every response has, and extends the
// write deadline for as long as the client keeps reading.
type Response struct {
	nethttp.ResponseWriter
	member  *Member
	conn    *wire.Conn // nil: not a connection of Serve's
	started time.Time
	place   place
	refused error // why the request is refused, if it is
	// The log position that the response reflects; zero: what is applied when the header is written.
	At node.Position
	// Called before the header is written; may be nil.
	BeforeHeader func()
	// 0 until the header is written.
	status  int
	written int64
	// When the write deadline was last set.
	deadlineSet time.Time
}

// WriteHeader implements http.ResponseWriter.
func (w *Response) WriteHeader(status int) {
	if status >= 200 && w.status == 0 {
		w.status = status
		if w.BeforeHeader != nil {
			w.BeforeHeader()
		}
		if w.At == (node.Position{}) {
			w.At = w.member.Node.Applied()
		}
		w.setHeaders(
			header{api.HeaderIndex, strconv.FormatUint(w.At.Index, 10)},
			header{api.HeaderTerm, strconv.FormatUint(w.At.Term, 10)},
			header{api.HeaderMember, strconv.FormatUint(w.member.ID, 10)},
			header{api.HeaderTime, w.member.Now().UTC().Format(timeLayout)},
			header{"X-Content-Type-Options", "nosniff"},
		)
		if w.member.Stopping.Err() != nil || w.refused != nil {
			w.Header().Set("Connection", "close")
		}
		w.extendWriteDeadline()
	}
	w.ResponseWriter.WriteHeader(status)
}

type header struct{ canonicalName, value string }

// setHeaders is Header().Set for several headers, with one allocation.
func (w *Response) setHeaders(list ...header) {
	h, values := w.Header(), make([]string, len(list))
	for i, x := range list {
		values[i] = x.value
		h[x.canonicalName] = values[i : i+1 : i+1]
	}
}

// WriteBareHeader is WriteHeader without the headers that every response has, such as the member and its position in the log.
func (w *Response) WriteBareHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (w *Response) Write(p []byte) (int, error) {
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

// Unwrap lets http.ResponseController find the connection.
func (w *Response) Unwrap() nethttp.ResponseWriter { return w.ResponseWriter }

// extendWriteDeadline gives the client another WriteTimeout once a quarter of the last one has passed. net/http has set
// the first deadline.
func (w *Response) extendWriteDeadline() {
	if w.deadlineSet.IsZero() {
		w.deadlineSet = w.started
	}
	if now := time.Now(); now.Sub(w.deadlineSet) > w.member.WriteTimeout/4 {
		w.SetWriteDeadline(now)
	}
}

func (w *Response) SetWriteDeadline(now time.Time) {
	w.deadlineSet = now
	// This fails only for writers without deadlines, such as httptest.ResponseRecorder.
	_ = nethttp.NewResponseController(w.ResponseWriter).SetWriteDeadline(now.Add(w.member.WriteTimeout))
}

// BeginStream writes the header of a stream of a media type. It returns false if the client wants no more than that.
func (w *Response) BeginStream(r *nethttp.Request, mediaType string) bool {
	h := w.Header()
	h.Set("Content-Type", mediaType)
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // for nginx
	w.WriteHeader(nethttp.StatusOK)
	return r.Method != nethttp.MethodHead
}

// Push writes a part of a stream to the client at once. A client that does not read for WriteTimeout is disconnected.
func (w *Response) Push(out []byte) error {
	w.SetWriteDeadline(time.Now())
	_, err := w.Write(out)
	if err == nil {
		err = nethttp.NewResponseController(w.ResponseWriter).Flush()
	}
	if err != nil {
		w.member.StreamCut()
		return ErrClientGone
	}
	return nil
}

// readUntil sets the deadline for reading the request's body; zero means none.
func (w *Response) readUntil(t time.Time) {
	// This fails only for writers without deadlines, such as httptest.ResponseRecorder.
	_ = nethttp.NewResponseController(w.ResponseWriter).SetReadDeadline(t)
}

// JSON writes v, a value of package api, as the whole response.
func (w *Response) JSON(status int, v any) error {
	space := jsonSpaces.Get().(*[smallBody]byte)
	defer jsonSpaces.Put(space)
	body := bytes.NewBuffer(space[:0])
	if err := json.NewEncoder(body).Encode(v); err != nil {
		return err
	}
	w.Send(status, "application/json", body.Bytes())
	return nil
}

// smallBody is enough bytes for most jobs.
const smallBody = 1 << 10

var jsonSpaces = sync.Pool{New: func() any { return new([smallBody]byte) }}

// Send writes the whole response.
func (w *Response) Send(status int, contentType string, body []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-store")
	}
	w.WriteHeader(status)
	_, _ = w.Write(body) // fails only if the client is gone
}

// Client returns what the server knows about the client beyond its request.
func (w *Response) Client() wire.Client {
	client := wire.Client{Refused: w.refused}
	if w.conn != nil {
		client.Hangup, client.Values = w.conn.Hangup, w.conn.Values()
	}
	return client
}

// SeeOther redirects a browser.
func (w *Response) SeeOther(location string) error {
	w.Header().Set("Location", location)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(nethttp.StatusSeeOther)
	return nil
}
