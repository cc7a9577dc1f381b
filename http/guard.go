package http

import (
	"cmp"
	"fmt"
	"net"
	nethttp "net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"printq/http/rest/call"
	"printq/internal/connect"
)

// A guard rejects requests that a browser sends on behalf of another site's page. The Host header exposes a page whose
// name was made to resolve to this server's address (DNS rebinding), and the Origin header exposes any other.
type guard struct {
	any bool // accept every Host
	// The allowed names, in lower case and without port.
	names map[string]bool
	// The HOST:PORT of allowed names that came with a port, such as a proxy's.
	places map[string]bool
	// The ports that this server listens on, as text.
	ports sync.Map
	// The origins of applications, whose pages may use the server with an access token.
	applications map[string]bool
	// isMember reports whether an origin is another member, whose pages go on here when it has died.
	isMember func(origin string) bool
}

func newGuard(allowed []string) *guard {
	g := &guard{names: make(map[string]bool), places: make(map[string]bool)}
	for _, name := range allowed {
		if name == "*" {
			g.any = true
		}
		g.names[strings.ToLower(connect.HostOf(name))] = true
		g.places[strings.ToLower(name)] = true
	}
	return g
}

// listensOn notes one of the server's own ports.
func (g *guard) listensOn(addr net.Addr) {
	if _, port, err := net.SplitHostPort(addr.String()); err == nil {
		g.ports.Store(port, true)
	}
}

// hasOwnPort reports whether the Host of a request names a port of this server, or the one to which the client has connected.
func (g *guard) hasOwnPort(r *nethttp.Request) bool {
	_, port, _ := net.SplitHostPort(r.Host) // empty if there is none
	_, own := g.ports.Load(port)
	local, ok := r.Context().Value(nethttp.LocalAddrContextKey).(*net.TCPAddr)
	return own || ok && strconv.Itoa(local.Port) == port
}

func (g *guard) check(r *nethttp.Request) error {
	if onSocket(r) {
		return nil // browsers cannot reach it
	}
	// Only HTTP/1.0 requests lack a Host, and browsers do not send those.
	if !g.any && r.Host != "" && !g.isLocal(connect.HostOf(r.Host), r) {
		return fmt.Errorf("%w: %q is not a name of this member: use its address, or start it with --host NAME", call.ErrForeign, r.Host)
	}
	for _, origin := range r.Header["Origin"] {
		if !g.applications[origin] && !g.isOwn(origin, r.Host) {
			return fmt.Errorf("%w: pages from %q may not use this member: open the page under the member's own address, "+
				"or start the member with --host NAME:PORT for a proxy, or --allow-origin URL for an application", call.ErrForeign, origin)
		}
	}
	return nil
}

// isOwn reports whether pages from origin are the cluster's own.
func (g *guard) isOwn(origin, host string) bool { return g.allows(origin, host) || g.isMember(origin) }

// allows reports whether pages from origin may use the server that they address as host. The page must come from the
// same host and port, because another port belongs to another program; or from an allowed name, and there from one of
// this server's ports or the port that was allowed with the name.
func (g *guard) allows(origin, host string) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return false
	}
	name, port := strings.ToLower(u.Hostname()), cmp.Or(u.Port(), defaultPorts[u.Scheme])
	_, own := g.ports.Load(port)
	return strings.EqualFold(u.Host, host) || g.names[name] && own || g.places[net.JoinHostPort(name, port)]
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// isLocal reports whether host is a name or an address of this server.
func (g *guard) isLocal(host string, r *nethttp.Request) bool {
	ip, err := netip.ParseAddr(host)
	if err != nil {
		name := strings.ToLower(strings.TrimSuffix(host, "."))
		return name == "localhost" || g.names[name]
	}
	if ip.Unmap().IsLoopback() || g.names[host] {
		return true
	}
	local, ok := r.Context().Value(nethttp.LocalAddrContextKey).(*net.TCPAddr)
	return ok && local.AddrPort().Addr().Unmap().WithZone("") == ip.Unmap().WithZone("")
}

// onSocket reports whether a request came over the administrator's socket.
func onSocket(r *nethttp.Request) bool {
	_, socket := r.Context().Value(nethttp.LocalAddrContextKey).(*net.UnixAddr)
	return socket
}

// IsLoopback reports whether a listener on addr (host:port) can only be reached from this host. It returns false for an
// empty host and for all names but localhost.
func IsLoopback(addr string) bool { return connect.IsLoopback(addr) }
