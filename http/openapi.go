package http

import (
	_ "embed"
	nethttp "net/http"

	"printq/http/rest/call"
)

// openapiJSON describes the API as OpenAPI 3.1. Tests compare it with the routes and with real responses.
//
//go:embed openapi.json
var openapiJSON []byte

func (s *Server) openapi(w *call.Response, _ *nethttp.Request) error {
	w.Header().Set("Cache-Control", "no-cache")
	w.Send(nethttp.StatusOK, "application/json", openapiJSON)
	return nil
}
