package member

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
)

// ports are a member's listeners. One that was not asked for is nil.
type ports struct {
	http, peer, ipp, ipps, lpd, pprof net.Listener
	raw                               []net.Listener // one for each of Config.Raw
}

// listen opens all ports, or returns the first error.
func (m *Member) listen() (err error) {
	open := func(flag, addr string) (l net.Listener) {
		if addr == "" || err != nil {
			return nil
		}
		if l, err = net.Listen("tcp", addr); err != nil {
			err = portError(flag, addr, err)
		}
		return l
	}
	m.ports = ports{
		http: open("--http", m.HTTP), peer: open("--peer", m.Peer), ipp: open("--ipp", m.IPP), ipps: open("--ipps", m.IPPS),
		lpd: open("--lpd", m.LPD), pprof: open("--pprof", m.Pprof),
	}
	for _, r := range m.Raw {
		m.ports.raw = append(m.ports.raw, open("--raw", r.Addr))
	}
	return err
}

func portError(flag, addr string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%s %s: %w: ports below 1024 need a privilege, on Linux CAP_NET_BIND_SERVICE; or choose another port with %s",
			flag, addr, err, flag)
	}
	return fmt.Errorf("%s %s: %w: is another printq running there? Stop it, or choose another port with %s", flag, addr, err, flag)
}

// all returns the listeners that are open.
func (p *ports) all() []net.Listener {
	all := append([]net.Listener{p.http, p.peer, p.ipp, p.ipps, p.lpd, p.pprof}, p.raw...)
	return slices.DeleteFunc(all, func(l net.Listener) bool { return l == nil })
}

func (p *ports) close() (err error) {
	for _, l := range p.all() {
		err = errors.Join(err, l.Close())
	}
	return err
}

// numbers returns the numbers of all ports.
func (p *ports) numbers() (numbers []uint16) {
	for _, l := range p.all() {
		numbers = append(numbers, tcpPort(l))
	}
	return numbers
}

// tcpPort returns the number of a listener's port.
func tcpPort(l net.Listener) uint16 {
	return l.Addr().(*net.TCPAddr).AddrPort().Port()
}
