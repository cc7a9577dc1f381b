package intake

import (
	"printq/node"
	"printq/queue"
)

// RetryIndex returns the last entry that a member has applied, for Submit.UnlessAfter. It returns 0 if the cluster cannot look for a
// retry that was committed before its original.
func RetryIndex(member any) uint64 {
	n, ok := member.(interface {
		Applied() node.Position
		Access() *queue.Access
	})
	if !ok || n.Access().Version() < queue.OwnerVersion {
		return 0
	}
	return n.Applied().Index
}
