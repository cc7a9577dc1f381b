package ipp

import (
	"context"
	"errors"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

func (h *Handler) printJob(ctx context.Context, q *request, t target) (*response, error) {
	job, c, err := h.newSubmission(ctx, q, t)
	if err != nil {
		return nil, err
	}
	q.sender.trackWait(h.options.Tracker, job.printer)
	h.lineUp(ctx, job.printer)
	doc, err := h.receive(ctx, q, c, h.uploadFor(0), &job.Request)
	if err != nil {
		return nil, err
	}
	decided, err := c.printer.Decide(&job.Request, doc)
	if err != nil {
		return nil, err
	}
	unmet := c.unmet(decided)
	if job.fidelity && unmet != nil {
		return nil, unsupported(unmet...)
	}
	m := decided.Submit()
	m.Name = job.name
	m.User = job.user
	m.Priority = job.priority
	m.Hold = job.hold.held
	m.HoldUntil = job.hold.until
	if q.followsDelivery() && h.options.DuplicateWindow > 0 {
		m.UnseenFor, m.Streak = int64(h.options.DuplicateWindow), h.seen.Streak()
	}
	a, err := h.commitInTurn(ctx, q, &queuepb.Command{Body: &queuepb.Command_Submit{Submit: m}}, doc.Inline)
	if err != nil {
		h.missResponse(q) // the job may exist all the same
		return nil, err
	}
	if m.Streak != 0 {
		q.receipt.Job = a.Job
	}
	h.seen.AwaitSubmitted(ctx, &a)
	return h.newJobResponse(ctx, q, t, a.Job, append(job.unsupported, unmet...)), nil
}

func (h *Handler) validateJob(ctx context.Context, q *request, t target) (*response, error) {
	job, c, err := h.newSubmission(ctx, q, t)
	if err != nil {
		return nil, err
	}
	if _, err := q.format(c); err != nil {
		return nil, err
	}
	if _, err := q.compression(); err != nil {
		return nil, err
	}
	return successful(job.unsupported), nil
}

// createJob makes a job whose document follows in Send-Document. If its outcome is unknown it is safe to repeat, because a
// job without a document prints nothing and is aborted after a while.
func (h *Handler) createJob(ctx context.Context, q *request, t target) (*response, error) {
	job, _, err := h.newSubmission(ctx, q, t)
	if err != nil {
		return nil, err
	}
	ranges := job.Options[ticket.PageRanges]
	delete(job.Options, ticket.PageRanges)
	if job.fidelity && ranges != "" {
		// Only the document will show whether pages can be cut out of it, and then it is too late to refuse the job.
		return nil, unsupported(ticket.Attribute(ticket.PageRanges, ranges))
	}
	m := &queuepb.CreateJob{
		Printer: job.printer, Name: job.name, User: job.user, Copies: job.Copies, Priority: job.priority, Hold: job.hold.held, HoldUntil: job.hold.until,
		PageRanges: ranges, Options: job.Options.List(), Warnings: ticket.Record(job.Warnings),
	}
	a, err := h.propose(ctx, &queuepb.Command{Body: &queuepb.Command_CreateJob{CreateJob: m}}, nil)
	if errors.Is(err, node.ErrUnknown) {
		return nil, fail(goipp.StatusErrorTemporary, "the job was not created in time, and nothing was printed: send it again")
	}
	if err != nil {
		return nil, err
	}
	return h.newJobResponse(ctx, q, t, a.Job, job.unsupported), nil
}

// newSubmission finds the printer and reads the job's attributes, before the document is read: a client that misspells a printer
// need not send a gigabyte first. A printer that is known here needs no barrier, because the command fails if it is gone.
func (h *Handler) newSubmission(ctx context.Context, q *request, t target) (*submission, *capabilities, error) {
	p, err := h.node.Printer(t.printer)
	if err != nil {
		p, err = h.targetPrinter(ctx, t)
	}
	if err != nil {
		return nil, nil, err
	}
	c := capabilitiesOf(p)
	job, err := q.submission(p.Name, c)
	return job, c, err
}

// newJobResponse answers with a job that was just made, and makes the subscriptions that came with it. The status tells of
// unsupported attributes as RFC 8011 demands, except at the URIs of CUPS: cupsd always answers successful-ok, and libraries
// that were written for it, such as go-ipp, report anything else as an error.
func (h *Handler) newJobResponse(ctx context.Context, q *request, t target, id uint64, unsupported goipp.Attributes) *response {
	a := h.jobResponse(q, id, unsupported)
	if t.asCUPS {
		a.status = goipp.StatusOk
	}
	h.subscribeToNewJob(ctx, q, a, id)
	return a
}

// jobResponse answers with a job that is committed. It is successful even if the job cannot be read: after any other status
// the client would print it again.
func (h *Handler) jobResponse(q *request, id uint64, unsupported goipp.Attributes) *response {
	j, err := h.node.Job(id)
	if err != nil {
		j = &node.JobStatus{Job: &queue.Job{Id: id, State: uint32(queue.Pending)}}
	}
	r := requested{"job-id": true, "job-uri": true, "job-uuid": true, "job-state": true, "job-state-reasons": true, "job-state-message": true}
	return successful(unsupported, h.jobGroup(q, r, j))
}
