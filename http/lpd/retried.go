package lpd

import (
	"context"
	"math/rand/v2"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/http/intake"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A retry with a new job number has a different idempotency key. The later of the two jobs is then held as a possible duplicate, as with
// IPP's Print-Job. The job of a client that gave up is still committed, because CUPS reports success after a timeout.

// endStreak says that an acknowledgement may be lost, so that any job from now on may be the retry of an earlier one.
func (s *Server) endStreak() { s.streak.Store(rand.Uint64() | 1) }

// A retryGuard proposes the submits of one file.
type retryGuard struct {
	Node
	session *session
	began   time.Time // when the client began to send the job
	after   uint64    // for UnlessAfter; 0: it has been tried
}

// guardRetries returns the node at which to submit a file.
func (n *session) guardRetries(r *round) Node {
	return &retryGuard{n.options.Node, n, r.firstTry, r.index}
}

// Propose commits a submit. The client may leave while the command is on its way, so the first attempt makes no job if an identical job
// overtakes it. By the second attempt, it is known whether the client has left.
func (g *retryGuard) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	n, attempt := g.session, proto.CloneOf(cmd)
	m := attempt.GetSubmit()
	m.Streak, m.UnseenFor = n.streak.Load(), int64(min(n.options.RepeatWindow, queue.MaxUnseenFor))
	if n.departure().MayRetry() {
		m.RetriedWithin = int64(time.Since(g.began) + n.options.CommitTimeout)
	} else {
		m.UnlessAfter, g.after = g.after, 0
	}
	a, err := g.Node.Propose(ctx, attempt, payload)
	switch {
	case err != nil:
	case a.Repeated && m.UnlessAfter != 0:
		return g.Propose(ctx, cmd, payload)
	case a.Repeated && m.RetriedWithin != 0:
		if j, err := g.Job(a.Job); err == nil && j.Key != m.Key { // there were too many jobs to compare
			return a, errMaybeRetried
		}
	case !a.Repeated && m.RetriedWithin == 0: // a receipt may be about to release the job, and the next one must not overtake it
		intake.AwaitJob(ctx, g.Job, a.Job, receiptWait, func(j *node.JobStatus) bool { return j.DuplicateOf == 0 })
	}
	return a, err
}
