package sharedaddr

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/mdlayher/arp"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// probeTime is how long another host may take to answer an ARP probe.
const probeTime = 50 * time.Millisecond

var broadcast = net.HardwareAddr{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}

// A link is the network interface in whose subnet the shared address lies.
type link struct {
	subnet netip.Prefix // the shared address, with the size of that subnet
	device netlink.Link
	arp    *arp.Client
}

// openLink finds the interface for an address, and removes the address if an earlier process has left it there.
func openLink(addr netip.Addr) (*link, error) {
	all, err := netlink.AddrList(nil, netlink.FAMILY_V4)
	if err != nil {
		return nil, fmt.Errorf("list this host's addresses: %w", err)
	}
	i := slices.IndexFunc(all, func(a netlink.Addr) bool { return a.Contains(addr.AsSlice()) && !a.IP.Equal(addr.AsSlice()) })
	if i < 0 {
		return nil, errors.New("it is this host's own address, or in none of its subnets: choose a free address in the members' subnet")
	}
	bits, _ := all[i].Mask.Size()
	if subnet := netip.PrefixFrom(addr, bits).Masked(); addr == subnet.Addr() || !subnet.Contains(addr.Next()) {
		return nil, errors.New("it is the first or the last address of its subnet, which no host can have: choose another one")
	}
	l := &link{subnet: netip.PrefixFrom(addr, bits), device: &netlink.Device{LinkAttrs: netlink.LinkAttrs{Index: all[i].LinkIndex}}}
	device, err := net.InterfaceByIndex(all[i].LinkIndex)
	if err == nil {
		err = l.remove()
	}
	if err == nil {
		l.arp, err = arp.Dial(device)
	}
	if errors.Is(err, os.ErrPermission) || errors.Is(err, unix.EAFNOSUPPORT) {
		return nil, fmt.Errorf("%w: it needs the capabilities CAP_NET_ADMIN and CAP_NET_RAW, which the service gets from sudo printq setup --shared-address %v", err, addr)
	}
	return l, err
}

// address returns the shared address as a subnet of its own, so that the host's other connections do not start from it.
func (l *link) address() *netlink.Addr {
	seconds := int(lifetime / time.Second)
	return &netlink.Addr{IPNet: netlink.NewIPNet(l.subnet.Addr().AsSlice()), ValidLft: seconds, PreferedLft: seconds}
}

// isForeign reports whether another program on this host has added the address, which then has no lifetime.
func (l *link) isForeign() (bool, error) {
	all, err := netlink.AddrList(nil, netlink.FAMILY_V4)
	return slices.ContainsFunc(all, func(a netlink.Addr) bool {
		return a.IP.Equal(l.subnet.Addr().AsSlice()) && a.Flags&unix.IFA_F_PERMANENT != 0
	}), err
}

// renew adds the address, or restarts its lifetime. With announce, it tells the network by gratuitous ARP (RFC 5227, section 2.3).
func (l *link) renew(announce bool) error {
	if foreign, err := l.isForeign(); err != nil || foreign {
		return errors.Join(err, errors.New("another program has added it to this host: stop keepalived"))
	}
	if err := netlink.AddrReplace(l.device, l.address()); err != nil || !announce {
		return err
	}
	return l.ask(l.subnet.Addr())
}

// remove takes the address away, unless it is another program's.
func (l *link) remove() error {
	foreign, err := l.isForeign()
	if err == nil && !foreign {
		err = netlink.AddrDel(l.device, l.address())
	}
	if errors.Is(err, unix.EADDRNOTAVAIL) {
		return nil
	}
	return err
}

// probe reports whether another host has the address (RFC 5227, section 2.1.1).
func (l *link) probe() (other bool, err error) {
	err = errors.Join(l.ask(netip.IPv4Unspecified()), l.arp.SetReadDeadline(time.Now().Add(probeTime)))
	for err == nil {
		var p *arp.Packet
		if p, _, err = l.arp.Read(); err == nil {
			other = other || p.SenderIP == l.subnet.Addr() && !slices.Equal(p.SenderHardwareAddr, l.arp.HardwareAddr())
		} else if !errors.As(err, new(*net.OpError)) { // a malformed packet
			err = nil
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return other, nil
	}
	return false, err
}

// ask broadcasts an ARP request for the address.
func (l *link) ask(from netip.Addr) error {
	p, err := arp.NewPacket(arp.OperationRequest, l.arp.HardwareAddr(), from, make(net.HardwareAddr, len(broadcast)), l.subnet.Addr())
	if err != nil {
		return err
	}
	return l.arp.WriteTo(p, broadcast)
}

// close gives up the address. After an error, the address ends with its lifetime.
func (l *link) close() {
	_ = l.remove()
	_ = l.arp.Close()
}

// KeepAnswering lets the connections of a listener send after this host has lost the address. Otherwise a client that has sent its
// request would wait for a deposed leader's response until its own timeout.
func KeepAnswering(l net.Listener) {
	if raw, err := l.(*net.TCPListener).SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_TRANSPARENT, 1) // the Holder reports a missing capability
		})
	}
}
