package integration

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/queue"
)

// A plant is a network whose machines can lose power. Its printers serve one connection at a time, send no keepalives, and wait
// for a silent connection as long as a Zebra does. The laser is behind a router.
type plant struct {
	*walk
	members []*machine
	cluster *harness.Cluster // has only the client, which tries the members in turn
	presses []*press.Press
}

const (
	printerIdleTimeout = 300 * time.Second
	pageTime           = 100 * time.Millisecond

	nearPrinters, router, farPrinters = "10.0.0.50", "10.0.0.254", "10.0.1.50"
)

// A machine runs one program. Each boot gives it a new network stack, which knows no earlier connection.
type machine struct {
	plant   *plant
	number  int // the last byte of its address
	command string
	process *harness.Process

	mu   sync.Mutex
	host *host // guarded by mu
}

// newPlant starts members with further flags.
func newPlant(ctx context.Context, t *testing.T, members int, flags string) *plant {
	t.Helper()
	if _, ok := harness.LookPath("nft"); !ok {
		harness.Missing(t, "PRINTQ_NETWORK", "nft is not installed")
	}
	s := &plant{walk: &walk{ctx: ctx, t: t, hosts: newHosts(t), exports: map[*host]string{}}}
	var peers, addrs []string
	for id := 1; id <= members; id++ {
		peers = append(peers, fmt.Sprintf("%d=10.0.0.%[1]d:8632", id))
		addrs = append(addrs, fmt.Sprintf("127.0.0.%d:8631", id)) // on the member's own machine, where the administrator's token counts
	}
	for id := 1; id <= members; id++ {
		s.members = append(s.members, s.newMachine(id, fmt.Sprintf("env PRINTQ_SECRET=%s printq serve --id %d --data %s --http :8631 "+
			"--peer 10.0.0.%[2]d:8632 --cluster %[4]s %s", os.Getenv("PRINTQ_SECRET"), id, t.TempDir(), strings.Join(peers, ","), flags)))
	}
	s.cluster = &harness.Cluster{T: t, Client: harness.NewClient(addrs...)}
	s.cluster.HTTP.Transport = &http.Transport{DialContext: func(_ context.Context, _, addr string) (c net.Conn, err error) {
		id := net.ParseIP(strings.TrimSuffix(addr, ":8631")).To4()[3]
		err = s.members[id-1].current().do(func() (err error) { c, err = net.Dial("tcp", addr); return err })
		return c, err
	}}
	harness.Until(ctx, t, "the cluster has its version", func() bool { return s.status().Version == queue.Version })
	return s
}

func (s *plant) newMachine(number int, command string) *machine {
	m := &machine{plant: s, number: number, command: command}
	m.boot()
	return m
}

// must runs a command on a host, and ends the test if it fails.
func (s *plant) must(h *host, command string) {
	s.t.Helper()
	if err := s.run(h, command); err != nil {
		s.t.Fatal(err)
	}
}

// plug returns a new host on the bridge.
func (s *plant) plug(number int) *host {
	s.t.Helper()
	h, err := s.add(s.t.TempDir())
	if err != nil {
		s.t.Fatal(err)
	}
	s.must(s.wire, fmt.Sprintf("ip link add port%d type veth peer name eth0 address 02:00:00:00:00:%02[1]x netns %d && ip link set port%[1]d master wire up", number, h.pid))
	s.must(h, fmt.Sprintf("ip link set lo up && ip link set eth0 up && ip addr add 10.0.0.%d/24 dev eth0 && ip route add 10.0.1.0/24 via %s", number, router))
	return h
}

func (m *machine) current() *host {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.host
}

func (m *machine) boot() {
	h := m.plant.plug(m.number)
	m.mu.Lock()
	m.host = h
	m.mu.Unlock()
	m.process = m.plant.serve(h, m.command)
}

// cutPower unplugs the machine and then kills its program, so that nobody receives a close or a reset.
func (m *machine) cutPower() {
	m.plant.must(m.plant.wire, fmt.Sprintf("ip link del port%d", m.number))
	m.process.Kill()
}

// has reports whether the machine has an address.
func (m *machine) has(addr string) bool {
	return m.plant.run(m.current(), "ip -4 addr | grep -qF ' "+addr+"/'") == nil
}

func (s *plant) status() (c api.Cluster) {
	s.t.Helper()
	if err := s.cluster.Call(s.ctx, http.MethodGet, "/v1/cluster", nil, &c); err != nil {
		s.t.Fatal(err)
	}
	return c
}

// leader waits until the cluster can lose a member, or has only one, and returns the leader.
func (s *plant) leader() *machine {
	s.t.Helper()
	var c api.Cluster
	harness.Until(s.ctx, s.t, "all members are up", func() bool {
		c = s.status()
		return c.Leader != 0 && c.Tolerates == len(s.members)/2
	})
	return s.members[c.Leader-1]
}

// addPrinters starts a Zebra, an Epson, a Star and a laser. Their URIs end with the given options.
func (s *plant) addPrinters(options string) {
	s.t.Helper()
	near, gateway := s.plug(50), s.plug(254)
	far, err := s.add(s.t.TempDir())
	if err != nil {
		s.t.Fatal(err)
	}
	s.must(near, "echo 0 >/proc/sys/net/ipv4/tcp_timestamps") // as small printers do
	s.must(gateway, fmt.Sprintf("ip route del 10.0.1.0/24 && echo 1 >/proc/sys/net/ipv4/ip_forward && "+
		"ip link add eth1 type veth peer name eth0 netns %d && ip link set eth1 up && ip addr add 10.0.1.1/24 dev eth1", far.pid))
	s.must(far, "ip link set eth0 up && ip addr add "+farPrinters+"/24 dev eth0 && ip route add 10.0.0.0/24 via 10.0.1.1")
	s.presses = []*press.Press{
		s.startPrinter("zebra", near, nearPrinters+":9100", "status=zpl&count=on"+options, emulator.ZebraZT410).WithLabels(),
		s.startPrinter("epson", near, nearPrinters+":9101", "status=escpos&count=on"+options, emulator.EpsonTMT88V).WithReceipts(),
		s.startPrinter("star", near, nearPrinters+":9102", "status=star&speaks=starprnt"+options, emulator.StarMCPrint3).WithStarReceipts(),
		s.startPrinter("laser", far, farPrinters+":9100", "pjl=listed"+options, emulator.Options{}),
	}
	for _, p := range s.presses {
		p.Make(s.ctx, s.cluster)
	}
}

func (s *plant) startPrinter(name string, at *host, addr, options string, o emulator.Options) *press.Press {
	jet := emulator.NewJetDirect(press.Small(o, pageTime))
	l := patientListener{s.listen(at, addr)}
	var serving sync.WaitGroup
	serving.Go(func() { _ = jet.Serve(l) }) // if it fails, pages are missing
	s.t.Cleanup(func() { jet.Close(); serving.Wait() })
	return &press.Press{
		Name: name, URI: "socket://" + addr + "?" + options, Pages: jet.Pages, Printer: jet, Size: 200,
		Rests: func() bool { return !jet.Connected() && jet.Idle() },
	}
}

// A patientListener's connections send no keepalives, and end after printerIdleTimeout.
type patientListener struct{ net.Listener }

func (l patientListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	tcp := c.(*net.TCPConn)
	return patientConn{tcp}, tcp.SetKeepAlive(false)
}

type patientConn struct{ *net.TCPConn }

func (c patientConn) Read(p []byte) (int, error) {
	_ = c.SetReadDeadline(time.Now().Add(printerIdleTimeout))
	return c.TCPConn.Read(p)
}
