package ipp

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/internal/texts"
	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// sendDocument adds a document to a job. Without a document, last-document closes the job (RFC 8011 §4.3.1). Clients repeat a
// Send-Document whose response was lost, perhaps to another member: the same document again is successful and adds nothing.
func (h *Handler) sendDocument(ctx context.Context, q *request, t target) (_ *response, err error) {
	last, given, err := valueOf[goipp.Boolean](q.operation, "last-document", goipp.TagBoolean)
	if err != nil {
		return nil, err
	}
	if !given {
		return nil, badRequest("last-document is missing")
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	if err := h.options.Access.CheckJob(ctx, access.Continue, j.Job); err != nil {
		return nil, err
	}
	if _, err := q.body.Peek(1); err == io.EOF && bool(last) {
		a, err := h.closeJob(ctx, q, target{job: j.Id})
		if err == nil && j.Bytes == 0 && t.asCUPS { // IPP allows a job without documents, but cupsd does not, and lp relies on that
			return nil, node.ErrEmpty
		}
		return a, err
	}
	if err := canTakeDocument(j); err != nil {
		return nil, err
	}
	c, err := h.capabilitiesAt(queue.NextPrinter(j.Job))
	if err != nil {
		return nil, err
	}
	if j.Bytes != 0 && !j.More {
		return h.resendDocument(ctx, q, j, c)
	}
	defer func() { h.endIfRefused(ctx, j.Job, err) }()
	asked := c.requestOf(j.Job)
	doc, err := h.receive(ctx, q, c, h.uploadFor(j.Id), asked)
	if err != nil {
		return nil, err
	}
	decided, err := c.printer.Decide(asked, doc)
	if err != nil {
		return nil, err
	}
	m := decided.Attach(j.Job)
	m.UnseenFor = int64(max(h.options.DuplicateWindow, 0))
	m.Last = bool(last)
	m.Number = q.documentNumber(j.Id)
	m.Gather = !m.Last
	follows := !m.Last && q.followsDelivery()
	if follows && m.Number == 0 && h.wantedAgain(ctx, j, m.Sha256) {
		m.Number = uint32(len(j.Parts) + 2)
	}
	attached, err := h.commitDocument(ctx, &queuepb.Command{Body: &queuepb.Command_AttachDocument{AttachDocument: m}}, doc.Inline)
	if errors.Is(err, node.ErrUnknown) {
		h.reportResend(j)
		// After an internal error CUPS stops its queue. After this one it asks for the job, and repeats it if the document is missing.
		return nil, fail(goipp.StatusErrorTemporary, "the document was not committed in time, but may still be: send it again for job %d", j.Id)
	}
	if err != nil {
		return nil, err
	}
	if last {
		h.seen.AwaitRelease(ctx, j.Id)
		h.reportWhenSeen(q, j.Id)
	}
	if follows && attached.Status != nil {
		q.receipt = intake.Receipt{Job: h.latestEqual(attached.Status, m.Sha256), Document: true}
	}
	h.countDocuments(q, j.Id, bool(last))
	a := h.jobResponse(q, j.Id, c.unmet(decided))
	a.status = goipp.StatusOk // libcups reports any other status of a Send-Document as a failure, but the document prints
	return a, nil
}

// endIfRefused ends a job that has not begun to print when one of its documents cannot be printed. A job that kept waiting for its
// first document would look like one whose document was lost, and CUPS would send it again without end: see backendMustResend.
// A job with earlier documents is canceled, as lp does. A CUPS queue does not, so the job would print without that document.
func (h *Handler) endIfRefused(ctx context.Context, j *queue.Job, err error) {
	if err == nil || !intake.Unprintable(err) && errorResponse(err).status != goipp.StatusErrorDocumentFormatNotSupported {
		return
	}
	cause := &queuepb.Cause{Why: texts.Clip(printable("the document was refused: "+err.Error()), queue.MaxText)}
	end := &queuepb.Command{Body: &queuepb.Command_CloseJob{CloseJob: &queuepb.CloseJob{Job: j.Id, Cause: cause, Refused: true}}}
	if j.Bytes != 0 {
		if now, err := h.node.Job(j.Id); err != nil || queue.JobState(now.State) != queue.Held || len(now.Attempts) > 0 {
			return
		}
		end = intake.Cancel(j.Id, cause)
	}
	_, _ = h.propose(ctx, end, nil) // if this fails, the job times out, and CUPS sends a first document once more
}

// requestOf returns what a created job asks for each of its documents.
func (c *capabilities) requestOf(j *queue.Job) *intake.Request {
	asked := cmp.Or(j.Asked, &queuepb.CreateJob{Copies: j.Copies, Options: j.Options, Warnings: j.Warnings})
	r := &intake.Request{Copies: asked.Copies, Options: ticket.Of(asked.Options), Usual: c.usual(), Warnings: queue.WarningsOf(asked.Warnings)}
	if j.PageRanges != "" {
		r.Try(ticket.PageRanges, j.PageRanges)
	}
	return r
}

// canTakeDocument checks, before the document is read, that the job waits for one or has one that this may repeat.
func canTakeDocument(j *node.JobStatus) error {
	switch state := queue.JobState(j.State); {
	case j.Open != 0 || j.Created && j.Bytes != 0:
		return nil
	case state == queue.Aborted, state == queue.Canceled:
		return fail(goipp.StatusErrorNotPossible, "job %d is %s (%s) and takes no document: print it again as a new job", j.Id, state, j.Reason)
	}
	return fail(goipp.StatusErrorNotPossible, "job %d takes no further document: print it as a new job", j.Id)
}

// resendDocument answers a Send-Document for a closed job: it succeeds if the job has that document already.
func (h *Handler) resendDocument(ctx context.Context, q *request, j *node.JobStatus, c *capabilities) (*response, error) {
	asked := c.requestOf(j.Job)
	asked.Excuse = func(error) error { return nil } // whatever the printer reads by now
	doc, err := h.receive(ctx, q, c, compare, asked)
	if err != nil {
		return nil, err
	}
	all, err := h.documents(j)
	if err != nil {
		return nil, err
	}
	for _, d := range all {
		if d != nil && uint64(doc.Bytes) == d.Bytes && bytes.Equal(doc.SHA256[:], d.Sha256) {
			h.reportWhenSeen(q, j.Id)
			return h.jobResponse(q, j.Id, nil), nil
		}
	}
	return nil, fail(goipp.StatusErrorNotPossible, "job %d is closed and takes no further document: print it as a new job", j.Id)
}

// wantedAgain reports whether the job has such a document already, and its client got the response: then this is no retry.
func (h *Handler) wantedAgain(ctx context.Context, j *node.JobStatus, sha256 []byte) bool {
	id := h.latestEqual(j, sha256)
	return id != 0 && intake.AwaitJob(ctx, h.node.Job, id, intake.DuplicateWait, (*node.JobStatus).GetAcknowledged)
}

// latestEqual returns the job that prints the last of the documents of j with that hash; 0: none.
func (h *Handler) latestEqual(j *node.JobStatus, sha256 []byte) uint64 {
	for _, id := range slices.Backward(j.Parts) {
		if part, err := h.node.Job(id); err == nil && bytes.Equal(part.Sha256, sha256) {
			return id
		}
	}
	if bytes.Equal(j.Sha256, sha256) {
		return j.Id
	}
	return 0
}

// commitDocument commits a document, after the responses that are known to be seen by now. If the client got its response and prints
// the same document again at once, the queue must not take the new job for a duplicate.
func (h *Handler) commitDocument(ctx context.Context, command *queuepb.Command, payload []byte) (node.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	answers, errs := h.seen.ProposeAfter(ctx, h.seen.Take(0), []*queuepb.Command{command}, [][]byte{payload})
	return answers[0], commitError(errs[0])
}

// closeJob says that no further document follows. A job without any is aborted. Closing it again is successful.
func (h *Handler) closeJob(ctx context.Context, q *request, t target) (*response, error) {
	a, err := h.proposeForJob(ctx, q, t, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_CloseJob{CloseJob: &queuepb.CloseJob{Job: id, Cause: c}}}
	})
	if err != nil {
		return nil, err
	}
	h.reportWhenSeen(q, a.Job)
	return h.jobResponse(q, a.Job, nil), nil
}

