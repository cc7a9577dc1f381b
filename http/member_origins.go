package http

import (
	nethttp "net/http"

	"printq/queue"
)

// servers returns the members' addresses as origins of pages.
func (s *Server) servers(r *nethttp.Request) (origins []string) {
	scheme := "http://"
	if r.TLS != nil {
		scheme = "https://"
	}
	for _, addr := range s.clientAddresses() {
		origins = append(origins, scheme+addr)
	}
	return origins
}

// clientAddresses returns the members' addresses for clients. Strangers can ask for them as often as they like, so this
// must cost little, unlike the status of the cluster.
func (s *Server) clientAddresses() (addrs []string) {
	for _, m := range s.node.Members() {
		if queue.Belongs(m) && m.Http != "" {
			addrs = append(addrs, m.Http)
		}
	}
	return addrs
}
