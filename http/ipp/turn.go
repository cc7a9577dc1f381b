package ipp

import (
	"context"

	"github.com/OpenPrinting/goipp"

	"printq/internal/wait/turn"
	"printq/node"
	"printq/queue/queuepb"
)

// A Print-Job that is the first request on its connection is committed after those of the host's earlier connections. Its client may be
// waiting for a response, so the job goes ahead if its turn has not come within the commit timeout.

// lineUp puts the connection into the line for a printer.
func (h *Handler) lineUp(ctx context.Context, printer string) {
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_ = turn.From(ctx).Branch(ctx, printer)
}

// commitInTurn is commitDocument for a Print-Job.
func (h *Handler) commitInTurn(ctx context.Context, q *request, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	place := turn.From(ctx)
	defer place.Leave()
	waiting, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_ = place.Await(waiting)
	if ctx.Err() != nil { // the client may have sent the job to another member
		return node.Answer{}, fail(goipp.StatusErrorServiceUnavailable, "the connection or the port closed before the job was stored: send it again")
	}
	// A retry may be next in line, and must not share the streak of its original.
	if m := cmd.GetSubmit(); m.Streak != 0 {
		m.Streak = h.seen.streak.Load()
	}
	a, err := h.commitDocument(ctx, cmd, payload)
	if q.sender.departure() != connected {
		h.missResponse(q)
	}
	return a, err
}
