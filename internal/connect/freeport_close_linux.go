package connect

import (
	"net"
	"syscall"
)

// closeListener frees l's port at once. Close alone is not enough, because a child that was forked while l was open holds a copy
// of the descriptor until it execs. Shutdown stops the socket from listening, whoever else holds it.
func closeListener(l *net.TCPListener) {
	if raw, err := l.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RDWR) })
	}
	l.Close()
}
