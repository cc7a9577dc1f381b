package reach

import (
	"net/netip"
	"syscall"
)

const halfOpen = true

// withholdAck makes a socket delay the last packet of its handshake by 200 ms, and reset the connection when it is closed.
func withholdAck(fd uintptr) {
	// Without these options a probe is an ordinary connection.
	_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 0)
	_ = syscall.SetsockoptLinger(int(fd), syscall.SOL_SOCKET, syscall.SO_LINGER, &syscall.Linger{Onoff: 1})
}

// knock sends a SYN from an IPv4 address and port, and leaves the system to reset whatever answers. It does nothing if this host has
// such a connection. device is the interface to use; empty means that of the route.
func knock(from, to netip.AddrPort, device string) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer syscall.Close(fd)
	reuseAddress(uintptr(fd))
	withholdAck(uintptr(fd))
	_ = syscall.BindToDevice(fd, device)
	if syscall.Bind(fd, &syscall.SockaddrInet4{Addr: from.Addr().As4(), Port: int(from.Port())}) == nil {
		_ = syscall.Connect(fd, &syscall.SockaddrInet4{Addr: to.Addr().As4(), Port: int(to.Port())}) // it returns EINPROGRESS
	}
}
