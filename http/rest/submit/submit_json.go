package submit

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	nethttp "net/http"
	"slices"
	"strconv"

	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
)

const (
	// MaxJSONSubmit is the size of the largest body of a submit in JSON. It has room for a document of 16 MiB in base64.
	MaxJSONSubmit = 22 << 20
	// jsonCopies is how many times its size a body takes in memory while it is decoded.
	jsonCopies = 3
)

// submitJSON is submit for a document and its parameters in one JSON object.
func (h *Handler) submitJSON(w *call.Response, r *nethttp.Request) error {
	t, err := newSubmission(r)
	if err != nil {
		return err
	}
	if err := h.findPrinter(r.Context(), t); err != nil {
		return err
	}
	doc, err := h.receiveJSON(w, r, t)
	if err != nil {
		return err
	}
	return h.submitDocument(w, r, t, doc)
}

// receiveJSON holds the body in memory, because the fields that say how to read the document may come after it.
func (h *Handler) receiveJSON(w *call.Response, r *nethttp.Request, t *submission) (*intake.Document, error) {
	opened, err := h.openBody(w, r, t)
	if err != nil {
		return nil, err
	}
	body := h.holdBody(opened)
	defer body.release()
	var v api.Submission
	if err := call.DecodeJSON(body, call.MaxValues, &v); err != nil {
		return nil, err
	}
	if (len(v.Content) == 0) == (v.Text == "") {
		return nil, call.Invalid(`the body needs the document in one of two ways: {"content":"BASE64"} or {"text":"TEXT"}`)
	}
	if err := t.setAll(&v); err != nil {
		return nil, err
	}
	if v.Text != "" {
		return h.receiveText(r.Context(), v.Text, t)
	}
	return h.receive(r.Context(), bytes.NewReader(v.Content), int64(len(v.Content)), t)
}

// setAll sets the parameters that a body has. They replace those of the query.
func (t *submission) setAll(v *api.Submission) error {
	number := func(n *int) string {
		if n == nil {
			return ""
		}
		return strconv.Itoa(*n)
	}
	t.hold = t.hold || v.Hold
	for _, field := range [][2]string{
		{"name", v.Name},
		{"user", v.User},
		{"format", v.Format},
		{"copies", number(v.Copies)},
		{"priority", number(v.Priority)},
		{"ttl", v.TTL},
		{"durability", v.Durability},
	} {
		if field[1] == "" {
			continue
		}
		if err := t.set(field[0], field[1]); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(v.Options)) {
		if err := t.setOption(name, v.Options[name], api.JobOptions); err != nil {
			return err
		}
	}
	return nil
}

// A heldBody is a JSON body that counts against MaxArriving from its first byte until it is released.
type heldBody struct {
	io.Reader
	handler *Handler
	limit   int64 // see arrivingLimit
	size    int64
	err     error // why it could not be read
}

func (h *Handler) holdBody(r io.Reader) *heldBody {
	return &heldBody{Reader: r, handler: h, limit: arrivingLimit()}
}

func (b *heldBody) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	b.size += int64(n)
	switch arriving := b.handler.Arriving.Add(jsonCopies * int64(n)); {
	case b.size > MaxJSONSubmit:
		b.err = fmt.Errorf("%w for JSON: the body may have %d bytes: send a larger document as it is", node.ErrTooLarge, MaxJSONSubmit)
	case arriving > b.limit:
		b.err = call.ErrBusy
	case err != nil && err != io.EOF:
		b.err = call.Unread(err)
	}
	if b.err != nil {
		return 0, b.err
	}
	return n, err
}

func (b *heldBody) release() { b.handler.Arriving.Add(-jsonCopies * b.size) }
