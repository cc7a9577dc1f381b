package detect

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"testing"

	"printq/integration/emulator"
	"printq/printer"
	"printq/printer/reach"
)

// A rig is a host on loopback. It has only the ports that a test starts, and no name is looked up.
type rig struct {
	*Detector
	t        *testing.T
	devices  map[string]string
	raw      *emulator.JetDirect
	received recorder
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, devices: map[string]string{}}
	r.Detector = &Detector{
		resolve: func(_ context.Context, _, host string) ([]netip.Addr, error) {
			t.Errorf("%q was looked up", host)
			return nil, errors.New("no lookups")
		},
	}
	r.allow("127.0.0.1")
	return r
}

func (r *rig) allow(nets ...string) {
	var err error
	if r.Policy, err = reach.New(reach.Options{Nets: nets}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) port(address string, err error) uint16 {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
	return netip.MustParseAddrPort(address).Port()
}

func at(port uint16) string { return "127.0.0.1:" + strconv.Itoa(int(port)) }

// startRaw starts a printer on the raw port, with an agent if it has a device ID.
func (r *rig) startRaw(o emulator.Options) {
	o.Received = &r.received
	r.raw = emulator.NewJetDirect(o)
	r.t.Cleanup(func() { r.raw.Close() })
	if r.Ports.Raw = r.port(r.raw.Start()); o.DeviceID != "" {
		r.Ports.SNMP = r.port(r.raw.StartSNMP("127.0.0.1:0"))
	}
}

func (r *rig) startHTTP(h http.Handler) {
	s := httptest.NewServer(h)
	r.t.Cleanup(s.Close)
	r.Ports.IPP = r.port(s.Listener.Addr().String(), nil)
}

func (r *rig) newIPP(o emulator.IPPOptions) *emulator.IPP {
	p := emulator.NewIPP(o)
	r.t.Cleanup(func() {
		if jobs := p.Jobs(); len(jobs) > 0 {
			r.t.Errorf("the printer got jobs: %v", jobs)
		}
		p.Close()
	})
	return p
}

// A trap is a port that nothing may be sent to.
type trap struct {
	net.Listener
	t *testing.T
}

func (r *rig) startTrap() (trap, uint16) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { l.Close() })
	return trap{l, r.t}, r.port(l.Addr().String(), nil)
}

// connections returns how many were made so far, and fails the test if one has data. A connection of its own marks the end of the backlog.
func (p trap) connections() (n int) {
	p.t.Helper()
	last, err := net.Dial("tcp", p.Addr().String())
	if err != nil {
		p.t.Fatal(err)
	}
	defer last.Close()
	for ; ; n++ {
		conn, err := p.Accept()
		if err != nil {
			p.t.Fatal(err)
		}
		defer conn.Close()
		if conn.RemoteAddr().String() == last.LocalAddr().String() {
			return n
		}
		if data, _ := io.ReadAll(conn); len(data) > 0 {
			p.t.Errorf("the port was sent %q", data)
		}
	}
}

type recorder struct {
	mu   sync.Mutex
	data bytes.Buffer
}

func (r *recorder) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.data.Write(p)
}

// sent returns all that the raw port has received, and fails the test if the printer has printed. The printer serves one connection after
// the other, so it has read everything when it closes a later one.
func (r *rig) sent() string {
	r.t.Helper()
	conn, err := net.Dial("tcp", at(r.Ports.Raw))
	if err != nil {
		r.t.Fatal(err)
	}
	defer conn.Close()
	conn.(*net.TCPConn).CloseWrite()
	io.Copy(io.Discard, conn)
	if pages := r.raw.Pages(); len(pages) > 0 {
		r.t.Errorf("the printer has printed %d pages", len(pages))
	}
	r.received.mu.Lock()
	defer r.received.mu.Unlock()
	return r.received.data.String()
}

// detect also checks what holds for every result. In URIs it writes the addresses of the ports as IPP, RAW and LPD.
func (r *rig) detect(address string) Result {
	r.t.Helper()
	d, err := r.Detect(r.t.Context(), address, r.devices)
	if err != nil || d.Summary == "" {
		r.t.Fatalf("%+v, %v", d, err)
	}
	named := strings.NewReplacer(at(r.Ports.IPP), "IPP", at(r.Ports.Raw), "RAW", at(r.Ports.LPD), "LPD")
	for i, c := range d.Candidates {
		if err := (printer.Opener{Member: 1, Policy: r.Policy}).Check(c.Device); err != nil {
			r.t.Error(err)
		}
		d.Candidates[i].Device = named.Replace(c.Device)
	}
	d.Device = named.Replace(d.Device)
	return d
}

func candidatesOf(d Result) string {
	var all []string
	for _, c := range d.Candidates {
		all = append(all, c.Device+" "+c.Promise)
	}
	return strings.Join(all, ", ")
}

func want[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n got %#v\nwant %#v", what, got, want)
	}
}

func wantIn(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("%q lacks %q", text, part)
	}
}
