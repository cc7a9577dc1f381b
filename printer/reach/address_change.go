package reach

import (
	"net"
	"time"

	"printq/printer/device"
)

// When this host gets another address, the system keeps retrying the connections from the old one for about 15 minutes.
//
// Silence alone is no reason to end a connection. After an outage, TCP continues without a page in doubt. A printer that has missed
// the reset may also keep its side open, and serve no other connection.

const (
	addressInterval = 5 * time.Second
	// addressChecks is how many checks in a row must find the change. The old address may come back, as when Wi-Fi reconnects.
	addressChecks = 3
)

// watchAddress resets a connection once a change of this host's address has broken it. Its user then gets net.ErrClosed.
// The watch ends at the first check after the connection is closed. shared says that the connection starts from the shared address,
// which is never the one that the system would choose.
func (p *Policy) watchAddress(conn *net.TCPConn, shared bool) {
	local, _ := conn.LocalAddr().(*net.TCPAddr)
	remote, _ := conn.RemoteAddr().(*net.TCPAddr)
	raw, err := conn.SyscallConn()
	if err != nil || local == nil || remote == nil || local.IP.IsLoopback() {
		return
	}
	failures := 0
	var check func()
	check = func() {
		var silent bool
		if closed := raw.Control(func(fd uintptr) { silent = unanswered(fd) }); closed != nil {
			return
		}
		if (silent && !shared || p.own.lack(local.AddrPort().Addr())) && hasOtherSource(local, remote) {
			failures++
		} else {
			failures = 0
		}
		if failures == addressChecks {
			device.ResetConn(conn)
			return
		}
		time.AfterFunc(addressInterval, check)
	}
	time.AfterFunc(addressInterval, check)
}

// hasOtherSource reports whether a new connection to remote would come from another address than local. Connecting a UDP socket
// looks up the route, and sends nothing.
func hasOtherSource(local, remote *net.TCPAddr) bool {
	conn, err := net.DialUDP("udp", nil, (*net.UDPAddr)(remote))
	if err != nil {
		return false
	}
	defer conn.Close()
	source, ok := conn.LocalAddr().(*net.UDPAddr)
	return ok && !source.IP.Equal(local.IP)
}
