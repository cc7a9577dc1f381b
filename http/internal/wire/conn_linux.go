package wire

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// Acknowledged reports whether the peer has acknowledged everything written to c: the send queue is empty (tcp(7),
// SIOCOUTQ), and not because of a reset.
func Acknowledged(c net.Conn) bool {
	raw, ok := c.(syscall.Conn)
	if !ok {
		return false
	}
	control, err := raw.SyscallConn()
	if err != nil {
		return false
	}
	read := false
	err = control.Control(func(fd uintptr) {
		left, errQueue := unix.IoctlGetInt(int(fd), unix.SIOCOUTQ)
		reset, errSocket := unix.GetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_ERROR)
		read = left == 0 && reset == 0 && errQueue == nil && errSocket == nil
	})
	return read && err == nil
}
