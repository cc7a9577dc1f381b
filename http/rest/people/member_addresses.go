package people

import (
	"printq/internal/connect"
	"printq/queue"
)

// memberAddresses returns where a client that has signed in finds the members.
func (h *Handler) memberAddresses() (addrs []string) {
	for _, m := range h.node.Members() {
		if addr := connect.MemberAddr(m.Http, m.Peer); addr != "" && queue.Belongs(m) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}
