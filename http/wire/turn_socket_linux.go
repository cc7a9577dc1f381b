package wire

import (
	"net"

	"golang.org/x/sys/unix"
)

// readable reports whether a read would return at once.
func readable(c net.Conn) bool { return askSocket(c, poll) }

// atEnd reports whether the client has closed the connection, and all of its data has been read. It does not peek, because that
// would consume the error of a reset.
func atEnd(c net.Conn) bool {
	return askSocket(c, func(fd int) bool {
		if !poll(fd) {
			return false
		}
		unread, err := unix.IoctlGetInt(fd, unix.SIOCINQ)
		return unread == 0 && err == nil
	})
}

func poll(fd int) bool {
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
	return n > 0
}
