package wire

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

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
