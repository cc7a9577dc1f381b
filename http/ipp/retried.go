package ipp

import (
	"context"
	"time"

	"github.com/OpenPrinting/goipp"
	"google.golang.org/protobuf/proto"

	"printq/http/wire"
	"printq/node"
	"printq/queue/queuepb"
)

// A client that times out may retry its Print-Job at another member, and the retry may be committed before the original.
// The code in this file prevents both from printing.

// keeps reports whether a job is committed although its client has left.
func keeps(d wire.Departure) bool {
	return d == wire.NeverWaited || d == wire.Unclear
}

// commitUnlessRetried commits a Print-Job. Its client may leave while the command is on its way, so the first attempt makes no job
// if an identical job overtakes it. By the second attempt, it is known whether the client has left.
func (h *Handler) commitUnlessRetried(ctx context.Context, q *request, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	q.sender.gaps.AwaitQueuedClose(q.sender.request.Context())
	a, err := h.attempt(ctx, q, cmd, payload, h.node.Applied().Index)
	if err == nil && a.Repeated {
		a, err = h.attempt(ctx, q, cmd, payload, 0)
	}
	if err == nil && a.Repeated {
		return node.Answer{}, errLeft()
	}
	return a, err
}

// attempt commits a Print-Job once. While its client is connected, it makes no job if an identical one was committed after the
// index unlessAfter. 0 sets no such condition.
func (h *Handler) attempt(ctx context.Context, q *request, cmd *queuepb.Command, payload []byte, unlessAfter uint64) (node.Answer, error) {
	d := q.sender.departure()
	if ctx.Err() != nil || d != wire.Connected && !keeps(d) {
		return node.Answer{}, errLeft()
	}
	cmd = proto.CloneOf(cmd)
	if m := cmd.GetSubmit(); m.Streak != 0 {
		m.Streak = h.seen.Streak() // a retry may be next in line, and must not share the streak of its original
		switch d {
		case wire.Connected:
			m.UnlessAfter = unlessAfter
		case wire.Unclear:
			m.RetriedWithin = int64(time.Since(q.sender.sent) + h.options.CommitTimeout)
		}
	}
	a, err := h.commitDocument(ctx, cmd, payload)
	if q.sender.departure() != wire.Connected {
		h.missResponse(q)
	}
	return a, err
}

func errLeft() error {
	return fail(goipp.StatusErrorServiceUnavailable, "the connection or the port closed before the job was stored: send it again")
}
