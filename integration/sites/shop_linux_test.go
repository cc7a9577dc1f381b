package sites

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

const (
	dialTimeout = time.Second
	// proxyAddr is the HTTP proxy of a shop that has one.
	proxyAddr = "192.168.1.2:3128"
)

// A shop is a private network behind a router. The package's documentation has a picture.
type shop struct {
	*line
	router, computer, devices *host
	wan                       string // the name of the line's interface, at both ends
}

// shops counts the shops of all tests, which share the internet.
var shops atomic.Int32

// routerRules let out what the shop begins, and nothing in. Faults go into the chain of that name.
const routerRules = `table ip router {
	chain faults { type filter hook forward priority -1; }
	chain forward { type filter hook forward priority 0; policy drop; iifname "lan" accept; ct state established,related accept; }
	chain input { type filter hook input priority 0; policy drop; }
	chain nat { type nat hook postrouting priority 100; oifname != "lan" masquerade random; }
}`

func (d *dataCenter) newShop() *shop {
	t, n := d.T, shops.Add(1)
	t.Helper()
	s := &shop{router: newHost(t), computer: newHost(t), devices: newHost(t), wan: fmt.Sprint("wan", n)}
	s.router.find("nft")
	s.line = newLine(s.wan, d.host, s.router)
	outside := fmt.Sprintf("198.18.%d.%d", n/250, 1+n%250)
	d.host.must(d.host.sh("ip link set %s up; ip route add %s dev %[1]s", s.wan, outside))
	s.router.must(s.router.sh("ip addr add %s dev %s; ip link set %[2]s up; ip route add default dev %[2]s; "+
		"ip link add name lan type bridge; ip addr add 192.168.1.1/24 dev lan; ip link set lan up; "+
		"echo 1 >/proc/sys/net/ipv4/ip_forward; echo '%s' | nft -f -", outside, s.wan, routerRules))
	s.plugIn(s.computer, "10")
	s.plugIn(s.devices, "2 50 51 52 53 54")
	return s
}

// plugIn connects a host to the shop's network, with addresses that end in these numbers.
func (s *shop) plugIn(h *host, numbers string) {
	h.t.Helper()
	h.must(s.router.sh("ip link add name port%d type veth peer name eth0 netns %[1]d; ip link set port%[1]d master lan up", h.thread))
	h.must(h.sh("for n in %s; do ip addr add 192.168.1.$n/24 dev eth0; done; ip link set eth0 up; ip route add default via 192.168.1.1", numbers))
}

// onlyByProxy starts tinyproxy at proxyAddr, and lets nothing else out of the shop.
func (s *shop) onlyByProxy(ctx context.Context) {
	h := s.devices
	h.t.Helper()
	config := filepath.Join(h.t.TempDir(), "tinyproxy.conf")
	h.must(os.WriteFile(config, []byte("Listen 192.168.1.2\nPort 3128\nAllow 192.168.1.0/24\nTimeout 60\nLogLevel Connect\n"), 0o600))
	h.daemon("tinyproxy", "-d", "-c", config)
	h.must(s.router.sh(`nft insert rule ip router forward oifname %s ip saddr != 192.168.1.2 drop`, s.wan))
	harness.Until(ctx, h.t, "tinyproxy listens", func() bool { return s.computer.reaches("tcp", proxyAddr) })
}

// cut treats the packets that cross the line by a statement of nftables, until mend.
func (s *shop) cut(statement string) error {
	return s.router.sh("nft 'add rule ip router faults iifname %s %s; add rule ip router faults oifname %[1]s %[2]s'", s.wan, statement)
}

func (s *shop) mend() error { return s.router.sh("nft flush chain ip router faults") }

// forget makes the router forget its connections, as a restart does. Linux drops what it has masqueraded when an interface goes down.
func (s *shop) forget() error {
	return s.router.sh("ip link set %s down; ip link set %[1]s up; ip route add default dev %[1]s", s.wan)
}

// printer starts an emulated printer at port 9100 of an address. options is the query of its URI, with the "?".
func (s *shop) printer(name, ip, options string, o emulator.Options) *press.Press {
	p := press.At(s.devices.t, name, s.devices.listen(ip+":9100"), o)
	p.URI += options
	rests := p.Rests
	p.Rests = func() (yes bool) {
		_ = s.devices.Do(func() error { yes = rests(); return nil }) // it connects to the printer
		return yes
	}
	return p
}
