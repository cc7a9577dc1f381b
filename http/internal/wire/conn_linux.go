package wire

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// Acknowledged reports whether the peer has acknowledged everything written to c: the send queue is empty (tcp(7),
// SIOCOUTQ), and not because of a reset.
func Acknowledged(c net.Conn) bool {
	return askSocket(c, func(fd int) bool {
		left, errQueue := unix.IoctlGetInt(fd, unix.SIOCOUTQ)
		reset, errSocket := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR)
		return left == 0 && reset == 0 && errQueue == nil && errSocket == nil
	})
}

// queued reports whether the send queue of c is known to hold data.
func queued(c net.Conn) bool {
	return askSocket(c, func(fd int) bool {
		left, err := unix.IoctlGetInt(fd, unix.SIOCOUTQ)
		return left > 1 && err == nil // a FIN counts as a byte
	})
}

// askSocket returns what ask says of the socket of c, or false if there is none.
func askSocket(c net.Conn, ask func(fd int) bool) (yes bool) {
	raw, ok := c.(syscall.Conn)
	if !ok {
		return false
	}
	control, err := raw.SyscallConn()
	if err != nil {
		return false
	}
	err = control.Control(func(fd uintptr) { yes = ask(int(fd)) })
	return yes && err == nil
}
