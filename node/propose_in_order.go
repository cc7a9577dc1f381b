package node

import (
	"context"
	"fmt"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue/queuepb"
)

// ProposeInOrder is ProposeAll for commands that must take effect in the given order. It may propose only the first few, but at
// least one, and returns the results of those. The caller proposes the rest afterwards.
func (n *Node) ProposeInOrder(ctx context.Context, cmds []*queuepb.Command, payloads [][]byte) ([]Answer, []error) {
	if len(cmds) <= 1 || !wait.Closed(n.started) { // only one, because the node may start between two commands
		return n.ProposeAll(ctx, cmds[:min(1, len(cmds))], payloads)
	}
	all := make([]*proposal, len(cmds))
	for i := range all {
		all[i] = &proposal{n: n, done: make(chan outcome, 1)}
	}
	var proposed []*proposal // set by the loop
	taken := make(chan struct{})
	n.post(func(c *consensus.Core) error {
		for i, r := range c.ProposeInOrder(cmds, payloads, func(i int, a Answer, err error) { all[i].done <- outcome{a, err} }) {
			all[i].request, proposed = r, all[:i+1]
		}
		close(taken)
		return nil
	})
	select {
	case <-taken:
	case <-n.ended:
	}
	if !wait.Closed(taken) {
		return []Answer{{}}, []error{fmt.Errorf("%w: ask another member", ErrStopping)}
	}
	return n.awaitAll(ctx, proposed, make([]error, len(proposed)))
}
