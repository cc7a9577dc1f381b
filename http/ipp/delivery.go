package ipp

import (
	"context"
	"errors"
	nethttp "net/http"

	"printq/http/intake"
	"printq/http/wire"
	"printq/node"
)

// followsDelivery reports whether the log can learn if the response has arrived.
func (q *request) followsDelivery() bool { return q.sender.state != nil }

// deliver writes a response, and has the request's receipt recorded if the client sees it.
func (h *Handler) deliver(ctx context.Context, w nethttp.ResponseWriter, q *request, a *response) {
	write := func() error {
		h.write(w, q, a)
		return nethttp.NewResponseController(w).Flush()
	}
	// Only net/http notices a close outside Linux. A proxy would acknowledge the response for a client that has left.
	if ctx.Err() != nil && !errors.Is(context.Cause(ctx), wire.ErrPortClosed) || q.sender.state().Closed {
		h.missResponse(q)
		_ = write()
	} else if seen, _ := wire.Deliver(ctx, q.sender.state, write, h.seen.EndStreak); seen {
		h.seen.Add(q.receipt)
	} else {
		h.missResponse(q)
	}
}

// missResponse notes that a client has not learned of its job. If it never waited for that, its next equal job here is not a retry.
func (h *Handler) missResponse(q *request) {
	if q.sender.departure() != wire.NeverWaited {
		h.seen.EndStreak()
	}
}

// reportWhenSeen records the job once its client has seen the response to this request.
func (h *Handler) reportWhenSeen(q *request, job uint64) {
	if q.followsDelivery() && h.options.DuplicateWindow > 0 {
		q.receipt = intake.Receipt{Job: job}
	}
}

// reportResend records that a job's client is told to send its document again, so that the job raises no alarm when it times out.
func (h *Handler) reportResend(j *node.JobStatus) {
	if !j.ToldToResend {
		h.seen.Add(intake.Receipt{Job: j.Id, Resend: true})
	}
}

// Run records in the log which responses to documents their clients have read, until ctx ends. Without it, equal documents are
// held as possible duplicates although the client meant to print them again.
func (h *Handler) Run(ctx context.Context) error { return h.seen.Run(ctx) }
