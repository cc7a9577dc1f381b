package http

import (
	"io"
	nethttp "net/http"
	"strings"

	"printq/http/internal/call"
)

// isIPP reports whether r is an IPP request, which the content type identifies on any path (RFC 8010 §3.4.1). Below
// /v1, such a body is a document.
func isIPP(r *nethttp.Request) bool {
	return r.Method == nethttp.MethodPost && strings.HasPrefix(strings.ToLower(r.Header.Get("Content-Type")), "application/ipp") &&
		!strings.HasPrefix(r.URL.Path, "/v1/")
}

func (s *Server) serveIPP(w *call.Response, r *nethttp.Request) error {
	r.Body = struct {
		io.Reader
		io.Closer
	}{s.member.OpenBody(w, r), r.Body}
	s.options.IPP.ServeHTTP(w, r)
	return nil
}
