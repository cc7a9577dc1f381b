package http

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"os"
	"time"

	"printq/http/api"
	"printq/internal/typed"
	"printq/queue/queuepb"
)

// maxJSON is the size of the largest JSON body, in bytes.
const maxJSON = 64 << 10

// readJSON decodes the request's body into v. An empty body counts as an empty object. The content type is ignored:
// curl -d declares its JSON to be a form.
func (s *Server) readJSON(w *response, r *nethttp.Request, v any) error {
	if q := parseQuery(r); q.err != nil {
		return q.err
	}
	return s.readBody(w, r, v)
}

// readBody is readJSON for requests that have parameters, too.
func (s *Server) readBody(w *response, r *nethttp.Request, v any) error {
	return s.readBodyOf(maxJSON, maxValues, w, r, v)
}

// readBodyOf is readBody for a body of at most limit bytes, and that many values.
func (s *Server) readBodyOf(limit, values int, w *response, r *nethttp.Request, v any) error {
	body, err := io.ReadAll(io.LimitReader(s.openBody(w, r), int64(limit)+1))
	switch {
	case err != nil:
		return unread(err)
	case len(body) > limit:
		return invalid("the body may have at most %d bytes", limit)
	}
	if len(body) <= maxJSON { // a larger one is a document, whose job has the key
		identifyRequest(r, body)
	}
	if body = typed.Text(body); len(body) == 0 {
		return nil
	}
	return decodeJSON(bytes.NewReader(body), values, v)
}

// readCause is readJSON for a struct that contains cause, which it checks and returns.
func (s *Server) readCause(w *response, r *nethttp.Request, body any, cause *api.Cause) (*queuepb.Cause, error) {
	if err := s.readJSON(w, r, body); err != nil {
		return nil, err
	}
	return causeOf(*cause)
}

func causeOf(c api.Cause) (*queuepb.Cause, error) {
	name := cmp.Or(c.For, c.By)
	if c.By != "" && c.By != name {
		return nil, invalid(`"by" is an alias of "for", but they differ: send only one of them`)
	}
	return &queuepb.Cause{For: name, Why: c.Why}, errors.Join(checkText("by", c.By), checkText("for", c.For), checkText("why", c.Why))
}

// unread returns the error for a body that could not be read. If err is of no known kind, the client is gone or the
// body does not match its header.
func unread(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%w: send it again: %w", errStalled, err)
	}
	if kindOf(err) != nil {
		return err
	}
	return invalid("the request body is incomplete: %v: send it again", err)
}

// A bodyReader reads a request's body and extends the read deadline as long as data arrives.
type bodyReader struct {
	body     io.Reader
	w        *response
	extended time.Time
	timeout  time.Duration
}

// openBody returns a reader for the request's body. The first deadline was set when the request arrived. It is removed
// at the end of the body: otherwise it would cancel the request while it waits for its command to be committed.
func (s *Server) openBody(w *response, r *nethttp.Request) *bodyReader {
	return &bodyReader{body: r.Body, w: w, extended: w.started, timeout: s.options.BodyTimeout}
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
