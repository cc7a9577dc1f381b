package dnssd

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/zeroconf/v2"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A member implements Node.
type member struct {
	id uint64

	mu       sync.Mutex
	leader   uint64
	printers []string
}

func (m *member) Cluster() node.ClusterStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	return node.ClusterStatus{ID: m.id, Leader: m.leader}
}

func (m *member) Applied() node.Position { return node.Position{} }

func (m *member) ChangedPrinters(uint64) (list []node.PrinterStatus, all bool, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, name := range m.printers {
		list = append(list, node.PrinterStatus{Printer: &queue.Printer{Name: name}})
	}
	return list, true, nil
}

func (m *member) elect(leader uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.leader = leader
}

func describe(p *node.PrinterStatus, host string, _ bool) Printer {
	return Printer{p.Name, []string{"txtvers=1", "adminurl=http://" + host, "UUID=uuid-of-" + p.Name}}
}

// advertise runs an Advertiser on loopback. The returned function stops it and waits for its end.
func advertise(t *testing.T, m *member, port uint16) (stop func()) {
	t.Helper()
	a, err := New(Options{
		Node: m, Describe: describe, Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port),
		Host: fmt.Sprintf("test-%d", port), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Skipf("multicast does not work on loopback here: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ran := make(chan error, 1)
	go func() { ran <- a.Run(ctx) }()
	stopped := false
	stop = func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		if err := <-ran; err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(stop)
	return stop
}

// loopback returns the loopback interface. It skips the test if the interface does not deliver multicast.
func loopback(t *testing.T) net.Interface {
	t.Helper()
	links, err := linksOf(netip.MustParseAddr("127.0.0.1"), "a.local.")
	if err != nil {
		t.Skip(err)
	}
	s, err := openSocket(links)
	if err != nil {
		t.Skipf("multicast does not work on loopback here: %v", err)
	}
	defer s.Close()
	m := response(newService(Printer{Name: rand.Text()}, "_test._tcp", "a.local.", 1).records...)
	if err := s.send(packet{link: links[0].index, msg: m}); err != nil {
		t.Skipf("multicast does not work on loopback here: %v", err)
	}
	s.SetReadDeadline(time.Now().Add(2 * time.Second))
	for buf := make([]byte, 9000); ; {
		p, err := s.receive(buf)
		if err != nil {
			t.Skipf("what is multicast on loopback does not come back here: %v", err)
		}
		if len(p.msg.Answer) > 0 && p.msg.Answer[0].String() == m.Answer[0].String() {
			return net.Interface{Index: links[0].index}
		}
	}
}

// browse uses another implementation to look for an instance, until it finds a matching one.
func browse(t *testing.T, on net.Interface, service, instance string, wanted func(*zeroconf.ServiceEntry) bool) *zeroconf.ServiceEntry {
	t.Helper()
	deadline := time.Now().Add(20 * time.Second)
	for time.Now().Before(deadline) {
		// It asks once, and again only after four seconds: ask anew instead.
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		entries, done := make(chan *zeroconf.ServiceEntry, 100), make(chan error, 1)
		go func() {
			done <- zeroconf.Browse(ctx, service, "local.", entries, zeroconf.SelectIfaces([]net.Interface{on}), zeroconf.SelectIPTraffic(zeroconf.IPv4))
		}()
		var found *zeroconf.ServiceEntry
		for e := range entries {
			if e.Instance == instance && wanted(e) {
				found = e
				cancel()
			}
		}
		cancel()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if found != nil {
			return found
		}
	}
	t.Fatalf("%s is not found as %s", instance, service)
	return nil
}

// TestBrowse: another implementation finds the printers by type and subtype, with the leader's host.
func TestBrowse(t *testing.T) {
	on := loopback(t)
	name := "printq-test-" + strings.ToLower(rand.Text()[:8])
	a, b := &member{id: 1, leader: 1, printers: []string{name}}, &member{id: 2, leader: 1, printers: []string{name}}
	stopA := advertise(t, a, 18631)
	advertise(t, b, 28631)
	any := func(*zeroconf.ServiceEntry) bool { return true }
	for _, service := range []string{"_ipps._tcp", "_ipps._tcp,_universal", "_ipps._tcp,_print"} {
		e := browse(t, on, service, name, any)
		if e.Port != 18631 || e.HostName != "test-18631.local." || len(e.AddrIPv4) != 1 || !e.AddrIPv4[0].IsLoopback() ||
			!slices.Contains(e.Text, "adminurl=http://test-18631.local:18631") {
			t.Errorf("as %s it is %+v", service, e)
		}
	}
	a.elect(2)
	b.elect(2)
	stopA()
	e := browse(t, on, "_ipps._tcp", name, func(e *zeroconf.ServiceEntry) bool { return e.Port == 28631 })
	if e.HostName != "test-28631.local." {
		t.Errorf("%+v", e)
	}
}

// Only a server that takes clients without TLS is announced to them.
func TestServices(t *testing.T) {
	for plain, want := range map[bool]string{false: "_ipps._tcp", true: "_ipps._tcp _ipp._tcp"} {
		a := &Advertiser{
			options:   Options{Describe: describe, Addr: netip.MustParseAddrPort("10.0.0.1:8631"), Host: "a", Plain: plain},
			responder: newResponder("a.local.", nil, slog.New(slog.DiscardHandler)),
		}
		var got []string
		for _, s := range a.services([]node.PrinterStatus{{Printer: &queue.Printer{Name: "office"}}}) {
			got = append(got, strings.TrimSuffix(strings.TrimPrefix(s.instance, "office."), ".local."))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("plain %v: %q", plain, got)
		}
	}
}

func TestServicesOfPlainNetworks(t *testing.T) {
	a := &Advertiser{
		options:   Options{Describe: describe, Addr: netip.MustParseAddrPort("10.0.0.1:8631"), Host: "a"},
		responder: newResponder("a.local.", nil, slog.New(slog.DiscardHandler)),
	}
	networks := []string{"10.0.0.0/8"}
	var got []string
	for _, s := range a.services([]node.PrinterStatus{
		{Printer: &queue.Printer{Name: "p", Networks: networks}}, {Printer: &queue.Printer{Name: "q", Networks: networks, PlainNetworks: networks}},
	}) {
		got = append(got, s.instance)
	}
	if strings.Join(got, " ") != "p._ipps._tcp.local. q._ipps._tcp.local. q._ipp._tcp.local." {
		t.Error(got)
	}
}

func TestHostLabel(t *testing.T) {
	if l := HostLabel(8631); !strings.HasSuffix(l, "-printq-8631") || len(l) > maxLabel || strings.Contains(l, ".") {
		t.Error(l)
	}
}

// A changingMember is a leader that knows which of its printers have changed, as node.Node does.
type changingMember struct {
	*nodetest.Node
	leader uint64
}

func (m *changingMember) Cluster() node.ClusterStatus {
	return node.ClusterStatus{ID: 1, Leader: m.leader}
}

func TestOnlyChangedPrintersAreDescribed(t *testing.T) {
	m, logger := &changingMember{Node: nodetest.New(), leader: 1}, slog.New(slog.DiscardHandler)
	var described []string
	a := &Advertiser{responder: newResponder("a.local.", nil, logger), options: Options{
		Node: m, Addr: netip.MustParseAddrPort("10.0.0.1:8631"), Host: "a", Logger: logger,
		Describe: func(p *node.PrinterStatus, host string, secure bool) Printer {
			described = append(described, p.Name)
			return describe(p, host, secure)
		},
	}}
	add := func(name string) { m.SetPrinter(name, &queuepb.PrinterSettings{}) }
	remove := func(name string) {
		m.Commit(&queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: name}}})
	}
	for _, step := range []struct {
		name                  string
		do                    func()
		described, advertised string
	}{
		{"start", func() { add("p"); add("q") }, "p q", "p q"},
		{"idle", func() {}, "", "p q"},
		{"a job", func() { m.AddJobs("q", "ann", queue.Pending) }, "q", "p q"},
		{"a new printer", func() { add("r") }, "p q r", "p q r"},
		{"a removed printer", func() { remove("p") }, "q r", "q r"},
		{"another leader", func() { m.leader = 2 }, "", ""},
		{"leader again", func() { m.leader = 1 }, "q r", "q r"},
	} {
		described = nil
		step.do()
		a.update()
		advertised := strings.ReplaceAll(strings.Join(slices.Sorted(maps.Keys(a.responder.services)), " "), "._ipps._tcp.local.", "")
		if got := strings.Join(described, " "); got != step.described || advertised != step.advertised {
			t.Errorf("%s: described %q and advertised %q, want %q and %q", step.name, got, advertised, step.described, step.advertised)
		}
	}
}
