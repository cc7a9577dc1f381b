package call

import (
	nethttp "net/http"
	"net/url"
	"slices"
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
	case path == LogPath:
		r.SetPathValue("printer", m.logPrinter(r.URL.Query()))
	}
}

// LogSearch lists the parameters that make a request for the log a search.
var LogSearch = []string{"since", "until", "user", "people", "type", "order", "related"}

// logPrinter returns the printer at which a reader of the log must be an auditor. For a search or a pattern any will do, since
// the handler checks each line. The plain log is whole or refused: programs verify its chain.
func (m *Member) logPrinter(q url.Values) string {
	name := q.Get("printer")
	if strings.HasSuffix(name, "*") || name == "" && slices.ContainsFunc(LogSearch, q.Has) {
		return "*"
	}
	return m.PrinterNamed(name)
}

// RoleNamed returns a role such as submit:LABELS with the printer's real name.
func (m *Member) RoleNamed(role string) string {
	if name, printer, ok := strings.Cut(role, ":"); ok {
		return name + ":" + m.PrinterNamed(printer)
	}
	return role
}
