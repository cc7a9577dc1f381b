package wire

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// HangupOf returns the kernel's view of c, or the zero value if c is nil. The kernel measures the durations, so a pause of this process
// does not distort them.
func HangupOf(c net.Conn) (h Hangup) {
	_, h.InTransit = c.(syscall.Conn) // if the socket is closed, no acknowledgement can arrive
	askSocket(c, func(fd int) bool {
		info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
		unacknowledged, _ := unix.IoctlGetInt(fd, unix.SIOCOUTQ) // 0 after an error
		h.InTransit = err == nil && unacknowledged > 0
		if err != nil {
			return false
		}
		h.Full = h.InTransit && info.Unacked == 0 && info.Snd_wnd == 0
		h.Age = time.Duration(info.Last_data_recv) * time.Millisecond
		h.Reset = info.State == unix.BPF_TCP_CLOSE
		if h.Closed = info.State == unix.BPF_TCP_CLOSE_WAIT; h.Closed { // a FIN counts as an acknowledgement, but not as data
			h.Waited = h.Age - time.Duration(info.Last_ack_recv)*time.Millisecond
		}
		return true
	})
	return h
}

// hasUnread reports whether data waits in the socket of c.
func hasUnread(c net.Conn) (yes bool) {
	askSocket(c, func(fd int) bool {
		n, err := unix.IoctlGetInt(fd, unix.SIOCINQ)
		yes = err == nil && n > 0
		return err == nil
	})
	return yes
}
