package call

import (
	"context"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/sitehub"
	"printq/internal/wait"
	"printq/queue"
)

// Servers returns the members' addresses as origins of pages.
func (m *Member) Servers(r *nethttp.Request) (origins []string) {
	scheme := "http://"
	if r.TLS != nil {
		scheme = "https://"
	}
	for _, addr := range m.ClientAddresses() {
		origins = append(origins, scheme+addr)
	}
	return origins
}

// ClientAddresses returns the members' addresses for clients. Strangers can ask for them as often as they like, so this
// must cost little, unlike the status of the cluster.
func (m *Member) ClientAddresses() (addrs []string) {
	for _, other := range m.Node.Members() {
		if queue.Belongs(other) && other.Http != "" {
			addrs = append(addrs, other.Http)
		}
	}
	return addrs
}

// JoinAddresses returns where a new member or the agent of a site can ask to be let in: at this member first, since it works.
// It waits briefly if there is none: the members of a new cluster record their addresses within a second or so.
func (m *Member) JoinAddresses(ctx context.Context, except uint64) []string {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for {
		if addrs := m.recordedAddresses(except); len(addrs) > 0 {
			return addrs
		}
		if wait.Sleep(ctx, 50*time.Millisecond) != nil {
			return nil
		}
	}
}

func (m *Member) recordedAddresses(except uint64) (addrs []string) {
	for _, other := range m.Node.Members() {
		if !queue.Stays(other) || other.Id == except && other.Id != m.ID { // the one to replace is probably down, unless it answers
			continue
		}
		switch addr := sitehub.Address(other); {
		case addr == "":
		case other.Id == m.ID:
			addrs = slices.Insert(addrs, 0, addr)
		default:
			addrs = append(addrs, addr)
		}
	}
	return addrs
}
