package node

import (
	"context"

	"printq/internal/wait"
	"printq/node/consensus"
)

// Health is what a service manager needs to know about a member.
type Health struct {
	// Starting says that the member is still opening its data, which may take long but depends on nobody else.
	Starting bool
	// Leader is the member that leads; 0: none is known.
	Leader uint64
	// DriverStalled says that the driver's loop has made no progress for 20 seconds. It is also valid when Health returns an error.
	DriverStalled bool
}

// Health returns when the loop has answered, or at once if there is no loop yet. A member without a quorum answers, too.
func (n *Node) Health(ctx context.Context) (Health, error) {
	if wait.Closed(n.started) {
		err := n.ask(ctx, func(*consensus.Core) {})
		return Health{Leader: n.leader.Load(), DriverStalled: n.driverStalled.Load()}, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	awaitsFounders := n.probe != nil && n.probe.Cluster == "" && n.waiting != ""
	return Health{Starting: !awaitsFounders}, nil
}
