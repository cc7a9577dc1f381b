package http

import nethttp "net/http"

// A handler answers one request. It may return an error instead, as long as it has not written anything.
type handler func(w *response, r *nethttp.Request) error

// A route is a path of the API with the methods that it supports.
type route struct {
	methods string // separated by spaces
	path    string
	handle  handler
}
