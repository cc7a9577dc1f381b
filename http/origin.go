package http

import (
	"fmt"
	"maps"
	nethttp "net/http"
	"net/url"
	"slices"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
)

// A page goes on at another member when its own has died. That is another origin for the browser, which then asks
// whether the page may read the answers (the CORS protocol, https://fetch.spec.whatwg.org/#http-cors-protocol). Cookies
// do not travel: the page shows a pass.

// admitPage allows the page that sent a request to read the response; the guard has accepted its origin. If the request is a
// preflight, which only asks for this permission, or lacks a token that it needs, admitPage answers it and returns true.
func (s *Server) admitPage(w nethttp.ResponseWriter, r *nethttp.Request) (answered bool) {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return false
	}
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", strings.Join([]string{
		api.HeaderIndex, api.HeaderTerm, api.HeaderMember, api.HeaderRepeated, api.HeaderTime, api.HeaderKeptSince, api.HeaderApproximate,
		"Location", "Retry-After", "ETag", "Content-Disposition",
	}, ", "))
	h.Add("Vary", "Origin")
	if r.Method != nethttp.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return s.guard.applications[origin] && !s.guard.isOwn(origin, r.Host) && s.refuseWithoutToken(w, r)
	}
	h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE")
	// Libraries add headers of their own, such as traceparent. None gives a page a right that its token lacks.
	h.Set("Access-Control-Allow-Headers", strings.Join(r.Header.Values("Access-Control-Request-Headers"), ", "))
	h.Add("Vary", "Access-Control-Request-Headers")
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(nethttp.StatusNoContent)
	return true
}

// refuseWithoutToken answers an application's request that has no bearer token, and returns true. Otherwise the page could act
// with the console's cookie, or with the rights of the browser's address.
func (s *Server) refuseWithoutToken(w nethttp.ResponseWriter, r *nethttp.Request) (answered bool) {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") && token != "" {
		return false
	}
	s.member.Wrap(noRoute, nil, func(*call.Response, *nethttp.Request) error {
		err := fmt.Errorf("%w: pages from %s must send the header Authorization: Bearer TOKEN", access.ErrSignIn, r.Header.Get("Origin"))
		if r.Header.Get("Accept") == api.TypeSSE {
			return fmt.Errorf("%w, which EventSource cannot: read the stream with fetch", err)
		}
		return err
	}).ServeHTTP(w, r)
	return true
}

// parseOrigins returns the origins as browsers send them: in lower case, and without a default port.
func parseOrigins(list []string) (map[string]bool, error) {
	origins := make(map[string]bool)
	for _, text := range list {
		origin := strings.ToLower(strings.TrimSuffix(text, "/"))
		u, err := url.Parse(origin)
		if err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" || origin != u.Scheme+"://"+u.Host || strings.Contains(origin, "*") {
			return nil, fmt.Errorf("an allowed origin is https://HOST or https://HOST:PORT, or the same with http, without a path or wildcard, got %q", text)
		}
		origins[strings.TrimSuffix(origin, ":"+defaultPorts[u.Scheme])] = true
	}
	return origins, nil
}

// isMember reports whether an origin is the address of a member of this cluster.
func (s *Server) isMember(origin string) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Host == "" {
		return false
	}
	return slices.ContainsFunc(s.member.ClientAddresses(), func(addr string) bool {
		return strings.EqualFold(u.Host, addr) || IsLoopback(u.Host) && IsLoopback(addr) && samePort(u.Host, addr)
	})
}

func samePort(a, b string) bool {
	return a[strings.LastIndexByte(a, ':')+1:] == b[strings.LastIndexByte(b, ':')+1:]
}

// ParseOrigin returns the origin of a web page as browsers write it.
func ParseOrigin(text string) (string, error) {
	origins, err := parseOrigins([]string{text})
	if err != nil {
		return "", err
	}
	return slices.Collect(maps.Keys(origins))[0], nil
}