// A documentCount is how many documents a job had after the last Send-Document of a connection.
type documentCount struct {
	job       uint64
	documents uint32
}

// documentCountKey is the key of a connection's documentCount.
type documentCountKey struct{}

// countDocuments remembers the number of documents for the connection's next Send-Document.
func (h *Handler) countDocuments(q *request, job uint64, last bool) {
	if q.connection == nil {
		return
	}
	if j, err := h.node.Job(job); err == nil && !last {
		q.connection.Store(documentCountKey{}, documentCount{job, uint32(1 + len(j.Parts))})
	} else {
		q.connection.Delete(documentCountKey{})
	}
}

// documentNumber returns the number of the document that the request carries if the one before came over the same connection:
// a client that goes on has read the previous response, so this is a further document even if it is equal. It returns 0 if
// this may be a repetition.
func (q *request) documentNumber(job uint64) uint32 {
	if q.connection == nil {
		return 0
	}
	v, _ := q.connection.Load(documentCountKey{})
	if n, ok := v.(documentCount); ok && n.job == job {
		return n.documents + 1
	}
	return 0
}

// maxSkipped is how much of a refused document is read.
const maxSkipped = 256 << 20

// skipDocument reads the rest of a refused Send-Document. If a response arrives while lp is still sending, libcups reads only its
// HTTP status, and lp reports the last IPP status that it has seen: successful-ok. It does understand an early demand to sign in.
// A request that was refused before its caller was known, as by a busy server, is not worth the work.
func (q *request) skipDocument() {
	if q.op == goipp.OpSendDocument && q.caller != nil && !q.signIn {
		_, _ = q.body.Discard(maxSkipped) // the refusal is the answer, however the body ends
	}
}
