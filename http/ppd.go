package http

import (
	"fmt"
	nethttp "net/http"

	"printq/http/rest/call"
)

// ppd answers with a printer's PPD. libcups asks for it at the printer's URI, and GTK below /printers. It depends on what
// devices report, so it has no time of modification, and If-Modified-Since is ignored.
func (s *Server) ppd(w *call.Response, r *nethttp.Request) error {
	if s.options.PPD == nil {
		return fmt.Errorf("%w: %s: this member does not speak IPP", call.ErrNoRoute, r.URL.Path)
	}
	if err := s.member.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	p, err := s.node.Printer(r.PathValue("printer"))
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-cache")
	w.Send(nethttp.StatusOK, "application/vnd.cups-ppd", s.options.PPD(p))
	return nil
}
