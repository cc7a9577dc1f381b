package ipp

import (
	"context"
	"time"

	"github.com/OpenPrinting/goipp"
	"google.golang.org/protobuf/proto"

	httpwire "printq/http/wire"
	"printq/node"
	"printq/queue/queuepb"
)

// A client that times out may retry its Print-Job at another member, and the retry may be committed before the original.
// The code in this file prevents both from printing.

// keeps reports whether a job is committed although its client has left.
func keeps(d httpwire.Departure) bool {
	return d == httpwire.NeverWaited || d == httpwire.Unclear
}

// commitUnlessRetried commits a Print-Job. Its client may leave while the command is on its way, so the first attempt makes no job
// if an identical job overtakes it. By the second attempt, it is known whether the client has left.
func (h *Handler) commitUnlessRetried(ctx context.Context, q *request, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	q.sender.gaps.AwaitQueuedClose(q.sender.request.Context())
	for _, index := range []uint64{h.node.Applied().Index, 0} {
		d := q.sender.departure()
		if ctx.Err() != nil || d != httpwire.Connected && !keeps(d) {
			break
		}
		attempt := proto.CloneOf(cmd)
		if m := attempt.GetSubmit(); m.Streak != 0 {
			m.Streak = h.seen.Streak() // a retry may be next in line, and must not share the streak of its original
			switch d {
			case httpwire.Connected:
				m.UnlessAfter = index
			case httpwire.Unclear:
				m.RetriedWithin = int64(time.Since(q.sender.sent) + h.options.CommitTimeout)
			}
		}
		a, err := h.commitDocument(ctx, attempt, payload)
		if q.sender.departure() != httpwire.Connected {
			h.missResponse(q)
		}
		if err != nil || !a.Repeated {
			return a, err
		}
	}
	return node.Answer{}, fail(goipp.StatusErrorServiceUnavailable, "the connection or the port closed before the job was stored: send it again")
}
