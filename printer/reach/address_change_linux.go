package reach

import "golang.org/x/sys/unix"

// unanswered reports whether several retransmissions or probes in a row got no answer. A printer whose TCP window is closed,
// as when it is out of paper, still answers probes.
func unanswered(fd uintptr) bool {
	info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	return err == nil && max(info.Retransmits, info.Probes) > 1
}
