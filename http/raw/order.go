package raw

import (
	"context"
	"errors"
	"io"
	"time"

	"printq/http/wire"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// An orderedNode commits one job, after those of the host's earlier connections.
type orderedNode struct {
	Node
	ctx     context.Context // of the connection
	session *session
	job     *unstoredJob
	timeout time.Duration
}

// A proposal is the command of a job, and later its result.
type proposal struct {
	job     *unstoredJob
	cmd     *queuepb.Command
	payload []byte
	answer  node.Answer
	err     error
}

// Upload leaves a large document in the socket until its turn. Its chunks would expire while it waits, and take the disk space that
// earlier jobs need.
func (n orderedNode) Upload(ctx context.Context, r io.Reader, limit int64) (*node.Document, error) {
	return n.Node.Upload(ctx, &pausingReader{r, queue.MaxInline - 1, func() error {
		began := time.Now()
		err := wire.PlaceOf(ctx).Await(ctx)
		n.session.heldUp = n.session.heldUp || time.Since(began) > longPause
		return err
	}}, limit)
}

// A pausingReader calls wait before it reads beyond the first bytes of r.
type pausingReader struct {
	r    io.Reader
	left int          // bytes before the pause
	wait func() error // nil: no pause, or it is over
}

func (p *pausingReader) Read(b []byte) (int, error) {
	if p.left > 0 {
		n, err := p.r.Read(b[:min(len(b), p.left)])
		p.left -= n
		return n, err
	}
	if p.wait != nil {
		if err := p.wait(); err != nil {
			return 0, err
		}
		p.wait = nil
	}
	return p.r.Read(b)
}

// Propose ignores the caller's deadline, so that a job is not lost only because earlier ones take long.
func (n orderedNode) Propose(_ context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if n.session.paused || n.session.batch.isOpen() {
		if a, err := n.proposeInBatch(cmd, payload); !errors.Is(err, errNoBatch) {
			return a, err
		}
		n.session.batch.close()
	}
	p := &proposal{job: n.job, cmd: cmd, payload: payload}
	if err := wire.Together(n.ctx, wire.PlaceOf(n.ctx), p, n.session.r.Buffered() == 0, n.commit); err != nil {
		return node.Answer{}, err
	}
	return p.answer, p.err
}

func (n orderedNode) proposeInBatch(cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	if err := wire.PlaceOf(n.ctx).Await(n.ctx); err != nil {
		return node.Answer{}, err
	}
	if n.job.hasWaited() { // only a job of its own can have the wait deducted from its ttl
		return node.Answer{}, errNoBatch
	}
	return n.session.batch.add(cmd, payload, n.session.paused, n.Node)
}

// commit sets the results of the first proposals, and returns how many those are.
func (n orderedNode) commit(all []*proposal) int {
	var cmds []*queuepb.Command
	var payloads [][]byte
	for _, p := range all {
		if p.err = p.job.prepare(p.cmd.GetSubmit()); p.err != nil {
			break
		}
		cmds, payloads = append(cmds, p.cmd), append(payloads, p.payload)
	}
	if len(cmds) == 0 {
		return 1
	}
	ctx, cancel := context.WithTimeout(n.ctx, n.timeout)
	defer cancel()
	answers, errs := n.ProposeInOrder(ctx, cmds, payloads)
	for i := range answers {
		all[i].answer, all[i].err = answers[i], errs[i]
	}
	return len(answers)
}
