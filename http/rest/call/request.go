package call

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"os"
	"time"

	"printq/http/api"
	"printq/internal/texts"
	"printq/queue/queuepb"
)

// maxJSON is the size of the largest JSON body, in bytes.
const maxJSON = 64 << 10

// ReadJSON decodes the request's body into v. An empty body counts as an empty object. The content type is ignored:
// curl -d declares its JSON to be a form.
func (m *Member) ReadJSON(w *Response, r *nethttp.Request, v any) error {
	if q := ParseQuery(r); q.Err != nil {
		return q.Err
	}
	return m.ReadBody(w, r, v)
}

// ReadBody is ReadJSON for requests that have parameters, too.
func (m *Member) ReadBody(w *Response, r *nethttp.Request, v any) error {
	return m.ReadBodyOf(maxJSON, MaxValues, w, r, v)
}

// ReadBodyOf is ReadBody for a body of at most limit bytes, and that many values.
func (m *Member) ReadBodyOf(limit, values int, w *Response, r *nethttp.Request, v any) error {
	body, err := io.ReadAll(io.LimitReader(m.OpenBody(w, r), int64(limit)+1))
	switch {
	case err != nil:
		return Unread(err)
	case len(body) > limit:
		return Invalid("the body may have at most %d bytes", limit)
	}
	if len(body) <= maxJSON { // a larger one is a document, whose job has the key
		identifyRequest(r, body)
	}
	if body = texts.Saved(body); len(body) == 0 {
		return nil
	}
	return DecodeJSON(bytes.NewReader(body), values, v)
}

// ReadCause is ReadJSON for a struct that contains cause, which it checks and returns.
func (m *Member) ReadCause(w *Response, r *nethttp.Request, body any, cause *api.Cause) (*queuepb.Cause, error) {
	if err := m.ReadJSON(w, r, body); err != nil {
		return nil, err
	}
	return CauseOf(*cause)
}

func CauseOf(c api.Cause) (*queuepb.Cause, error) {
	return &queuepb.Cause{For: c.For, Why: c.Why}, errors.Join(CheckText("for", c.For), CheckText("why", c.Why))
}

// Unread returns the error for a body that could not be read. If err is of no known kind, the client is gone or the
// body does not match its header.
func Unread(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%w: send it again: %w", errStalled, err)
	}
	if kindOf(err) != nil {
		return err
	}
	return Invalid("the request body is incomplete: %v: send it again", err)
}

// A bodyReader reads a request's body and extends the read deadline as long as data arrives.
type bodyReader struct {
	body     io.Reader
	w        *Response
	extended time.Time
	timeout  time.Duration
}

// OpenBody returns a reader for the request's body. The first deadline was set when the request arrived. It is removed
// at the end of the body: otherwise it would cancel the request while it waits for its command to be committed.
func (m *Member) OpenBody(w *Response, r *nethttp.Request) *bodyReader {
	return &bodyReader{body: r.Body, w: w, extended: w.started, timeout: m.BodyTimeout}
}

func (b *bodyReader) Read(p []byte) (int, error) {
	n, err := b.w.place.read(b.body, p)
	if err == io.EOF {
		b.w.readUntil(time.Time{})
	} else if now := time.Now(); err == nil && now.Sub(b.extended) > b.timeout/8 {
		b.extended = now
		b.w.readUntil(now.Add(b.timeout))
	}
	return n, err
}
