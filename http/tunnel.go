package http

import (
	nethttp "net/http"

	"printq/http/wire"
	"printq/printer/site/tunnel"
)

// Tunnels takes the connections of the agents of sites, as a sitehub.Hub does.
type Tunnels interface {
	// ServeTunnel returns when the tunnel has ended. It calls known when the connection is no longer a stranger's.
	ServeTunnel(w nethttp.ResponseWriter, r *nethttp.Request, known func())
}

// serveTunnel needs none of the checks of other requests, because a tunnel has its own TLS and gives no rights in the API. So it passes
// proxies that end TLS, under any name. It counts among the clients' connections only until it is known to be a site's.
func (s *Server) serveTunnel(w nethttp.ResponseWriter, r *nethttp.Request) {
	guest := wire.From(r.Context()).Guest()
	if guest != nil && guest.Refused != nil {
		tunnel.Decline(w, nethttp.StatusServiceUnavailable, guest.Refused)
		return
	}
	s.options.Tunnels.ServeTunnel(w, r, guest.Leave)
}
