package checks

import (
	nethttp "net/http"
	"strings"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/check"
	"printq/printer/profile"
	"printq/printer/uri"
	"printq/queue"
	"printq/queue/queuepb"
)

// start makes the job of a check.
func (h *Handler) start(w *call.Response, r *nethttp.Request) error {
	var body api.CheckRequest
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	m := &queuepb.CheckPrinter{Printer: r.PathValue("printer"), Key: r.Header.Get(api.HeaderKey), Cause: cause}
	if err := call.CheckKey(m.Key); err != nil {
		return err
	}
	if err := h.Read(w, r, new(call.Query)); err != nil {
		return err
	}
	p, err := h.node.Printer(m.Printer)
	if err != nil {
		return err
	}
	if m.Device, err = deviceOf(p, body.Device); err != nil {
		return err
	}
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_CheckPrinter{CheckPrinter: m}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	if answer.Repeated {
		w.Header().Set(api.HeaderRepeated, "true")
	}
	job, err := h.node.Job(answer.Job)
	if err != nil {
		return err
	}
	return show(w, nethttp.StatusOK, job, api.Check{})
}

// deviceOf returns the device to check. Its URI may be given without the options.
func deviceOf(p *node.PrinterStatus, device string) (id uint64, err error) {
	if base := p.Settings.AliasOf; base != "" {
		return 0, &queue.Refusal{Code: "check-alias", Values: []string{p.Name, base}}
	}
	var all []string
	var found []*queue.Device
	for _, d := range p.OwnDevices() {
		all = append(all, d.Uri)
		if device == "" || device == d.Uri || device == uri.Base(d.Uri) {
			found = append(found, d)
		}
	}
	switch {
	case len(all) == 0:
		return 0, call.Impossible("printer %s has no device to check", p.Name)
	case len(found) == 0:
		return 0, call.Invalid("printer %s has no device with that URI: --device takes one of %s", p.Name, strings.Join(all, ", "))
	case len(found) != 1:
		return 0, call.Invalid("say which device of printer %s to check (--device): %s", p.Name, strings.Join(all, ", "))
	}
	if err := check.Supports(profile.URI(found[0])); err != nil {
		if advice := instead(profile.URI(found[0])); advice != "" {
			return 0, call.Impossible("printer %s cannot be checked, because %s", p.Name, advice)
		}
		return 0, call.Impossible("%v", err)
	}
	return found[0].Id, nil
}

// instead says why a device cannot be checked, and what to do. It is empty if the scheme is not the cause.
func instead(uri string) string {
	const bySocket = "if the printer also has a raw port, pause this printer, so that no pages mix, add a second one with socket://HOST, check that, and remove it again"
	switch scheme, _, _ := strings.Cut(strings.ToLower(uri), ":"); scheme {
	case "tray":
		return "it is a directory, whose ledger says exactly what was printed"
	case "head":
		return "only the print agent talks to it: stop the agent, give its device to a printer of a member that reaches it, and check that"
	case "lpd":
		return "LPD reports nothing about paper; " + bySocket
	}
	return ""
}
