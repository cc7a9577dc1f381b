package printers

import (
	"context"
	"fmt"
	nethttp "net/http"
	"slices"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue/queuepb"
)

// redirect lets the devices of another printer print a printer's jobs, or ends that.
func (h *Handler) redirect(w *call.Response, r *nethttp.Request) error {
	var body api.Redirect
	return h.actPrinter(w, r, &body, &body.Cause, func(name string, c *queuepb.Cause) (*queuepb.Command, error) {
		if body.Back == (body.To != "") {
			return nil, call.Invalid(`say either where the jobs go, {"to":"NAME"}, or that they come back, {"back":true}`)
		}
		if err := call.CheckText("to", body.To); err != nil {
			return nil, err
		}
		m := &queuepb.RedirectPrinter{Name: name, To: h.PrinterNamed(body.To), Cause: c}
		cmd := &queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: m}}
		if body.Back || body.Force || !access.From(r.Context()).MayOperate(m.To) { // that refusal comes first
			return cmd, nil
		}
		return cmd, h.checkLanguage(r.Context(), m)
	})
}

// promote returns the command by which an alias takes over the devices of its base.
func promote(name string, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PromoteAlias{PromoteAlias: &queuepb.PromoteAlias{Name: name, Cause: c}}}
}

// checkLanguage refuses a redirect to a printer that is sent whatever arrives: it would print a label's code as text. Other
// printers hold the jobs that they cannot read.
func (h *Handler) checkLanguage(ctx context.Context, m *queuepb.RedirectPrinter) error {
	if _, err := h.Barrier(ctx); err != nil {
		return err
	}
	to, err := h.node.Printer(m.To)
	if err != nil {
		return err
	}
	if m.To == m.Name || to.Route.At != "" || slices.Contains(to.Route.RedirectedFrom, m.Name) || !intake.For(to).TakesAnything() {
		return nil // the queue has the last word
	}
	return call.Invalid("printq does not know which language printer %s speaks, so jobs for %s could come out as garbage: "+
		"add speaks= to its device, or force the redirect (--force) if both are of the same kind", m.To, m.Name)
}

// redirectWarnings names the jobs of a redirected printer that do not come out at the other one.
func redirectWarnings(p *node.PrinterStatus) (warnings []api.Warning) {
	if !p.Route.Redirected {
		return nil
	}
	warn := func(code, format string, args ...any) {
		warnings = append(warnings, api.Warning{Code: code, Message: fmt.Sprintf(format, args...)})
	}
	for _, id := range p.Route.Staying {
		warn("job-stays", "job %d follows only if its device says that none of it came out. If it stays and cannot end there, look at the paper, "+
			"and printq job show %[1]d says how it can go on", id)
	}
	if p.Held > 0 {
		warn("jobs-held", "held jobs (%d) stay held: printq jobs --printer %s says why", p.Held, p.Name)
	}
	if by := p.PausedBy(); by != "" {
		warn("redirect-paused", "no job begins while %s is paused: run printq printer resume %[1]s", by)
	}
	switch {
	case len(p.Devices) > 0:
	case !p.Route.OnlyHolds:
		warn("redirect-no-device", "%s has no device, so no job prints: give it one, or redirect to another printer", p.Route.At)
	case p.Pending > 0:
		warn("redirect-no-device", "%s has no device, and holds only new jobs for their owners: those that wait already (%d) do not print "+
			"until you move them, or end the redirect", p.Route.At, p.Pending)
	}
	if lost := intake.For(p).LostFormats(); len(lost) > 0 {
		warn("formats-differ", "%s does not take %s: such jobs are held or refused", p.Route.At, strings.Join(lost, ", "))
	}
	return warnings
}
