package ipp

import (
	"context"
	"time"

	"printq/internal/wait/turn"
	"printq/node"
	"printq/queue/queuepb"
)

// A Print-Job that is the first request on its connection is committed after those of the host's earlier connections. Its client is
// waiting for a response, so the job goes ahead if its turn has not come within the commit timeout.

// lineUp puts the connection into the line for a printer.
func (h *Handler) lineUp(ctx context.Context, printer string) {
	ctx, cancel := context.WithTimeout(ctx, h.options.CommitTimeout)
	defer cancel()
	_ = turn.From(ctx).Branch(ctx, printer)
}

// lateCommitTimeout is the time for committing a job whose client has disconnected while the job waited for its turn.
const lateCommitTimeout = time.Second

// commitInTurn is commitDocument for a Print-Job.
func (h *Handler) commitInTurn(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	place, connected := turn.From(ctx), ctx.Err() == nil
	defer place.Leave()
	waiting, cancel := context.WithTimeout(context.WithoutCancel(ctx), h.options.CommitTimeout)
	defer cancel()
	_ = place.Await(waiting)
	if connected && ctx.Err() != nil { // the wait must not lose the job
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), lateCommitTimeout)
		defer cancel()
	}
	return h.commitDocument(ctx, cmd, payload)
}
