package submit

import (
	"context"
	"errors"
	nethttp "net/http"
	"slices"
	"sync"
	"time"

	"printq/http/intake"
	"printq/http/rest/call"
	"printq/http/wire"
	"printq/node"
	"printq/queue/queuepb"
)

func hasNoKey(cmd *queuepb.Command) bool {
	return cmd.GetSubmit().GetKey() == "" && cmd.GetReprint().GetKey() == ""
}

// commit commits submits or reprints, and lets respond write the response. If that response is lost, the queue holds a retry of each job that has no
// idempotency key.
func (h *Handler) commit(w *call.Response, r *nethttp.Request, cmds []*queuepb.Command, payloads [][]byte, respond func([]node.Answer, []error) error) error {
	conn := wire.From(r.Context())
	if conn == nil || !slices.ContainsFunc(cmds, hasNoKey) {
		ctx, cancel := call.WithTimeout(r.Context(), h.CommitTimeout)
		defer cancel()
		return respond(h.Receipts.ProposeAfter(ctx, nil, cmds, payloads))
	}
	// The commit outlasts a client that never waits, because its job needs a receipt, too.
	ctx, cancel := call.WithTimeout(context.WithoutCancel(r.Context()), h.CommitTimeout)
	defer cancel()
	began := time.Now()
	departure := h.watch(r.Context(), conn, began)
	if departure() == wire.GaveUp { // its retry may be committed already
		return call.WithOutcome(context.Canceled)
	}
	stop := context.AfterFunc(r.Context(), func() {
		if departure() != wire.NeverWaited {
			cancel()
		}
	})
	defer stop()
	answers, errs, jobs := h.proposeFollowed(ctx, cmds, payloads)
	var left wire.Departure
	w.BeforeHeader = func() { // a client may close as soon as it has the response
		if !stop() || time.Since(began) > wire.PromptClose { // otherwise it cannot have given up, which saves two system calls
			left = departure()
		}
	}
	err := respond(answers, errs)
	if err != nil { // the caller writes that response
		left = departure()
	}
	switch {
	case left == wire.GaveUp, len(jobs) == 0:
	case left == wire.NeverWaited, err != nil:
		h.Receipts.Add(jobs...)
	default:
		_ = nethttp.NewResponseController(w).Flush() // the connection's state shows a failure
		conn.Follow(h.Stopping, r.Close, h.Receipts.EndStreak, func() { h.Receipts.Add(jobs...) })
	}
	return err
}

// watch returns a function that tells whether the client of a complete request has left, and ends the streak if the client gave up.
// A prompt reset counts as NeverWaited, because a TLS client that closes without reading causes one.
func (h *Handler) watch(request context.Context, conn *wire.Conn, began time.Time) func() wire.Departure {
	why := sync.OnceValue(func() wire.Departure {
		// TLS ends with data, so the kernel cannot tell how long such a client has waited.
		if time.Since(began) <= wire.PromptClose && conn.Hangup().Departure() != wire.GaveUp {
			return wire.NeverWaited
		}
		h.Receipts.EndStreak()
		return wire.GaveUp
	})
	return func() wire.Departure {
		canceled := request.Err() != nil && !errors.Is(context.Cause(request), wire.ErrPortClosed)
		if canceled || conn.Hangup().Departure() != wire.Connected {
			return why()
		}
		return wire.Connected
	}
}

// proposeFollowed commits submits in the current streak. It also returns the receipts for the new jobs that have no key.
func (h *Handler) proposeFollowed(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) (answers []node.Answer, errs []error, jobs []intake.Receipt) {
	streak := h.Receipts.Streak()
	for _, cmd := range cmds {
		if m := cmd.GetReprint(); m != nil {
			m.UnseenFor, m.Streak = int64(intake.DuplicateWindow), streak
		} else if m := cmd.GetSubmit(); hasNoKey(cmd) {
			m.UnseenFor, m.Streak = int64(intake.DuplicateWindow), streak
		}
	}
	answers, errs = h.Receipts.ProposeAfter(ctx, h.Receipts.Take(intake.ReceiptsDue), cmds, payloads)
	ctx, cancel := call.WithTimeout(ctx, intake.DuplicateWait) // for all jobs together
	defer cancel()
	for i, cmd := range cmds {
		if errs[i] == nil && hasNoKey(cmd) {
			jobs = append(jobs, intake.Receipt{Job: answers[i].Job})
			h.Receipts.AwaitSubmitted(ctx, &answers[i])
		} else if errors.Is(call.WithOutcome(errs[i]), node.ErrUnknown) { // the job may exist all the same
			h.Receipts.EndStreak()
		}
	}
	return answers, errs, jobs
}
