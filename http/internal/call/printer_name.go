package call

import (
	nethttp "net/http"
	"strings"
)

// printerPath is the route of a printer itself.
const printerPath = "/v1/printers/{printer}"

// LogPath is the route of the log.
const LogPath = "/v1/log"

// PrinterNamed returns the real name of a printer whose name was typed in any case.
func (m *Member) PrinterNamed(name string) string {
	if name == "" {
		return ""
	}
	return m.Access.PrinterNamed(name)
}

// resolvePrinter puts the printer's real name into a request, once, so that the check of rights and the handler see the same.
// Creating, replacing or removing a printer takes its exact name.
func (m *Member) resolvePrinter(path string, r *nethttp.Request) {
	switch name := r.PathValue("printer"); {
	case path == printerPath && (r.Method == nethttp.MethodPut || r.Method == nethttp.MethodDelete):
	case r.Method == nethttp.MethodPatch && r.Header.Get("If-None-Match") != "":
	case name != "":
		r.SetPathValue("printer", m.PrinterNamed(name))
	case path == LogPath: // it shows only the lines of this printer
		r.SetPathValue("printer", m.PrinterNamed(r.URL.Query().Get("printer")))
	}
}

// RoleNamed returns a role such as submit:LABELS with the printer's real name.
func (m *Member) RoleNamed(role string) string {
	if name, printer, ok := strings.Cut(role, ":"); ok {
		return name + ":" + m.PrinterNamed(printer)
	}
	return role
}
