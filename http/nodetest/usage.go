package nodetest

import (
	"context"

	"printq/node/audit/usage"
)

// Usage calls visit for the lines of type usage in a range, and returns the gaps of the log.
func (n *Node) Usage(_ context.Context, g usage.Range, visit func(*usage.Record) bool) (usage.Coverage, error) {
	n.mu.Lock()
	lines := n.lines
	version := n.state.Version()
	oldest := n.oldest
	n.mu.Unlock()
	return usage.Walk(lines, version, oldest, g, visit)
}
