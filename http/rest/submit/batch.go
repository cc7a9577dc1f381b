package submit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	nethttp "net/http"
	"slices"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/jobs"
	"printq/http/rest/view"
	"printq/internal/memlimit"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// The limits of a batch.
const (
	MaxBatch      = 1000 // documents, each of at most queue.MaxInline bytes
	MaxBatchBytes = 16 << 20
	// MaxArriving is how many bytes of all batches and submits in JSON together a member keeps while it waits for the rest of them.
	MaxArriving = 8 * MaxBatchBytes
)

// arrivingLimit returns MaxArriving, or less while memory is low. A request asks once, or its own bytes would count twice.
func arrivingLimit() int64 { return memlimit.Get().Buffer(MaxBatchBytes+1<<20, MaxArriving) }

// A batchItem is the command for one document of a batch, or the reason why there is none.
type batchItem struct {
	command *queuepb.Command
	payload []byte
	err     error
}

// submitBatch makes a job of each document in a multipart body. It submits nothing before it has read the whole body
// and checked the limits; after that, each document succeeds or fails by itself.
//
// With an Idempotency-Key, the n-th document (from 1) has the key KEY/n, unless the header of its part has a key.
func (h *Handler) submitBatch(w *call.Response, r *nethttp.Request) error {
	t, err := newSubmission(r)
	if err != nil {
		return err
	}
	if t.wait.Longest > 0 || t.wait.Until != nil {
		return call.Invalid("%v", errBatchWait)
	}
	if err := h.findPrinter(r.Context(), t); err != nil {
		return err
	}
	body, err := h.openBody(w, r, t)
	if err != nil {
		return err
	}
	t.Refused = t.to.Check(&t.Request) // only the parts show whether it is a retry
	items, err := h.readBatch(body, r.Header.Get("Content-Type"), t)
	if err == nil && t.Refused != nil {
		err = refusalOf(items, t.Refused)
	}
	if err != nil {
		return err
	}
	var commands []*queuepb.Command
	var payloads [][]byte
	for _, item := range items {
		if item.err == nil {
			commands, payloads = append(commands, item.command), append(payloads, item.payload)
		}
	}
	return h.commit(w, r, commands, payloads, func(answers []node.Answer, errs []error) error {
		results, at := h.batchResults(items, answers, errs)
		if err := unavailable(items); err != nil {
			return err
		}
		w.At = at
		return w.JSON(nethttp.StatusOK, results)
	})
}

var errBatchWait = errors.New("a batch does not support wait: poll its jobs instead")

// unavailable returns the error for a batch of which nothing was accepted, if a retry may help. An unknown outcome of one
// document is that of the batch.
func unavailable(items []batchItem) (err error) {
	for _, item := range items {
		if item.err == nil {
			return nil
		}
		p := call.ProblemOf(item.err, true)
		passing := p.Status == nethttp.StatusServiceUnavailable || p.Status == nethttp.StatusInsufficientStorage
		switch {
		case !passing && p.Outcome != api.OutcomeNone:
			return nil
		case passing && (err == nil || p.Outcome == api.OutcomeUnknown):
			err = item.err
		}
	}
	return err
}

// refusalOf returns the error for a batch with options that its printer refuses; nil if some of it is a retry.
func refusalOf(items []batchItem, refusal error) error {
	for _, item := range items {
		if item.err == nil {
			return nil
		}
		if call.ProblemOf(item.err, true).Status == nethttp.StatusServiceUnavailable { // its key could not be looked up
			refusal = item.err
		}
	}
	return refusal
}

// A batchPart is a document of a batch, with the parameters that came before it.
type batchPart struct {
	before   submission
	header   partHeader
	document []byte
}

