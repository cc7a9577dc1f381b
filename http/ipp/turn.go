package ipp

import (
	"context"

	"printq/http/wire"
	"printq/node"
	"printq/queue/queuepb"
)

// A Print-Job that is the first request on its connection is committed after those of the host's earlier connections. Its client may be
// waiting for a response, so the job goes ahead if its turn has not come within the commit timeout.

// lineUp puts the connection into the line for a printer.
func (h *Handler) lineUp(ctx context.Context, printer string) {
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_ = wire.PlaceOf(ctx).Branch(ctx, printer)
}

// commitInTurn is commitDocument for a Print-Job.
func (h *Handler) commitInTurn(ctx context.Context, q *request, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	place := wire.PlaceOf(ctx)
	defer place.Leave()
	waiting, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_ = place.Await(waiting)
	return h.commitUnlessRetried(ctx, q, cmd, payload)
}
