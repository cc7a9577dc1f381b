package wire

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// ArrivalsOf asks the kernel about a connection.
func ArrivalsOf(c net.Conn) (a Arrivals) {
	askSocket(c, func(fd int) bool {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			return false
		}
		a.Age = time.Duration(info.Last_data_recv) * time.Millisecond
		if a.Closed = info.State == unix.BPF_TCP_CLOSE_WAIT; a.Closed { // a FIN counts as an acknowledgement, but not as data
			a.Waited = a.Age - time.Duration(info.Last_ack_recv)*time.Millisecond
		}
		return true
	})
	return a
}
