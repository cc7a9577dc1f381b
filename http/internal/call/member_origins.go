package call

import (
	nethttp "net/http"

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
