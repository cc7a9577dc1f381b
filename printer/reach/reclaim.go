package reach

import (
	"context"
	"net"
	"net/netip"
	"time"

	"printq/internal/connect/sockerr"
	"printq/internal/wait"
)

// Most printers serve one connection at a time, and keep waiting for that of a host that has lost power. TCP can end such a
// connection (RFC 9293, section 3.5.1; RFC 5961, section 4): if a SYN has its addresses and ports, the printer acknowledges the old
// connection, and the system that now has the address resets it.
//
// So connections to printers start from a few known ports, and from the cluster's shared address if there is one. A successor sends a
// SYN from each port. That needs no record, so it also ends a connection that was open before or between jobs.

// reclaimPorts lie above the ports that Linux hands out. A port can be blocked for a minute after its connection, if the printer does
// not use TCP timestamps.
var reclaimPorts = Ports{First: 61100, Count: 64}

// knockPause is the time between two SYNs, so that a small printer has dropped one before it gets the next.
const knockPause = time.Millisecond

// DialReclaimable connects like Dial, but so that [Policy.Reclaim] can end the connection after this host has failed. The printer may
// then drop what it has received and not read, so it must be one that reports what it prints.
func (p *Policy) DialReclaimable(ctx context.Context, address string) (net.Conn, error) {
	r, ok := p.routeTo(ctx, address)
	if !ok {
		return p.Dial(ctx, address, 0)
	}
	conn, err := p.dialDirectly(ctx, r.source, reclaimPorts, address, 0)
	if sockerr.PortTaken(err) {
		return p.Dial(ctx, address, 0)
	} else if err == nil {
		p.watchAddress(conn.(*net.TCPConn), r.shared)
	}
	return conn, err
}

// Reclaim ends the connections to HOST:PORT that DialReclaimable has made from the same address, except those that are open on this
// host. It reports whether that is the shared address, so that no other member has a connection left.
func (p *Policy) Reclaim(ctx context.Context, address string) (shared bool) {
	r, ok := p.routeTo(ctx, address)
	for i := 0; ok && i < reclaimPorts.Count; i++ {
		knock(netip.AddrPortFrom(r.source, uint16(reclaimPorts.First+i)), r.printer)
		ok = wait.Sleep(ctx, knockPause) == nil
	}
	return ok && r.shared
}

// A route says from which address this host connects to a printer.
type route struct {
	printer netip.AddrPort
	source  netip.Addr
	shared  bool
}

// routeTo returns the route to HOST:PORT, if the policy allows that address and its connections can be reclaimed. Connecting a UDP
// socket looks up the route, and sends nothing.
func (p *Policy) routeTo(ctx context.Context, address string) (r route, ok bool) {
	host, _, _ := net.SplitHostPort(address)
	if ip, _ := netip.ParseAddr(host); !halfOpen || p.forward != nil || ip.IsLoopback() {
		return r, false
	}
	conn, err := p.Dialer(0).DialContext(ctx, "udp", address)
	if err != nil {
		return r, false
	}
	defer conn.Close()
	printer := conn.RemoteAddr().(*net.UDPAddr).AddrPort()
	r.printer = netip.AddrPortFrom(printer.Addr().Unmap(), printer.Port())
	r.source = conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	if !r.source.Is4() || r.source == r.printer.Addr() || r.source.IsLoopback() {
		return r, false
	}
	if p.o.Shared != nil {
		if shared := p.o.Shared(ctx); shared.Contains(r.source) {
			r.source, r.shared = shared.Addr(), true
		}
	}
	return r, true
}
