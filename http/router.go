package http

import (
	nethttp "net/http"
	"net/url"
	"path"
	"strings"

	"github.com/gorilla/mux"

	"printq/http/rest/call"
)

// A router finds the handler of a request with gorilla/mux. Released versions treat escapes, unclean paths and requests
// without a path as net/http's ServeMux does. mux.Router.ServeHTTP does not, so the router answers these itself.
type router struct {
	routes    *mux.Router
	list      []*mux.Route // the same routes, in their order
	unmatched nethttp.Handler
}

func (m *router) handle(r call.Route, h nethttp.Handler) {
	m.list = append(m.list, m.routes.Handle(r.Path, h).Methods(strings.Fields(r.Methods)...))
}

// ServeHTTP passes r to the handler of its route, which finds the variables of the path in r.PathValue.
func (m *router) ServeHTTP(w nethttp.ResponseWriter, r *nethttp.Request) {
	escaped := r.URL.EscapedPath()
	clean := cleanPath(escaped)
	var match *mux.RouteMatch
	if clean == r.URL.Path && !strings.Contains(clean, "%") { // nearly always; it saves a second request
		match = m.matchRequest(r)
	} else {
		match = m.match(r.Method, clean)
	}
	switch {
	case r.RequestURI == "*": // net/http has already answered OPTIONS *
		if r.ProtoAtLeast(1, 1) {
			w.Header().Set("Connection", "close")
		}
		w.WriteHeader(nethttp.StatusBadRequest)
	case r.Method == nethttp.MethodConnect && escaped == "":
		w.Header().Set("Allow", strings.Join(m.allowed(r), ", "))
		nethttp.Error(w, "Method Not Allowed", nethttp.StatusMethodNotAllowed)
	case match == nil && m.match(r.Method, clean+"/") != nil:
		redirect(w, r, clean+"/")
	case clean != escaped && r.Method != nethttp.MethodConnect:
		redirect(w, r, clean)
	case match == nil:
		m.unmatched.ServeHTTP(w, r)
	default:
		for name, value := range match.Vars {
			r.SetPathValue(name, unescape(value))
		}
		match.Handler.ServeHTTP(w, r)
	}
}

// match returns the route for a method and an escaped path, or nil. Its variables are still escaped.
func (m *router) match(method, escaped string) *mux.RouteMatch {
	return m.matchRequest(requestFor(method, escaped))
}

func requestFor(method, escaped string) *nethttp.Request {
	return &nethttp.Request{Method: method, URL: &url.URL{Path: normalizeEscapes(escaped)}}
}

// matchRequest looks only at the method and at r.URL.Path.
func (m *router) matchRequest(r *nethttp.Request) *mux.RouteMatch {
	var match mux.RouteMatch
	if !m.routes.Match(r, &match) {
		return nil
	}
	return &match
}

// allowed returns the methods that the path of r supports, for the Allow header.
func (m *router) allowed(r *nethttp.Request) (methods []string) {
	clean := cleanPath(r.URL.EscapedPath())
	exact, slashed := requestFor("", clean), requestFor("", clean+"/")
	for _, route := range m.list {
		own, _ := route.GetMethods() // every route has some
		exact.Method, slashed.Method = own[0], own[0]
		if match := new(mux.RouteMatch); route.Match(exact, match) || route.Match(slashed, match) {
			methods = append(methods, own...)
		}
	}
	return methods
}

// redirect sends the client to another path with the same method, body and query.
func redirect(w nethttp.ResponseWriter, r *nethttp.Request, escaped string) {
	path, _ := url.PathUnescape(escaped) // the server has parsed it
	to := url.URL{Path: path, RawPath: escaped, RawQuery: r.URL.RawQuery}
	nethttp.Redirect(w, r, to.String(), nethttp.StatusTemporaryRedirect)
}

// cleanPath resolves the empty, "." and ".." segments of a path. It keeps a trailing slash.
func cleanPath(p string) string {
	if !strings.HasPrefix(p, "/") {
		p = "/" + p
	}
	clean := path.Clean(p)
	if clean != "/" && strings.HasSuffix(p, "/") {
		clean += "/"
	}
	return clean
}

// normalizeEscapes drops needless escapes, so that jobs%3Abatch matches jobs:batch while a%2Fb remains one segment.
func normalizeEscapes(escaped string) string {
	if !strings.Contains(escaped, "%") {
		return escaped
	}
	segments := strings.Split(escaped, "/")
	for i, segment := range segments {
		if segment = unescape(segment); segment == "/" {
			segment = "" // a slash alone is not a name
		}
		segments[i] = url.PathEscape(segment)
	}
	return strings.Join(segments, "/")
}

// unescape decodes a segment that package url has escaped, which cannot fail.
func unescape(segment string) string {
	text, _ := url.PathUnescape(segment)
	return text
}
