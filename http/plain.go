package http

import (
	"context"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/rest/call"
	"printq/http/wire"
	"printq/node"
)

// authority answers with the certificate that clients have to trust.
func (s *Server) authority(w *call.Response, r *nethttp.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), s.options.ReadTimeout)
	defer cancel()
	a, err := s.node.Authority(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", node.ErrNoQuorum, err)
	}
	w.Send(nethttp.StatusOK, "application/x-pem-file", a.Certificate())
	return nil
}

// checkEncrypted gives a request its TLS state. It refuses requests that other hosts send without TLS, except those of IPP clients
// in a network that may do so. These it returns marked as plain.
func (s *Server) checkEncrypted(r *nethttp.Request) (*nethttp.Request, error) {
	if c := wire.From(r.Context()); c != nil && c.TLS() != nil {
		r.TLS = c.TLS()
	}
	if r.TLS != nil || s.options.Insecure || onSocket(r) || IsLoopback(r.RemoteAddr) {
		return r, nil
	}
	advice := ""
	if r.Header.Get("Authorization") != "" {
		advice = ". Others may have read the access token in this request: revoke it"
	} else if s.isForPrinting(r) && s.options.Access.AllowsPlain(r) {
		return access.Plain(r), nil
	} else if isFromAddressBar(r) {
		advice = ". If a proxy passes this request on, the proxy must use TLS to connect to printq, too, or pass TLS through"
	}
	return r, fmt.Errorf("%w: use https://%s, or ipps:// to print%s", call.ErrPlain, r.Host, advice)
}

// isFromAddressBar reports whether a browser asks for a page. A request with a token gets the error instead, which says to revoke it.
func isFromAddressBar(r *nethttp.Request) bool {
	asksForPage := r.Method == nethttp.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html")
	return asksForPage && r.Host != "" && r.Header.Get("Authorization") == "" && !strings.HasPrefix(r.URL.Path, "/v1/") && !isProbe(r)
}

// isDirect reports whether a browser has itself connected to this member without TLS. If a proxy has ended its TLS instead, a
// redirect to https:// would come back here forever.
func (s *Server) isDirect(r *nethttp.Request) bool {
	for _, name := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto"} {
		if r.Header.Get(name) != "" {
			return false
		}
	}
	// Browsers send Fetch Metadata only to https:// and to loopback. That exposes a proxy with this member's name and port.
	usedTLS := r.Header.Get("Sec-Fetch-Mode") != "" && !IsLoopback(r.Host)
	return !usedTLS && s.guard.hasOwnPort(r) && s.guard.check(r) == nil
}

// isForPrinting reports whether a request is one that IPP clients need: an operation, a printer's icon or its PPD.
func (s *Server) isForPrinting(r *nethttp.Request) bool {
	if isIPP(r) {
		return s.ipp != nil
	}
	match := s.router.match(r.Method, cleanPath(r.URL.EscapedPath()))
	if match == nil {
		return false
	}
	route, _ := match.Route.GetPathTemplate() // every route has one
	return strings.HasPrefix(route, "/icons/") || strings.HasSuffix(route, ".ppd")
}

// A plainWriter answers a request that came without TLS. It turns a demand for a password, which the client would send in the
// clear, into a demand for TLS. CUPS then repeats the request over TLS, where it is asked for the password.
type plainWriter struct{ nethttp.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w plainWriter) WriteHeader(status int) {
	if status == nethttp.StatusUnauthorized {
		status = nethttp.StatusUpgradeRequired
		w.Header().Del("WWW-Authenticate")
		call.AskForTLS(w.Header())
	}
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController find the connection.
func (w plainWriter) Unwrap() nethttp.ResponseWriter { return w.ResponseWriter }
