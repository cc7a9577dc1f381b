package node

import (
	"fmt"
	"time"
)

// frozenTicks is for how many ticks the loop may stand still, as on a disk that hangs, before readers are sent away.
const frozenTicks = 200

// A contact is what the core's LeftBehind returned at a tick.
type contact struct {
	at  time.Time
	err error
}

// LeftBehind returns an ErrNoQuorum if the cluster may be going on without this member, so that [Node.WaitLines] and
// [Node.WaitJob] would wait in vain. An ordinary election does not count. It does not wait for the loop.
func (n *Node) LeftBehind() error {
	last := n.contact.Load()
	switch {
	case last == nil:
		return nil
	case time.Since(last.at) > frozenTicks*n.cfg.Tick:
		return fmt.Errorf("%w: member %d stands still, perhaps because its disk hangs; ask another member", ErrNoQuorum, n.cfg.ID)
	}
	return last.err
}
