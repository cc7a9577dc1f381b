package wire

import (
	"fmt"
	"net/netip"
	"sync"
)

// Callers counts what each caller has under way. A caller is an address, or whatever else tells clients apart. The empty
// caller has no limit.
type Callers struct {
	max int

	mu   sync.Mutex
	open map[string]int // guarded by mu; callers that have something under way
}

// NewCallers returns an empty count. Each caller may have max under way.
func NewCallers(max int) *Callers { return &Callers{max: max, open: map[string]int{}} }

// Enter counts one more for a caller, or returns an error that says how many it has.
func (c *Callers) Enter(caller string) error {
	if caller == "" {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open[caller] >= c.max {
		return fmt.Errorf("%s has %d on this member, the most that one caller may have: wait for some to end", caller, c.open[caller])
	}
	c.open[caller]++
	return nil
}

// Return counts one more for a caller who was admitted before, whatever the limit.
func (c *Callers) Return(caller string) {
	if caller == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.open[caller]++
}

// Leave undoes one Enter or Return.
func (c *Callers) Leave(caller string) {
	if caller == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open[caller]--; c.open[caller] == 0 {
		delete(c.open, caller)
	}
}

// AddressOf returns the caller behind a remote address. It is empty for loopback: behind it are proxies and print
// servers with many users. Neighbours in an IPv6 network of /64 are one caller, since one host can have all of its
// addresses.
func AddressOf(remote string) string {
	at, err := netip.ParseAddrPort(remote)
	addr := at.Addr().Unmap()
	switch {
	case err != nil || addr.IsLoopback():
		return ""
	case addr.Is6():
		net, _ := addr.WithZone("").Prefix(64)
		return net.String()
	}
	return addr.String()
}
