package reach

import (
	"context"
	"net"
	"net/netip"
	"time"

	"printq/internal/connect"
	"printq/internal/wait"
)

// Most printers serve one connection at a time, and keep waiting for that of a host that has lost power. TCP can end such a
// connection (RFC 9293, section 3.5.1; RFC 5961, section 4): if a SYN has its addresses and ports, the printer acknowledges the old
// connection, and the system that now has the address resets it.
//
// So connections to printers start from a few known ports, and from the cluster's shared address if there is one. A successor sends a
// SYN from each port. That needs no record, so it also ends a connection that was open before or between jobs.

// If a printer does not use TCP timestamps, a port is blocked for a minute after its connection, even for a SYN. So members take their
// ports from separate blocks, and a member that has used up its first ports takes spare ones. All lie above those that Linux hands out.
const (
	blocks = 4

	firstPorts, firstPerBlock = 61100, 32
	sparePorts, sparePerBlock = firstPorts + blocks*firstPerBlock, 224
)

// reclaimPorts returns the first and the spare ports of a member.
func reclaimPorts(member uint64) []Ports {
	block := int(member % blocks)
	return []Ports{{firstPorts + block*firstPerBlock, firstPerBlock}, {sparePorts + block*sparePerBlock, sparePerBlock}}
}

// knockPause is the time between two SYNs, so that a small printer has dropped one before it gets the next.
const knockPause = 500 * time.Microsecond

// DialReclaimable connects like Dial, but so that [Policy.Reclaim] can end the connection after this host has failed. The printer may
// then drop what it has received and not read, so it must be one that reports what it prints.
func (p *Policy) DialReclaimable(ctx context.Context, address string) (net.Conn, error) {
	r, ok := p.routeTo(ctx, address)
	if !ok {
		return p.Dial(ctx, address, 0)
	}
	for _, ports := range reclaimPorts(p.o.Member) {
		conn, err := p.dialDirectly(ctx, r.source, ports, address, 0)
		if err == nil {
			p.watchAddress(conn.(*net.TCPConn), r.shared)
		}
		if !connect.IsPortTaken(err) {
			return conn, err
		}
	}
	return p.Dial(ctx, address, 0)
}

// Reclaim ends the connections to HOST:PORT that DialReclaimable has made from the same address, except those that are open on this
// host. It begins with the first ports, and then calls further with whether that address is the shared one. It continues with the spare
// ports for as long as further returns true.
func (p *Policy) Reclaim(ctx context.Context, address string, further func(shared bool) bool) {
	r, ok := p.routeTo(ctx, address)
	all := reclaimPorts(p.o.Member)
	if r.shared {
		all = []Ports{{firstPorts, blocks * firstPerBlock}, {sparePorts, blocks * sparePerBlock}}
	}
	for i, ports := range all {
		for port := ports.First; ok && port < ports.First+ports.Count && (i == 0 || further(r.shared)); port++ {
			knock(netip.AddrPortFrom(r.source, uint16(port)), r.printer, "")
			ok = wait.Sleep(ctx, knockPause) == nil
		}
	}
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
	r.printer = unmapped(conn.RemoteAddr().(*net.UDPAddr).AddrPort())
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

func unmapped(at netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}
