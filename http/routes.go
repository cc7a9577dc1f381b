package http

import (
	"fmt"
	nethttp "net/http"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"printq/http/access"
	"printq/http/rest/call"
	"printq/http/rest/stream"
)

// routes returns the whole API: the routes of each subject, and those of the server itself.
// IPP requests bypass it; see serveHTTP.
func (s *Server) routes() []call.Route {
	own := []call.Route{
		{Methods: "GET HEAD", Path: "/", Handle: s.root},
		{Methods: "GET HEAD", Path: "/console/", Handle: s.consoleFile},
		{Methods: "GET HEAD", Path: "/console/{file}", Handle: s.consoleFile},
		{Methods: "GET HEAD", Path: "/console/{folder}/{file}", Handle: s.consoleFile},

		{Methods: "GET HEAD", Path: "/livez", Handle: s.livez},
		{Methods: "GET HEAD", Path: "/readyz", Handle: s.readyz},
		{Methods: "GET HEAD", Path: "/metrics", Handle: s.scrape},
		{Methods: "GET HEAD", Path: "/openapi.json", Handle: s.openapi},
		{Methods: "GET HEAD", Path: "/icons/{icon}", Handle: s.icon},
		{Methods: "GET HEAD", Path: "/printers/{printer}.ppd", Handle: s.ppd},
		{Methods: "GET HEAD", Path: "/ipp/print/{printer}.ppd", Handle: s.ppd},
		{Methods: "GET HEAD", Path: "/ca.pem", Handle: s.authority},
	}
	// The router tries them in this order, so submits come first.
	return slices.Concat(s.submit.Routes(), s.jobs.Routes(), s.printers.Routes(), s.checks.Routes(), s.people.Routes(), s.cluster.Routes(),
		s.sites.Routes(), s.stream.Routes(), s.usage.Routes(), own)
}

// newRouter returns the handler for all routes, or an error if package access does not say who may use one of them.
func (s *Server) newRouter() (*router, error) {
	m := &router{routes: mux.NewRouter()}
	for _, route := range s.routes() {
		h := s.member.Wrap(route.Path, s.limitOf(route.Path), s.member.Admit(route.Path, route.Handle))
		for _, method := range strings.Fields(route.Methods) {
			if _, ok := access.Route(method, route.Path); !ok {
				return nil, fmt.Errorf("http: the table of package access has no right for %s %s", method, route.Path)
			}
		}
		m.handle(route, h)
	}
	m.unmatched = s.member.Wrap(noRoute, nil, func(_ *call.Response, r *nethttp.Request) error {
		if methods := m.allowed(r); len(methods) > 0 {
			return &call.MethodError{Allow: methods}
		}
		return fmt.Errorf("%w: %s: see /openapi.json", call.ErrNoRoute, r.URL.Path)
	})
	return m, nil
}

// noRoute is the route label of the metrics for requests that match no route.
const noRoute = "none"

// limitOf returns the limit that requests for path count against. Health checks have none, so that a busy member
// still answers them.
func (s *Server) limitOf(path string) *call.Limit {
	switch path {
	case call.LogPath, stream.WatchPath:
		return s.tails
	case "/livez", "/readyz", "/metrics":
		return nil
	}
	return s.requests
}
