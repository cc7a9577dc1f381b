package reach

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// ownAddresses are the addresses of this host. Its interfaces are asked once a second at most, because a member may check
// thousands of devices at a time.
type ownAddresses struct {
	mu    sync.Mutex // guards all below
	asked time.Time
	addrs []net.Addr
}

// include reports whether an address leads to this host: it is loopback, or belongs to one of the interfaces.
func (o *ownAddresses) include(ip netip.Addr) (bool, error) {
	if ip.IsLoopback() || ip.IsUnspecified() {
		return true, nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if now := time.Now(); o.asked.IsZero() || now.Sub(o.asked) > time.Second {
		addrs, err := net.InterfaceAddrs()
		if err != nil {
			return false, fmt.Errorf("list the addresses of this host: %w", err)
		}
		o.asked, o.addrs = now, addrs
	}
	return slices.ContainsFunc(o.addrs, func(a net.Addr) bool {
		own, ok := a.(*net.IPNet)
		return ok && own.IP.Equal(ip.AsSlice())
	}), nil
}

// lack reports whether an address is known not to lead to this host.
func (o *ownAddresses) lack(ip netip.Addr) bool {
	here, err := o.include(ip)
	return err == nil && !here
}
