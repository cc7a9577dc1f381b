package node

import (
	"printq/node/consensus"
	"printq/queue"
)

// Conditions returns what polling has found at each device. It is much cheaper than Printers.
func (n *Node) Conditions() ([]queue.DeviceCondition, error) {
	return read(n, func(c *consensus.Core) ([]queue.DeviceCondition, error) { return c.State().Conditions(), nil })
}
