package member

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"printq/http"
	"printq/node"
)

// rememberAddresses stores where this member listens, once the data directory belongs to this process.
func (m *Member) rememberAddresses(ctx context.Context) {
	select {
	case <-m.node.Started():
	case <-ctx.Done():
		return
	}
	err := m.node.Remember(node.Addresses{
		HTTP: bound(m.HTTP, m.ports.http), Peer: bound(m.Peer, m.ports.peer), AdvertiseHTTP: m.AdvertiseHTTP, AdvertisePeer: m.AdvertisePeer,
	})
	if err != nil {
		m.logger.Warn("cannot store this member's addresses: the next start needs --http and --peer", "error", err)
	}
}

// bound returns an address with the port that its listener has got. A host name stays, since certificates have it.
func bound(addr string, l net.Listener) string {
	host, _, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(host, strconv.Itoa(int(tcpPort(l))))
}

// recallAddresses fills in where a member listened before. An advertised address comes back only with the address that it
// stood for, so giving --http or --peer is the way to drop it.
func (c *Config) recallAddresses(known node.Identity) error {
	if c.HTTP != "" && c.Peer != "" {
		return nil
	}
	last, err := node.Remembered(c.Dir)
	switch {
	case err != nil:
		return err
	case last.Peer != "":
	case known.Peer != "":
		last = node.Addresses{HTTP: known.HTTP, Peer: known.Peer}
	default:
		last = c.inferAddresses(node.Announced(c.Dir))
	}
	if c.Insecure && known.Peer == "" { // a founder has to be told by --http to let other hosts do anything
		last.HTTP, last.AdvertiseHTTP = "", ""
	}
	if c.HTTP == "" {
		c.HTTP, c.AdvertiseHTTP = last.HTTP, cmp.Or(c.AdvertiseHTTP, last.AdvertiseHTTP)
	}
	if c.Peer == "" {
		c.Peer, c.AdvertisePeer = last.Peer, cmp.Or(c.AdvertisePeer, last.AdvertisePeer)
	}
	return nil
}

// inferAddresses returns where a founder listened under a release that stored only what it announced. See [node.Announced].
func (c *Config) inferAddresses(httpAddr, peerAddr, founded string) (a node.Addresses) {
	if peerAddr == "" || http.IsLoopback(peerAddr) && founded != "" && !http.IsLoopback(founded) {
		// Such a release may have fallen back to loopback already, and announced that.
		httpAddr, peerAddr = "", founded
	}
	if host, _, err := net.SplitHostPort(peerAddr); err == nil && httpAddr == "" && c.Peer == "" {
		httpAddr = net.JoinHostPort(host, strconv.Itoa(clientPort))
	}
	// With --advertise-http or --advertise-peer, the announced address says nothing about the listener.
	if c.AdvertiseHTTP == "" {
		a.HTTP, a.AdvertiseHTTP = listenFor(httpAddr)
	}
	if c.AdvertisePeer == "" {
		a.Peer, a.AdvertisePeer = listenFor(peerAddr)
	}
	return a
}

// listenFor returns where to listen and what to advertise in order to be reached at an address. A name may resolve to
// something else here than elsewhere, and behind NAT the address is not one of this host.
func listenFor(addr string) (listen, advertise string) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", ""
	}
	if ip, err := netip.ParseAddr(host); host == "" || http.IsLoopback(addr) || err == nil && (ip.IsUnspecified() || isLocal(ip)) {
		return addr, ""
	}
	return ":" + port, addr
}

func isLocal(ip netip.Addr) bool {
	return slices.Contains(reachedAt(netip.IPv6Unspecified()), ip.WithZone("").Unmap().String())
}
