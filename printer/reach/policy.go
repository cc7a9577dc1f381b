// Package reach decides which files and addresses the devices of a member may use, and keeps their passwords.
//
// A user who may set up a printer chooses the URI of its device, and the member then opens it with its own rights. So
// device packages open files and connections only through a [Policy]:
//
//   - A path must be at or below one that the administrator of the member has named. That one may be a symbolic link, but
//     links below it cannot lead out of it.
//   - An address is checked after its name was resolved, immediately before connecting. Without [Options].Nets, this
//     host and link-local addresses are out of reach. The members' own ports always are.
//   - A password is not part of a URI. It is looked up by the device's scheme, user, host and port.
//
// A file or address that is not allowed is refused before it is touched, so the error does not reveal whether the file exists
// or the port is open. The error is [ErrForbidden], and names the flag of printq serve that would allow the device.
package reach

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"sync"

	"printq/internal/expiry"
)

// ErrForbidden means that the flags of this member do not let it use a device. The wrapping error says which flag would.
var ErrForbidden = errors.New("out of reach of this member")

// Options say what a member's devices may use. The zero value allows no file, and all of the network but this host and
// link-local addresses.
type Options struct {
	// Paths are absolute paths. A device may use the files at and below them.
	Paths []string
	// Trays is a folder in which trays are allowed, but no other files. Empty: none.
	Trays string
	// Private is the member's data directory, where no device may be even if Paths or Trays include it. Empty: none.
	Private string

	// Nets are the only addresses that devices may have. Each is a prefix such as 10.1.0.0/16 or an address,
	// with or without :PORT. This host and link-local addresses need an entry of their own: 0.0.0.0/0 does not include them.
	Nets []string
	// Ports are this member's own ports.
	Ports []uint16
	// Members returns the addresses, HOST:PORT, at which the members of the cluster listen. Nil: none.
	Members func() []string
	// Member is this member's ID, or 0 for an agent.
	Member uint64
	// Shared returns the cluster's shared address with the size of its subnet, or zero if this host does not hold it. Nil: there is none.
	Shared func(context.Context) netip.Prefix

	// Secrets are the passwords of devices, as ReadSecrets returns them.
	Secrets map[string]string
	// Certificates notes when the certificates of servers expire. It may be nil.
	Certificates *expiry.Servers

	// Agent says that the options are those of a site's agent, so that errors name its command.
	Agent bool
}

// A Policy decides what devices may use. Its methods may be called at any time.
type Policy struct {
	o         Options
	nets      []network
	unlimited bool
	own       ownAddresses
	turns     turns
	stats     sync.Map // of paths, each with its pendingStat

	site    string  // of a policy that At has made; else empty
	forward Forward // with site
}

// New returns the policy that the options describe.
func New(o Options) (*Policy, error) {
	p := &Policy{o: o}
	for _, text := range o.Nets {
		n, err := parseNetwork(text)
		if err != nil {
			return nil, err
		}
		p.nets = append(p.nets, n)
	}
	return p, nil
}

// Unlimited returns a policy that allows everything and knows no passwords. It is for programs whose own user names the
// device.
func Unlimited() *Policy { return &Policy{unlimited: true} }

// A network is an entry of Options.Nets.
type network struct {
	prefix netip.Prefix
	port   uint16 // 0: all
}

func parseNetwork(text string) (network, error) {
	if at, err := netip.ParseAddrPort(text); err == nil && at.Port() != 0 {
		return network{single(at.Addr().Unmap()), at.Port()}, nil
	}
	if ip, err := netip.ParseAddr(text); err == nil {
		return network{prefix: single(ip.Unmap())}, nil
	}
	address, bits, _ := strings.Cut(text, "/")
	bits, number, hasPort := strings.Cut(bits, ":")
	port, errPort := strconv.ParseUint(number, 10, 16)
	prefix, err := netip.ParsePrefix(address + "/" + bits)
	if err != nil || hasPort && (errPort != nil || port == 0) {
		return network{}, fmt.Errorf("--device-net must be a prefix or ADDRESS:PORT, such as 10.1.0.0/16 or 127.0.0.1:9100, got %q", text)
	}
	return network{prefix.Masked(), uint16(port)}, nil
}

func single(ip netip.Addr) netip.Prefix { return netip.PrefixFrom(ip.WithZone(""), ip.BitLen()) }

// Certificates returns Options.Certificates, or nil if p is nil.
func (p *Policy) Certificates() *expiry.Servers {
	if p == nil {
		return nil
	}
	return p.o.Certificates
}
