package tcpserver

import (
	"errors"
	"net"

	"golang.org/x/sys/unix"
)

// ignoreHandshakes makes a listener drop each SYN, so that no more connections join its backlog. Their clients send it again.
func ignoreHandshakes(l *net.TCPListener) error {
	const flagsOffset, syn = 13, 0x02 // in the TCP header
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsOffset},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: syn, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		{Code: unix.BPF_RET | unix.BPF_K, K: 1<<32 - 1},
	}
	socket, err := l.SyscallConn()
	if err != nil {
		return err
	}
	var attachErr error
	err = socket.Control(func(fd uintptr) {
		attachErr = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
	})
	return errors.Join(err, attachErr)
}
