package http

import (
	"io"
	nethttp "net/http"
	"strings"

	"printq/http/rest/call"
	"printq/http/wire"
)

// IPP answers IPP requests, as an ipp.Handler does.
type IPP interface {
	ServeIPP(w nethttp.ResponseWriter, r *nethttp.Request, client wire.Client)
}

// isIPP reports whether r is an IPP request, which the content type identifies on any path (RFC 8010 §3.4.1). Below
// /v1, such a body is a document.
func isIPP(r *nethttp.Request) bool {
	return r.Method == nethttp.MethodPost && strings.HasPrefix(strings.ToLower(r.Header.Get("Content-Type")), "application/ipp") &&
		!strings.HasPrefix(r.URL.Path, "/v1/")
}

func (s *Server) serveIPP(w *call.Response, r *nethttp.Request) error {
	r.Body = ippBody{s.member.OpenBody(w, r), r.Body, wire.PlaceOf(r.Context())}
	s.options.IPP.ServeIPP(w, r, w.Client())
	return nil
}

// An ippBody reports its end to the connection's place. net/http keeps reading after that, which would look like an idle client.
type ippBody struct {
	io.Reader
	io.Closer
	place *wire.Place
}

func (b ippBody) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err == io.EOF {
		b.place.Complete()
	}
	return n, err
}
