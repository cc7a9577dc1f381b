package member

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"time"

	"printq/cmd/printq/internal/sharedaddr"
	"printq/node"
	"printq/node/consensus"
)

// ports are a member's listeners, and the addresses of its failover ports. One that was not asked for is nil.
type ports struct {
	http, peer, pprof net.Listener
	ipp, ipps, lpd    net.Addr
	raw               []net.Addr // one for each of Config.Raw

	numbers []uint16 // of all of them
}

// listen opens all ports, or returns the first error. It closes the failover ports again, until the member can commit.
func (m *Member) listen() (err error) {
	p := &m.ports
	open := func(flag, addr string) (l net.Listener) {
		if addr == "" || err != nil {
			return nil
		}
		if l, err = net.Listen("tcp", addr); err != nil {
			err = portError(flag, addr, err)
			return nil
		}
		p.numbers = append(p.numbers, tcpPort(l))
		return l
	}
	var tried []net.Listener // open together, so that two of them cannot have the same address
	try := func(flag, addr string) net.Addr {
		l := open(flag, addr)
		if l == nil {
			return nil
		}
		tried = append(tried, l)
		return l.Addr()
	}
	p.http = open("--http", m.HTTP)
	if err == nil && m.SharedAddress.IsValid() {
		sharedaddr.KeepAnswering(p.http)
	}
	p.peer = open("--peer", m.Peer)
	p.pprof = open("--pprof", m.Pprof)
	p.ipp = try("--ipp", m.IPP)
	p.ipps = try("--ipps", m.IPPS)
	p.lpd = try("--lpd", m.LPD)
	for _, r := range m.Raw {
		p.raw = append(p.raw, try("--raw", r.Addr))
	}
	return errors.Join(err, closeAll(tried...))
}

// forQueues returns the IPP port that is open at every address of the console, or 0.
func (p *ports) forQueues() int {
	console := p.http.Addr().(*net.TCPAddr)
	for _, addr := range []net.Addr{p.ipp, p.ipps} {
		tcp, ok := addr.(*net.TCPAddr)
		if ok && (tcp.IP.IsUnspecified() || tcp.IP.Equal(console.IP)) {
			return tcp.Port
		}
	}
	return 0
}

func portError(flag, addr string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%s %s: %w: ports below 1024 need a privilege, on Linux CAP_NET_BIND_SERVICE; or choose another port with %s",
			flag, addr, err, flag)
	}
	return fmt.Errorf("%s %s: %w: is another printq running there? Stop it, or choose another port with %s", flag, addr, err, flag)
}

func (p *ports) close() error { return closeAll(p.http, p.peer, p.pprof) }

func closeAll(listeners ...net.Listener) (err error) {
	for _, l := range listeners {
		if l != nil {
			err = errors.Join(err, l.Close())
		}
	}
	return err
}

// tcpPort returns the number of a listener's port.
func tcpPort(l net.Listener) uint16 {
	return l.Addr().(*net.TCPAddr).AddrPort().Port()
}

// probeTimeout is how long a member may be unable to commit before it closes its failover ports. An election takes up to
// two seconds and should close none. Raw jobs that arrive within this time after a network failure can be lost.
const probeTimeout = 3 * time.Second

// probe returns why this member cannot commit a job now, or nil. Knowing a leader is not enough: the path to it may work in one
// direction only. A read is not enough either, because it needs only heartbeats.
func (m *Member) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if _, err := m.node.Barrier(ctx); err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w: no majority of the members has answered for %v", node.ErrNoQuorum, probeTimeout)
	} else if err != nil {
		return err
	}
	if err := m.node.Ready(); errors.Is(err, node.ErrDiskFull) || errors.Is(err, node.ErrOpenFiles) || errors.Is(err, consensus.ErrCannotCommit) {
		return err
	}
	return nil
}
