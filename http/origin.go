package http

import (
	nethttp "net/http"
	"net/url"
	"slices"
	"strings"

	"printq/http/api"
	"printq/queue"
)

// A page goes on at another member when its own has died. That is another origin for the browser, which then asks
// whether the page may read the answers (the CORS protocol, https://fetch.spec.whatwg.org/#http-cors-protocol). Cookies
// do not travel: the page shows a pass.

// admitPage allows the page that sent a request to read the response; the guard has accepted its origin. If the request is a
// preflight, which only asks for this permission, admitPage answers it and returns true.
func (s *Server) admitPage(w nethttp.ResponseWriter, r *nethttp.Request) (answered bool) {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return false
	}
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", strings.Join([]string{"ETag", api.HeaderIndex, api.HeaderTerm, api.HeaderMember, api.HeaderRepeated}, ", "))
	h.Add("Vary", "Origin")
	if r.Method != nethttp.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE")
	h.Set("Access-Control-Allow-Headers", "Authorization, Content-Type, If-Match, If-None-Match, "+api.HeaderKey)
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(nethttp.StatusNoContent)
	return true
}

// isMember reports whether an origin is the address of a member of this cluster.
func (s *Server) isMember(origin string) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return false
	}
	return slices.ContainsFunc(s.clientAddresses(), func(addr string) bool {
		return strings.EqualFold(u.Host, addr) || IsLoopback(u.Host) && IsLoopback(addr) && samePort(u.Host, addr)
	})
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

func samePort(a, b string) bool {
	return a[strings.LastIndexByte(a, ':')+1:] == b[strings.LastIndexByte(b, ':')+1:]
}
