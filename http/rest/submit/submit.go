package submit

import (
	"context"
	"errors"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// submit creates a job from the document in the request. If the request has the parameter wait, submit responds once the job
// has ended. With until=settled, submit also responds once the job needs a person.
func (h *Handler) submit(w *call.Response, r *nethttp.Request) error {
	t, err := newSubmission(r)
	if err != nil {
		return err
	}
	doc, err := h.receiveRequest(w, r, t)
	if err != nil {
		return err
	}
	return h.submitDocument(w, r, t, doc)
}

func (h *Handler) submitDocument(w *call.Response, r *nethttp.Request, t *submission, doc *intake.Document) error {
	cmd, err := t.command(doc)
	if err != nil {
		return err
	}
	if err := t.wait.Check(); err != nil {
		return err
	}
	if hasNoKey(cmd) {
		return h.commit(w, r, []*queuepb.Command{cmd}, [][]byte{doc.Inline}, func(answers []node.Answer, errs []error) error {
			if errs[0] != nil {
				return call.WithOutcome(errs[0])
			}
			return h.jobs.Submitted(w, r, answers[0], t.wait)
		})
	}
	answer, err := h.Propose(r.Context(), cmd, doc.Inline)
	if err != nil {
		return err
	}
	return h.jobs.Submitted(w, r, answer, t.wait)
}

func (h *Handler) receiveRequest(w *call.Response, r *nethttp.Request, t *submission) (*intake.Document, error) {
	contentType := r.Header.Get("Content-Type")
	form := strings.HasPrefix(strings.ToLower(contentType), "multipart/")
	if !form {
		t.declare(contentType)
	}
	if err := h.findPrinter(r.Context(), t); err != nil {
		return nil, err
	}
	if r.ContentLength < 0 || r.ContentLength > queue.MaxInline {
		if err := h.checkPrinter(t); err != nil {
			return nil, err
		}
	}
	body, err := h.openBody(w, r, t)
	if err != nil {
		return nil, err
	}
	if form {
		return h.receiveForm(r.Context(), body, contentType, t)
	}
	var doc *intake.Document
	first := &firstBytes{Reader: body}
	if mayBeStringified(r) {
		doc, err = h.receiveStringified(r, first, t)
	} else {
		doc, err = h.receive(r.Context(), first, r.ContentLength, t)
	}
	if err != nil && !errors.Is(err, node.ErrFormat) { // a failed upload may still be reading through first
		return nil, err
	}
	return doc, t.refuseEnvelope(r, first.head[:first.n], err)
}

// checkPrinter reports a misspelled printer before the client has sent a large document.
func (h *Handler) checkPrinter(t *submission) error {
	if _, err := h.node.Printer(t.printer); err != nil {
		return t.Refuse(err)
	}
	return nil
}

// keyLookup returns the function for submission.ifUsed, which drops a refusal if the idempotency key has already created a job.
// The function waits for only one read barrier, however many documents of the request are refused.
func (h *Handler) keyLookup(ctx context.Context) func(key string, refusal error) error {
	var waited bool
	var behind error
	return func(key string, refusal error) error {
		if !waited {
			_, behind = h.Barrier(ctx)
			waited = true
		}
		if behind != nil { // the job may exist, but a refusal would tell the client that it does not
			return behind
		}
		return intake.IfUsed(h.node, access.From(ctx).Name, key, refusal)
	}
}
