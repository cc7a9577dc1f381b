// Package dnssd advertises the printers on the local network with DNS-SD (RFC 6763) over multicast DNS (RFC 6762), so
// that they appear in print dialogs (Bonjour, AirPrint, IPP Everywhere, Mopria).
//
// Each printer is an instance of _ipps._tcp with the subtypes _print and _universal, and of _ipp._tcp if any clients may do
// without TLS. Its name, UUID and TXT record are the same on every member.
//
// # Only the leader advertises
//
// The SRV record of an instance is unique to one responder. If two members answered with different hosts, this would be
// a conflict (RFC 6762 §9), and caches would alternate between them. So only the leader advertises. This means:
//
//  1. A new leader checks that no other device has the name (§8.1) and announces its own host with the cache-flush bit
//     (§10.2), which replaces the old leader's records within two seconds of the election. Until then clients reach the
//     old leader, which also accepts jobs if it is alive.
//  2. The records of a dead leader disappear when the next one announces itself, or else after two minutes, when its
//     SRV and address records expire.
//  3. A member that shuts down sends a goodbye (§10.1). One that only loses leadership does not, because the records
//     now belong to the new leader. A leader that hears a late goodbye for its records announces them again.
//  4. If another device has a printer's name, the printer is not advertised. This is logged, and tried again every
//     minute. The printer is not renamed, because its name must be the same everywhere. Our own printers are recognised
//     by their UUID.
//  5. Added and removed printers are visible within a second.
//
// The host name is HOSTNAME-printq-PORT.local. It is separate from the name that the system's responder (Avahi,
// mDNSResponder) has for the same addresses, so stopping printq withdraws nothing of the system's.
//
// Messages use IPv4, on the interfaces that had the server's address when it started; IPv6 addresses are announced,
// too. Answers are not delayed at random. A record is multicast at most once a second.
package dnssd

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"strings"

	"printq/node"
)

// A Node is the member whose printers are advertised.
type Node interface {
	Applied() node.Position
	// ChangedPrinters returns the printers that an entry after index may have changed, and whether those are all printers.
	ChangedPrinters(index uint64) (list []node.PrinterStatus, all bool, err error)
	Cluster() node.ClusterStatus
}

// A Printer describes how a printer is advertised.
type Printer struct {
	// Name has at most 63 bytes.
	Name string
	// Text is the TXT record: strings of at most 255 bytes. The one that begins with UUID= identifies the printer.
	Text []string
}

// Options of an Advertiser. All fields are required except Plain and Logger.
type Options struct {
	Node Node
	// Describe returns the advertisement of a printer for clients that reach this server at host, which includes the
	// port. The result may be kept until the printer changes.
	Describe func(p *node.PrinterStatus, host string, secure bool) Printer
	// Addr is the address of the HTTP server. An unspecified IP address stands for all interfaces except loopback.
	Addr netip.AddrPort
	// Plain says that clients may reach the server without TLS, too. Otherwise that counts only for printers with plain networks.
	Plain bool
	// Host is the host name without .local. See [HostLabel].
	Host string
	// Logger is slog.Default() if nil.
	Logger *slog.Logger
}

func (o *Options) fill() error {
	if o.Node == nil || o.Describe == nil || !o.Addr.IsValid() || o.Addr.Port() == 0 {
		return errors.New("dnssd: a node, a description and an address with a port are required")
	}
	if o.Host == "" || len(o.Host) > maxLabel || strings.ContainsAny(o.Host, ".\\") {
		return fmt.Errorf("dnssd: host %q must be a single DNS label", o.Host)
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	return nil
}

// maxLabel is the maximum length of a DNS label.
const maxLabel = 63

// HostLabel returns the name to advertise for this host and port, without .local.
func HostLabel(port uint16) string {
	name, err := os.Hostname()
	if err != nil {
		name = "host"
	}
	name, _, _ = strings.Cut(name, ".")
	name = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' {
			return r
		}
		return '-'
	}, name)
	rest := fmt.Sprintf("-printq-%d", port)
	return name[:min(len(name), maxLabel-len(rest))] + rest
}
