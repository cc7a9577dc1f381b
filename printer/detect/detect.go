// Package detect finds out what printer is at an address, and proposes a device URI for it.
//
// It never sends a byte that an unknown printer might print. It asks by IPP, SNMP and Star's discovery protocol, which do not print, and then opens empty
// connections to the raw and LPD ports. Only a printer whose IEEE 1284 device ID lists PJL is asked in PJL, and only a Zebra whose ID lists
// ZPL, or an unknown printer that gets ZPL documents, is asked in ZPL. Only a printer that sends Star's status unasked gets a query of Star's.
// A Zebra without a name that has stopped answering gets a status query in ESC/POS.
// An Epson TM or an unknown printer gets an empty ePOS-Print request on its web ports. A recent Epson TM is asked for its count of cuts,
// but on the raw port only if Secure Printing is known to be off. The TLS port gets nothing without TLS.
// A device that the cluster drives is contacted only by its own driver, between jobs (see [Service.Inquire]).
//
// The URIs that it proposes keep to the same rule: each names the printer's language, and none leads to a PJL query at a printer that is not
// known to speak PJL.
//
// An address is examined by whoever will have to reach it: the leader, or the agent of its site.
package detect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"printq/printer/reach"
	"printq/printer/uri"
	"printq/queue"
)

// Ports are those that printers listen on.
type Ports struct{ IPP, Raw, TLS, LPD, SNMP, Star, HTTP, HTTPS uint16 }

// Standard are the ports of real printers.
var Standard = Ports{IPP: 631, Raw: 9100, TLS: 9143, LPD: 515, SNMP: 161, Star: 22222, HTTP: 80, HTTPS: 443}

// A host that is off takes twice connectTimeout. Those that apply to one host stay below the time that a question to the leader may take.
const (
	lookupTimeout   = 4 * time.Second
	connectTimeout  = 2500 * time.Millisecond
	describeTimeout = 8 * time.Second // of IPP and SNMP
	queryTimeout    = 4 * time.Second // of all questions on a raw port
	webTimeout      = 3 * time.Second // of ePOS-Print
)

// A Detector examines addresses. Its methods may be called from any goroutine.
type Detector struct {
	// Policy applies to every port and address. Policy and Ports are required.
	Policy *reach.Policy
	Ports  Ports
	// AtSite says that the detector is that of a site's agent, where a raw port is behind a print head.
	AtSite bool

	resolve func(ctx context.Context, network, host string) ([]netip.Addr, error) // nil: the system's resolver
	names   names
}

// A refusal says why an address is not examined. It is a queue.ErrInvalid.
type refusal string

func (r refusal) Error() string { return string(r) }
func (r refusal) Unwrap() error { return queue.ErrInvalid }

// Detect examines HOST or HOST:PORT. The error is a queue.ErrInvalid if the address is mistyped or out of reach. A host that is off, or
// has no printer, is no error. devices has the URIs of the cluster's devices in this network, each with the name of its printer.
func (d *Detector) Detect(ctx context.Context, address string, devices map[string]string) (Result, error) {
	return d.examine(ctx, address, devices, func(s *survey) (Result, error) {
		s.describe(ctx)
		s.run(ctx)
		if s.forbidden != nil && !s.contacted {
			return Result{}, refusal(s.forbidden.Error())
		}
		return s.conclude(), nil
	})
}

// examine calls ask if the address may be contacted.
func (d *Detector) examine(ctx context.Context, address string, devices map[string]string, ask func(*survey) (Result, error)) (Result, error) {
	host, port, err := uri.ParseAddress(address)
	if err != nil {
		return Result{}, refusal(err.Error())
	}
	s := &survey{policy: d.Policy, atSite: d.AtSite, address: strings.TrimSpace(address), host: host, ports: d.Ports.only(port), named: port != 0}
	ips, err := d.lookup(ctx, host)
	if err != nil {
		s.note("name lookup", err.Error())
		return s.result(false, fmt.Sprintf("The name %s was not found: check its spelling, or give the IP address.", host)), nil
	}
	if err := s.checkAddresses(ips); err != nil {
		return Result{}, refusal(err.Error())
	}
	if printer := d.owner(ctx, devices, host, ips, port); printer != "" {
		result := s.result(true, "A printer of this cluster has this device already, so it was not contacted.")
		result.InUse, result.UsedBy = true, printer
		return result, nil
	}
	return ask(s)
}

// only returns the ports to try for an address with a port; 0 means that one is not tried. A port that is not known to speak HTTP may
// print whatever it gets. SNMP describes only the printer at the standard ports: a print server may have others at 9101 and 9102.
// The web ports tell whether an Epson prints what its standard ports get. So does the TLS port, which may also replace the raw port.
func (p Ports) only(port uint16) Ports {
	switch port {
	case 0:
		return p
	case p.Raw:
		return Ports{Raw: port, TLS: p.TLS, SNMP: p.SNMP, Star: p.Star, HTTP: p.HTTP, HTTPS: p.HTTPS}
	case p.TLS:
		return Ports{TLS: port, SNMP: p.SNMP}
	case p.LPD:
		return Ports{LPD: port, SNMP: p.SNMP, Star: p.Star, HTTP: p.HTTP, HTTPS: p.HTTPS}
	case p.IPP, 80, 443:
		return Ports{IPP: port}
	}
	return Ports{Raw: port}
}

// checkAddresses returns an error unless the addresses are those of one host, and the policy allows a port there.
func (s *survey) checkAddresses(ips []netip.Addr) error {
	var forbidden error
	allowed, v4 := false, 0
	for _, ip := range ips {
		if ip.IsMulticast() || ip.IsUnspecified() || ip == netip.AddrFrom4([4]byte{255, 255, 255, 255}) {
			return fmt.Errorf("%v is not the address of one host: give that of the printer", ip)
		}
		if ip.Is4() {
			v4++
		}
		for _, port := range []uint16{s.ports.Raw, s.ports.IPP, s.ports.LPD, s.ports.TLS} {
			if port != 0 {
				err := s.policy.CheckHost(netip.AddrPortFrom(ip, port).String())
				allowed, forbidden = allowed || err == nil, cmp.Or(forbidden, err)
			}
		}
	}
	switch {
	case !allowed && forbidden != nil:
		return forbidden
	case v4 > 1: // one host's ID would vouch for another's raw port
		return fmt.Errorf("the name %s has %d IPv4 addresses, which may be several printers: give one address", s.host, v4)
	}
	return nil
}

func (d *Detector) lookup(ctx context.Context, host string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip.Unmap()}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	resolve := d.resolve
	if resolve == nil {
		resolve = net.DefaultResolver.LookupNetIP
	}
	ips, err := resolve(ctx, "ip", host)
	if failed, ok := errors.AsType[*net.DNSError](err); ok {
		return nil, errors.New(failed.Err) // without the address of the name server
	}
	for i, ip := range ips {
		ips[i] = ip.Unmap()
	}
	slices.SortFunc(ips, netip.Addr.Compare)
	return slices.Compact(ips), err
}
