package transport

import (
	"fmt"
	"sort"
	"unsafe"

	"golang.org/x/sys/windows"

	"printq/internal/connect"
)

// From mstcpip.h.
const (
	sioTCPInfo     = windows.IOC_INOUT | windows.IOC_VENDOR | 39
	tcpStateClosed = 0
)

// tcpInfo is TCP_INFO_v0, without the fields that are not needed.
type tcpInfo struct {
	state         uint32
	_             [6]uint32
	bytesInFlight uint32
	_             uint32
	sendWindow    uint32
	_             [2]uint32
	bytesOut      uint64
	_             [4]uint64
}

// missing estimates how many of the written bytes the other side lacks: those in flight, plus those that the system has not sent yet.
// The estimate is at least 1 if the TCP window is closed.
func (i tcpInfo) missing(written uint64) int {
	n := int(i.bytesInFlight) + int(written-min(written, i.bytesOut))
	if i.sendWindow == 0 {
		return max(1, n)
	}
	return n
}

// unacknowledged returns a positive number if the other side may lack some data. The exact number is never known, because the count
// of sent bytes may include retransmissions. It returns an error if the connection is lost.
func unacknowledged(conn Raw) (n int, known bool, err error) {
	tcp, ok := conn.(*socket)
	if !ok {
		return 0, false, nil
	}
	err = control(tcp, func(fd int) error {
		switch info, unsupported := tcpInfoOf(windows.Handle(fd)); {
		case unsupported != nil: // without SIO_TCP_INFO, only an empty send shows a reset that follows the printer's close
			if _, err := tcp.send([]byte{}); connect.IsReset(err) {
				return fmt.Errorf("the connection is lost: %w", err)
			}
			n = estimateUnsent(windows.Handle(fd))
		case info.state == tcpStateClosed:
			return fmt.Errorf("the connection is lost: %w", windows.WSAECONNRESET)
		default:
			n = info.missing(tcp.written)
		}
		return nil
	})
	return n, false, err
}

func tcpInfoOf(h windows.Handle) (info tcpInfo, err error) {
	var version, size uint32
	err = windows.WSAIoctl(h, sioTCPInfo, (*byte)(unsafe.Pointer(&version)), uint32(unsafe.Sizeof(version)),
		(*byte)(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)), &size, nil, 0)
	return info, err
}

// hidesLastBytes reports whether unacknowledged can overlook a little data, because the system lacks SIO_TCP_INFO.
func hidesLastBytes(conn Raw) bool {
	tcp, ok := conn.(*socket)
	return ok && control(tcp, func(fd int) error {
		_, err := tcpInfoOf(windows.Handle(fd))
		return err
	}) != nil
}

var wsaPoll = windows.NewLazySystemDLL("ws2_32.dll").NewProc("WSAPoll")

// estimateUnsent estimates how many bytes wait in a socket's send buffer, by finding the smallest buffer size at which the socket is
// writable. It overlooks about 2 KiB under Wine.
func estimateUnsent(h windows.Handle) int {
	const pollWrNorm, step = 0x10, 2 << 10 // the flag is from winsock2.h
	setBuffer := func(size int) {
		_ = windows.SetsockoptInt(h, windows.SOL_SOCKET, windows.SO_SNDBUF, size) // it fails only if the socket is closed
	}
	defer setBuffer(sendBuffer)
	writable := func(steps int) bool {
		setBuffer(1 + steps*step)
		poll := struct {
			socket          windows.Handle
			events, revents int16
		}{h, pollWrNorm, 0}
		ready, _, _ := wsaPoll.Call(uintptr(unsafe.Pointer(&poll)), 1, 0)
		return int32(ready) != 0
	}
	if writable(0) {
		return 0
	}
	return step * sort.Search(4*sendBuffer/step, writable)
}

// buffersOf is only implemented on Linux.
func buffersOf(Raw) (b buffers, known bool) { return buffers{}, false }
