package printers

import (
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// sign answers with the QR code that opens a printer's release page at the given server.
func (h *Handler) sign(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "server")
	server, err := call.QRServer(q.Text("server"))
	q.Fail(err)
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	p, err := h.node.Printer(r.PathValue("printer"))
	if err != nil {
		return err
	}
	sign := api.Sign{URL: server + "/console/#/release/" + p.Name}
	if sign.Modules, err = call.QRModules(sign.URL, call.QROnPaper); err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, sign)
}

// keepRelease fills in the printer's hold_for_release if a PUT leaves it out. It also returns the condition for the command, which
// ensures that the kept value is still current. If the printer fails the client's condition, it returns that condition.
func (h *Handler) keepRelease(name string, body api.PrinterSettings, asked *queuepb.Precondition) (api.PrinterSettings, *queuepb.Precondition) {
	var old *queue.Printer
	if p, err := h.node.Printer(name); err == nil {
		old = p.Printer
	}
	if body.HoldForRelease != "" {
		return body, asked
	}
	body.HoldForRelease = time.Duration(old.GetSettings().GetHoldForRelease()).String()
	if queue.Unmet(asked, name, old) != nil {
		return body, asked
	}
	return body, unchanged(old)
}

// releaseWarnings says when a printer's jobs are held because of another printer's setting.
func releaseWarnings(p *node.PrinterStatus) (warnings []api.Warning) {
	if by := p.Route.HeldBy; by != "" && by != p.Name {
		warnings = append(warnings, api.Warning{Code: "held-by-route", Message: fmt.Sprintf(
			"new jobs wait until they are released, because printer %s holds them", by)})
	}
	return warnings
}
