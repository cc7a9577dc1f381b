package detect

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/printer/uri"
)

// owner returns the printer that has a device at a host, or "". With a port, a device at another port counts only if both usually lead to one
// printer.
func (d *Detector) owner(ctx context.Context, devices map[string]string, host string, ips []netip.Addr, port uint16) string {
	printers := map[string]string{} // by host
	for _, u := range slices.Sorted(maps.Keys(devices)) {
		if other, _ := uri.HostOf(u); other != "" && (port == 0 || d.samePrinter(port, portOf(u))) {
			printers[canonical(other)] = devices[u]
		}
	}
	if printer := printers[canonical(host)]; printer != "" {
		return printer
	}
	hosts := slices.Sorted(maps.Keys(printers))
	known := d.names.lookUp(ctx, hosts, d.lookup)
	for _, other := range hosts {
		for _, ip := range known[other] {
			if slices.Contains(ips, ip) {
				return printers[other]
			}
		}
	}
	return ""
}

func canonical(host string) string { return strings.ToLower(strings.TrimSuffix(host, ".")) }

func portOf(device string) uint16 {
	_, port := uri.HostOf(device)
	n, _ := strconv.ParseUint(cmp.Or(port, uri.DefaultPort(uri.Scheme(device))), 10, 16)
	return uint16(n)
}

func (d *Detector) samePrinter(a, b uint16) bool {
	usual := []uint16{d.Ports.IPP, d.Ports.Raw, d.Ports.TLS, d.Ports.LPD, 80, 443, 6101, 9300} // the last two are Zebra's
	return a == b || slices.Contains(usual, a) && slices.Contains(usual, b)
}

const (
	namesFor   = time.Minute
	maxLookups = 32 // at a time
)

// names remembers the addresses of the devices' hosts, so that an import does not look up each of them for each new printer.
type names struct {
	mu    sync.Mutex // guards all below
	since time.Time
	ips   map[string][]netip.Addr // empty for a name that was not found in time
}

// lookUp returns the addresses of hosts. It takes at most lookupTimeout, once it is its turn.
func (n *names) lookUp(ctx context.Context, hosts []string, lookup func(context.Context, string) ([]netip.Addr, error)) map[string][]netip.Addr {
	n.mu.Lock()
	defer n.mu.Unlock()
	if time.Since(n.since) > namesFor {
		n.since, n.ips = time.Now(), map[string][]netip.Addr{}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout) // other callers get the result, too
	defer cancel()
	missing := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { _, known := n.ips[host]; return known })
	found := make([][]netip.Addr, len(missing))
	var looking errgroup.Group
	looking.SetLimit(maxLookups)
	for i, host := range missing {
		looking.Go(func() (err error) {
			found[i], err = lookup(ctx, host)
			return err
		})
	}
	_ = looking.Wait() // a device whose name is not found is not being driven
	for i, host := range missing {
		n.ips[host] = found[i]
	}
	return maps.Clone(n.ips)
}
