package host

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"printq/cmd/printq/internal/cli"
)

const sharedAddressKey = "shared-address"

// sharedDropIn lets the service add an address and send ARP. systemd adds these lists to those of printq.service.
const sharedDropIn = `# Written by printq setup --shared-address.
[Service]
AmbientCapabilities=CAP_NET_ADMIN CAP_NET_RAW
CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW
RestrictAddressFamilies=AF_PACKET
`

// checkSubnet refuses a shared address that this host could not take.
func checkSubnet(shared netip.Addr) error {
	all, err := net.InterfaceAddrs()
	if err != nil || !shared.IsValid() {
		return nil // the member raises an alarm if it cannot list them either
	}
	for _, a := range all {
		if own, _ := netip.ParsePrefix(a.String()); own.Contains(shared) && own.Addr() != shared {
			return nil
		}
	}
	return cli.Usage("the shared address %v is this host's own address, or in none of its subnets: choose a free address in the members' subnet", shared)
}

// writeDropIn gives the service the capabilities for a shared address, or takes them away if it has none.
func (s *setup) writeDropIn() error {
	path := s.Installed.DropIn
	if !s.member.SharedAddress.IsValid() {
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(sharedDropIn), 0o644)
}
