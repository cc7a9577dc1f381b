package reach

import (
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

// Supplant does to an open connection what a power cut and [Policy.Reclaim] would do: this host stops recognizing the connection, and
// sends a SYN from its address and port. Call restore before closing the connection, so that a printer that has kept it sees its end.
//
// Supplant returns nil and does nothing unless conn is plain TCP over IPv4 to another host, and the process has CAP_NET_RAW.
func Supplant(conn io.Closer) (restore func()) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return nil
	}
	from, to := unmapped(tcp.LocalAddr().(*net.TCPAddr).AddrPort()), unmapped(tcp.RemoteAddr().(*net.TCPAddr).AddrPort())
	raw, err := tcp.SyscallConn()
	if err != nil || !to.Addr().Is4() || to.Addr().IsLoopback() || to.Addr() == from.Addr() || !mayUnbind() {
		return nil
	}
	// A socket that is bound to the loopback interface does not match the printer's packets.
	closed := raw.Control(func(fd uintptr) {
		reuseAddress(fd)
		err = syscall.BindToDevice(int(fd), "lo")
	})
	if closed != nil || err != nil {
		return nil
	}
	// A socket without an interface would collide with the hidden one.
	knock(from, to, interfaceOf(from.Addr()))
	return func() { _ = raw.Control(func(fd uintptr) { _ = syscall.BindToDevice(int(fd), "") }) } // mayUnbind has tried it
}

// mayUnbind reports whether this process can undo the binding of a socket to an interface. Binding alone needs no privilege, but
// would leave a printer that keeps the connection blocked until its idle timeout.
func mayUnbind() bool {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer syscall.Close(fd)
	return syscall.BindToDevice(fd, "lo") == nil && syscall.BindToDevice(fd, "") == nil
}

// interfaceOf returns the name of the interface that has an address, or "".
func interfaceOf(addr netip.Addr) string {
	all, _ := net.Interfaces()
	for _, i := range all {
		addrs, _ := i.Addrs()
		if slices.ContainsFunc(addrs, func(a net.Addr) bool { return strings.HasPrefix(a.String(), addr.String()+"/") }) {
			return i.Name
		}
	}
	return ""
}
