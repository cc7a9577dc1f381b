package wire

import (
	"net"
	"syscall"
	"time"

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

// unacknowledged returns how many bytes are known to be in the send queue of c.
func unacknowledged(c net.Conn) (bytes int) {
	askSocket(c, func(fd int) bool {
		bytes, _ = unix.IoctlGetInt(fd, unix.SIOCOUTQ) // 0 after an error
		return true
	})
	return bytes
}

// readableWithin waits until a read of c would not block, and reports whether that happened in time.
func readableWithin(c net.Conn, d time.Duration) bool {
	return askSocket(c, func(fd int) bool {
		for {
			n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, int(d.Milliseconds()))
			if err != unix.EINTR {
				return n > 0
			}
		}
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
