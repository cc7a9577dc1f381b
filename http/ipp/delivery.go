package ipp

import (
	"context"
	"errors"
	"math/rand/v2"
	nethttp "net/http"

	httpwire "printq/http/internal/wire"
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
	if ctx.Err() != nil && !errors.Is(context.Cause(ctx), httpwire.ErrPortClosed) || q.sender.state().Closed {
		h.missResponse(q)
		_ = write()
	} else if seen, _ := httpwire.Deliver(ctx, q.sender.state, write, h.seen.endStreak); seen {
		h.seen.add(q.receipt)
	} else {
		h.missResponse(q)
	}
}

// missResponse notes that a client has not learned of its job. If it never waited for that, its next equal job here is not a retry.
func (h *Handler) missResponse(q *request) {
	if q.sender.departure() != httpwire.NeverWaited {
		h.seen.endStreak()
	}
}

// endStreak says that a response may be lost, so that any job from now on may be the retry of an earlier one.
func (s *seen) endStreak() { s.streak.Store(rand.Uint64() | 1) }