// readBatch reads the documents of a batch. A field applies to those that follow it. Fields after the last one apply to all, as
// in a single submit.
func (h *Handler) readBatch(body io.Reader, contentType string, t *submission) ([]batchItem, error) {
	mr, err := newMultipartReader(body, contentType)
	if err != nil {
		return nil, err
	}
	var parts []batchPart
	var after, between string // the name of a field after the last document so far, and of one between two documents
	total, limit := 0, arrivingLimit()
	defer func() { h.Arriving.Add(int64(-total)) }()
	for {
		p, err := mr.NextPart()
		if err == io.EOF {
			skipRest(body)
			break
		}
		if err != nil {
			return nil, call.Unread(err)
		}
		if !isFile(p) {
			if err := t.setField(p); err != nil {
				return nil, err
			}
			if len(parts) > 0 && p.FormName() != "wait" && p.FormName() != "until" {
				after = p.FormName()
			}
			continue
		}
		if len(parts) == MaxBatch {
			return nil, fmt.Errorf("more than %d documents: %w: send several batches", MaxBatch, node.ErrTooLarge)
		}
		document, err := h.readDocument(p, len(parts)+1, &total, limit)
		if err != nil {
			return nil, err
		}
		parts = append(parts, batchPart{*t, headerOf(p), document})
		t.Options = maps.Clone(t.Options)
		after, between = "", cmp.Or(between, after)
	}
	switch {
	case len(parts) == 0:
		return nil, call.Invalid("the batch has no documents: send each as a part of its own")
	case after != "" && between != "":
		return nil, call.Invalid("the field %s follows the last file, but %s is between files: put each field before the files that it is for", after, between)
	}
	items := make([]batchItem, len(parts))
	for i, p := range parts {
		if after != "" {
			p.before = *t
		}
		p.before.ignoreWait(t.wait)
		items[i] = newBatchItem(p.before, p.header, p.document, i+1)
	}
	return items, nil
}

// ignoreWait warns of the form fields wait and until. Unlike the query parameters, they do not keep a batch from printing.
func (t *submission) ignoreWait(w jobs.Wait) {
	t.Warnings = slices.Clip(t.Warnings) // the documents share them
	if w.Longest > 0 {
		t.Ignore("wait", errBatchWait)
	}
	if w.Until != nil {
		t.Ignore("until", errBatchWait)
	}
}

// readDocument reads the n-th document of a batch, and adds its size to the total of the batch.
func (h *Handler) readDocument(p *multipart.Part, n int, total *int, maxArriving int64) ([]byte, error) {
	document, err := readPart(p, queue.MaxInline)
	if err != nil {
		return nil, fmt.Errorf("document %d: %w: submit large documents one by one", n, err)
	}
	*total += len(document)
	switch arriving := h.Arriving.Add(int64(len(document))); {
	case *total > MaxBatchBytes:
		return nil, fmt.Errorf("more than %d bytes: %w: send several batches", MaxBatchBytes, node.ErrTooLarge)
	case arriving > maxArriving:
		return nil, call.ErrBusy
	}
	return document, nil
}

// newBatchItem returns the item for the n-th document. It changes its own copy of the ticket.
func newBatchItem(t submission, p partHeader, document []byte, n int) batchItem {
	t.setFromHeader(p)
	if p.key != "" {
		t.useKey(p.key)
	} else if t.key != "" {
		t.useKey(fmt.Sprintf("%s/%d", t.key, n))
	}
	if err := call.CheckKey(t.key); err != nil {
		return batchItem{err: err}
	}
	doc, err := receiveInline(document, &t)
	if err != nil {
		return batchItem{err: err}
	}
	cmd, err := t.command(doc)
	return batchItem{cmd, doc.Inline, err}
}

// batchResults returns the result of each document, and the position of the last job. It sets the errors of the items whose
// commands have failed.
func (h *Handler) batchResults(items []batchItem, answers []node.Answer, errs []error) (results []api.BatchItem, last node.Position) {
	for i, item := range items {
		if item.err != nil {
			results = append(results, failedItem(item.err))
			continue
		}
		items[i].err = call.WithOutcome(errs[0])
		results = append(results, h.batchResult(answers[0], items[i].err))
		if answers[0].Index > last.Index {
			last = answers[0].Position
		}
		answers, errs = answers[1:], errs[1:]
	}
	return results, last
}

func (h *Handler) batchResult(answer node.Answer, err error) api.BatchItem {
	if err != nil {
		return failedItem(err)
	}
	status, err := h.jobs.JobAfter(answer)
	if err != nil {
		return failedItem(jobs.NotShown(answer.Job, err))
	}
	job := view.JobOf(status)
	job.MissingMembers = answer.Missing
	return api.BatchItem{Status: nethttp.StatusCreated, Job: &job}
}

func failedItem(err error) api.BatchItem {
	p := call.ProblemOf(err, true)
	return api.BatchItem{Status: p.Status, Problem: &p}
}
