// Package tcpservertest provides a member and a listener for the tests of front ends that use package tcpserver.
package tcpservertest

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Node is a member whose proposals and times can be changed.
type Node struct {
	*nodetest.Node
	// OnPropose replaces the outcome of a command if it is not nil. It may call commit to carry out the command
	// nevertheless. It must be set before the Node is used.
	OnPropose func(ctx context.Context, cmd *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error)

	mu   sync.Mutex
	aged map[uint64]time.Duration // guarded by mu
}

// New returns a member with these printers.
func New(printers ...string) *Node {
	return &Node{Node: nodetest.New(printers...), aged: map[uint64]time.Duration{}}
}

// Propose commits a command at once, unless OnPropose decides otherwise.
func (n *Node) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	commit := func() (node.Answer, error) { return n.Node.Propose(ctx, cmd, payload) }
	if n.OnPropose != nil {
		return n.OnPropose(ctx, cmd, commit)
	}
	return commit()
}

// ProposeInOrder proposes only the first command.
func (n *Node) ProposeInOrder(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]node.Answer, []error) {
	a, err := n.Propose(ctx, cmds[0], payloads[0])
	return []node.Answer{a}, []error{err}
}

// Job returns a job with its age changed.
func (n *Node) Job(id uint64) (*node.JobStatus, error) {
	j, err := n.Node.Job(id)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if by := n.aged[id]; by != 0 {
		j.Job = proto.Clone(j.Job).(*queue.Job)
		j.Submitted.Time -= int64(by)
	}
	return j, nil
}

// Age makes a job appear older.
func (n *Node) Age(id uint64, by time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.aged[id] = by
}

// Count returns the number of jobs.
func (n *Node) Count() int {
	jobs, err := n.Jobs(node.JobFilter{Limit: 1 << 20})
	if err != nil {
		panic(err)
	}
	return len(jobs)
}
