package member

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"

	"printq/http"
	"printq/http/wire"
	"printq/internal/connect"
)

// plainName matches the host names that a client can send. Names in other scripts are sent in their xn-- form.
var plainName = regexp.MustCompile(`^[\w.~-]+$`)

// CheckHosts returns an error for the first value of --host that is neither a name nor an address. It is not part of Check,
// because earlier releases started with such values.
func (c *Config) CheckHosts() error {
	for _, host := range c.Hosts {
		name := connect.HostOf(host)
		_, notAddress := netip.ParseAddr(name)
		named := host == "" || host == "*" || notAddress == nil || plainName.MatchString(name)
		if !named || strings.Contains(host, "://") || strings.Contains(host, " ") {
			return fmt.Errorf("--host %q is not a host name: write NAME or NAME:PORT in ASCII, such as print.example, without a scheme, spaces or wildcards", host)
		}
	}
	return nil
}

// hostNames returns the names by which clients may address this member, beside the addresses that it listens on.
func (m *Member) hostNames() []string {
	names := slices.Clone(m.Hosts)
	if m.Advertise {
		names = append(names, m.advertisedName())
	}
	if name, err := os.Hostname(); err == nil {
		names = append(names, name)
	}
	for _, addr := range []string{m.AdvertiseHTTP, m.HTTP, m.IPP, m.IPPS} {
		if host, _, err := net.SplitHostPort(addr); err == nil {
			names = append(names, host)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		ip, err := netip.ParseAddr(name)
		return name == "" || err == nil && ip.IsUnspecified()
	})
}

// clientNames returns all names and addresses by which clients reach this member, sorted. They may change while it runs.
func (m *Member) clientNames() []string {
	names := append(m.hostNames(), "localhost", "127.0.0.1", "::1")
	for _, addr := range []net.Addr{m.ports.http.Addr(), m.ports.ipp, m.ports.ipps} {
		if addr != nil {
			names = append(names, reachedAt(addr.(*net.TCPAddr).AddrPort().Addr())...)
		}
	}
	for i, name := range names { // --host accepts a port
		if host, _, err := net.SplitHostPort(name); err == nil {
			names[i] = host
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		ip, err := netip.ParseAddr(name)
		return err == nil && ip.Zone() != "" || err != nil && !isHostName(name)
	})
	slices.Sort(names)
	return slices.Compact(names)
}

// sharedNames returns the names and addresses of --host, at which clients may reach any member. It leaves out this member's
// own address: clients may reach that under another one, through NAT, and do not say so.
func (m *Member) sharedNames() (names []string) {
	own := []string{wire.CanonicalName(m.HTTP), wire.CanonicalName(m.AdvertiseHTTP)}
	for _, host := range m.Hosts {
		if name := wire.CanonicalName(host); name != "" && isHostName(name) && !slices.Contains(own, name) && !http.IsLoopback(name) {
			names = append(names, name)
		}
	}
	return names
}

// reachedAt returns the addresses at which clients reach a listener. An unspecified address stands for all of the host.
func reachedAt(addr netip.Addr) (addrs []string) {
	if !addr.IsUnspecified() {
		return []string{addr.Unmap().String()}
	}
	all, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	for _, a := range all {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			addrs = append(addrs, prefix.Addr().String())
		}
	}
	return addrs
}

// isHostName keeps out of certificates what cannot be in one, such as the "*" that --host accepts.
func isHostName(name string) bool {
	return !slices.ContainsFunc([]byte(name), func(c byte) bool { return c <= ' ' || c > '~' || c == '*' })
}
