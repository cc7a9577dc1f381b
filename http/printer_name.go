package http

import (
	nethttp "net/http"
	"strings"
)

// printerPath is the route of a printer itself.
const printerPath = "/v1/printers/{printer}"

const logPath = "/v1/log"

// printerNamed returns the real name of a printer whose name was typed in any case.
func (s *Server) printerNamed(name string) string {
	if name == "" {
		return ""
	}
	return s.options.Access.PrinterNamed(name)
}

// resolvePrinter puts the printer's real name into a request, once, so that the check of rights and the handler see the same.
// Creating, replacing or removing a printer takes its exact name.
func (s *Server) resolvePrinter(path string, r *nethttp.Request) {
	switch name := r.PathValue("printer"); {
	case path == printerPath && (r.Method == nethttp.MethodPut || r.Method == nethttp.MethodDelete):
	case r.Method == nethttp.MethodPatch && r.Header.Get("If-None-Match") != "":
	case name != "":
		r.SetPathValue("printer", s.printerNamed(name))
	case path == logPath: // it shows only the lines of this printer
		r.SetPathValue("printer", s.printerNamed(r.URL.Query().Get("printer")))
	}
}

// roleNamed returns a role such as submit:LABELS with the printer's real name.
func (s *Server) roleNamed(role string) string {
	if name, printer, ok := strings.Cut(role, ":"); ok {
		return name + ":" + s.printerNamed(printer)
	}
	return role
}
