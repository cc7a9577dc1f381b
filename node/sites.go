package node

import (
	"printq/node/consensus"
	"printq/queue"
)

// Sites returns the sites as of what is applied here, and a channel that is closed when they have changed. It does not wait
// for the loop.
func (n *Node) Sites() (*queue.Sites, <-chan struct{}) {
	changed := n.sitesChanged.wait() // first, so that no change is missed
	return n.Access().Sites(), changed
}

// TroubledSites returns the sites that are absent or cloned, as of what is applied here.
func (n *Node) TroubledSites() ([]queue.TroubledSite, error) {
	return readMuch(n, func(c *consensus.Core) ([]queue.TroubledSite, error) { return c.State().TroubledSites(), nil })
}

// WaitingAtSites returns how many jobs wait for each site, as of what is applied here.
func (n *Node) WaitingAtSites() (map[string]int, error) {
	return readMuch(n, func(c *consensus.Core) (map[string]int, error) { return c.State().WaitingAtSites(), nil })
}
