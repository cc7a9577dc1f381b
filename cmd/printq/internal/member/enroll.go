package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"printq/node"
)

// Enroll makes an empty data directory that of a member, without running it: it joins the cluster of Config.Join, or else
// founds a cluster of one. It returns the member's id. It opens the ports, and then calls owner with the function that
// writes the directory.
func Enroll(ctx context.Context, c Config, owner func(write func() error) error) (id uint64, err error) {
	m := &Member{Config: c, logger: slog.New(slog.DiscardHandler)}
	defer func() { err = errors.Join(err, m.ports.close()) }()
	if err := m.listen(); err != nil {
		return 0, err
	}
	err = owner(func() (err error) {
		if m.Join != nil {
			return m.join(ctx)
		}
		_, peerAddr := m.announced()
		m.ID, err = node.Found(m.Dir, peerAddr)
		return err
	})
	return m.ID, err
}

// Publish fills in the addresses that are empty, so that other hosts reach this member at a host name or an IP address. If
// that is empty, Publish takes it from the addresses that are set, from the route to Config.Join, or from this host's
// interfaces. Clients may use any address of the host, such as the shared one.
func (c *Config) Publish(host string) (err error) {
	host = cmp.Or(host, hostIn(c.AdvertisePeer), hostIn(c.Peer))
	if host == "" && c.Join != nil {
		host, _, err = home(c.Join.Servers)
	} else if host == "" {
		host, err = onlyAddress(interfaceAddresses())
	}
	if err != nil {
		return err
	}
	c.HTTP = cmp.Or(c.HTTP, ":"+strconv.Itoa(clientPort))
	if c.Peer == "" {
		c.Peer, _ = listenFor(net.JoinHostPort(host, strconv.Itoa(peerPort)))
	}
	c.AdvertiseHTTP, c.AdvertisePeer = cmp.Or(c.AdvertiseHTTP, advertised(c.HTTP, host)), cmp.Or(c.AdvertisePeer, advertised(c.Peer, host))
	return nil
}

// hostIn returns the host of an address, or "" if it stands for all.
func hostIn(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsUnspecified() {
		return ""
	}
	return host
}

// advertised returns the address to advertise for a listener on all addresses, and "" for any other.
func advertised(listen, host string) string {
	if _, port, err := net.SplitHostPort(listen); err == nil && hostIn(listen) == "" {
		return net.JoinHostPort(host, port)
	}
	return ""
}

// interfaceAddresses returns the addresses of the interfaces that have a link. What cannot be read is left out.
func interfaceAddresses() (list []netip.Addr) {
	interfaces, _ := net.Interfaces()
	for _, i := range interfaces {
		addrs, _ := i.Addrs()
		for _, a := range addrs {
			if p, err := netip.ParsePrefix(a.String()); err == nil && i.Flags&net.FlagRunning != 0 {
				list = append(list, p.Addr())
			}
		}
	}
	return list
}

// onlyAddress returns the one address that other hosts can reach, in IPv4 if possible. It does not choose among several: the
// network of the default route need not be the cluster's.
func onlyAddress(all []netip.Addr) (string, error) {
	all = slices.DeleteFunc(all, func(a netip.Addr) bool { return !a.IsGlobalUnicast() })
	ipv4 := slices.ContainsFunc(all, netip.Addr.Is4)
	var found []string
	for _, a := range all {
		if a.Is4() == ipv4 {
			found = append(found, a.String())
		}
	}
	switch len(found) {
	case 0:
		return "", errors.New("this host has no address that other hosts can reach: connect it, or name one with --address")
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("this host has several addresses (%s): name the one that the other members reach with --address", strings.Join(found, ", "))
}
