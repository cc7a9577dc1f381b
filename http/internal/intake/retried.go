package intake

import (
	"printq/node"
	"printq/queue"
)

// RetryIndex returns the value for Submit.UnlessAfter: the index of the member's last applied entry. It returns 0 if the cluster's
// version does not support that field.
func RetryIndex(n interface {
	Applied() node.Position
	Access() *queue.Access
},
) uint64 {
	if n.Access().Version() < queue.OwnerVersion {
		return 0
	}
	return n.Applied().Index
}
