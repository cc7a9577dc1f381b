package detect

import (
	"fmt"
	"net"
	"syscall"
	"testing"
	"time"

	"printq/integration/testsize"
)

// deafPort returns a port that does not answer attempts to connect, because its backlog is full.
func (r *rig) deafPort() uint16 {
	p, port := r.startTrap()
	raw, err := p.Listener.(*net.TCPListener).SyscallConn()
	if err != nil {
		r.t.Fatal(err)
	}
	raw.Control(func(fd uintptr) { syscall.Listen(int(fd), 0) })
	for range 8 {
		conn, err := net.DialTimeout("tcp", at(port), 300*time.Millisecond)
		if err != nil {
			return port
		}
		r.t.Cleanup(func() { conn.Close() })
	}
	r.t.Skip("this system does not limit the backlog")
	return 0
}

func TestHostIsOff(t *testing.T) {
	testsize.NeedFull(t, "it waits for timeouts")
	t.Parallel()
	r := newRig(t)
	agent, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer agent.Close()
	r.Ports = Ports{IPP: r.deafPort(), Raw: r.deafPort(), LPD: r.deafPort(), SNMP: r.port(agent.LocalAddr().String(), nil)}
	began := time.Now()
	d := r.detect("127.0.0.1")
	if took := time.Since(began); took > 15*time.Second { // five on a quiet machine
		t.Errorf("it took %v", took)
	}
	want(t, "found, and the steps", fmt.Sprint(d.Found, len(d.Tried)), "false 4")
	wantIn(t, d.Summary, "Nothing answers at 127.0.0.1")
}

func TestSilentIPP(t *testing.T) {
	testsize.NeedFull(t, "it waits for timeouts")
	t.Parallel()
	r := newRig(t)
	_, r.Ports.IPP = r.startTrap()
	wantIn(t, r.detect("127.0.0.1").Summary, "accepts connections, but does not answer")
}
