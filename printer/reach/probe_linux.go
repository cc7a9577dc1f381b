package reach

import "syscall"

const halfOpen = true

// withholdAck makes a socket delay the last packet of its handshake by 200 ms, and reset the connection when it is closed.
func withholdAck(fd uintptr) {
	// Without these options a probe is an ordinary connection.
	_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 0)
	_ = syscall.SetsockoptLinger(int(fd), syscall.SOL_SOCKET, syscall.SO_LINGER, &syscall.Linger{Onoff: 1})
}
