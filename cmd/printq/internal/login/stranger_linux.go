package login

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/unix"
)

// serverOwners returns the users of a local server's listener and of its end of a connection. A connection may have no owner until it is
// accepted, and after that the listener may be closed. So the listener is looked up first.
func serverOwners(client, server netip.AddrPort) (uids []int) {
	for _, peer := range []netip.AddrPort{netip.AddrPortFrom(client.Addr(), 0), client} {
		if uid, ok := socketOwner(server, peer); ok {
			uids = append(uids, uid)
		}
	}
	return uids
}

// A diagRequest is an nlmsghdr with an inet_diag_req_v2. See sock_diag(7).
type diagRequest struct {
	Header              unix.NlMsghdr
	Family, Protocol    uint8
	_                   [6]byte
	LocalPort, PeerPort [2]byte
	LocalAddr, PeerAddr [16]byte
	_                   uint32
	Cookie              int64
}

// socketOwner returns the user of the TCP socket that would get a packet from peer to local.
func socketOwner(local, peer netip.AddrPort) (uid int, ok bool) {
	q := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, Cookie: -1}
	q.Header = unix.NlMsghdr{Len: uint32(binary.Size(q)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if local.Addr().Unmap().Is4() {
		q.Family = unix.AF_INET
	}
	binary.BigEndian.PutUint16(q.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(q.PeerPort[:], peer.Port())
	copy(q.LocalAddr[:], local.Addr().Unmap().AsSlice())
	copy(q.PeerAddr[:], peer.Addr().Unmap().AsSlice())
	request, _ := binary.Append(nil, binary.NativeEndian, q) // its size is fixed

	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return 0, false
	}
	defer unix.Close(fd)
	if _, err := unix.Write(fd, request); err != nil {
		return 0, false
	}
	const typeAt, uidAt = 4, unix.SizeofNlMsghdr + 64 // in the nlmsghdr, and in the inet_diag_msg after it
	var answer [1024]byte
	if _, err := unix.Read(fd, answer[:]); err != nil || binary.NativeEndian.Uint16(answer[typeAt:]) != unix.SOCK_DIAG_BY_FAMILY {
		return 0, false
	}
	return int(binary.NativeEndian.Uint32(answer[uidAt:])), true
}
