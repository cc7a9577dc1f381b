package reach

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"syscall"
	"time"

	"printq/internal/connect"
)

// Ports is a range of local TCP ports.
type Ports struct{ First, Count int }

// maxPortTries is how many ports of a range are tried for one connection.
const maxPortTries = 32

// DialFrom connects like Dial, from a free port of a range unless that is empty. A port may serve several servers at once, and need not wait
// out its last connection: a small range would otherwise allow only a few connections a minute.
func (p *Policy) DialFrom(ctx context.Context, from Ports, address string, timeout time.Duration) (conn net.Conn, err error) {
	if p.forward != nil {
		return p.forward(ctx, from, address, timeout)
	}
	if conn, err = p.dialDirectly(ctx, netip.Addr{}, from, address, timeout); err == nil {
		p.watchAddress(conn.(*net.TCPConn), false)
	}
	return conn, err
}

// dialDirectly connects from this host. If source is zero, the system chooses the address.
func (p *Policy) dialDirectly(ctx context.Context, source netip.Addr, from Ports, address string, timeout time.Duration) (conn net.Conn, err error) {
	if from.Count == 0 {
		return p.Dialer(timeout).DialContext(ctx, "tcp", address)
	}
	d := p.dialerWith(timeout, reuseAddress)
	start := rand.N(from.Count)
	for i := range min(from.Count, maxPortTries) {
		d.LocalAddr = &net.TCPAddr{IP: source.AsSlice(), Port: from.First + (start+i)%from.Count}
		conn, err = d.DialContext(ctx, "tcp", address)
		if !connect.IsPortTaken(err) {
			return conn, err
		}
	}
	return nil, fmt.Errorf("no free port from %d to %d: %w", from.First, from.First+from.Count-1, err)
}

// dialerWith returns a Dialer that also sets an option on each socket that the policy allows.
func (p *Policy) dialerWith(timeout time.Duration, set func(fd uintptr)) *net.Dialer {
	d := p.Dialer(timeout)
	check := d.ControlContext
	d.ControlContext = func(ctx context.Context, network, address string, c syscall.RawConn) error {
		if err := check(ctx, network, address, c); err != nil {
			return err
		}
		return c.Control(set)
	}
	return d
}
