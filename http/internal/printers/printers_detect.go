package printers

import (
	"cmp"
	"context"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/internal/call"
	"printq/internal/hostaddr"
	"printq/queue"
)

// A DetectFunc finds out what is at an address.
type DetectFunc = func(ctx context.Context, address string) (api.Detection, error)

// detectPrinter answers what the leader finds at an address. It needs the right to set a device, which contacts the address, too.
func (h *Handler) detectPrinter(w *call.Response, r *nethttp.Request) error {
	var body api.Detect
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	caller := access.From(r.Context())
	if body.Printer == "*" { // to the gate that means any one printer
		body.Printer = ""
	}
	if err := cmp.Or(call.CheckText("the printer's name", body.Printer), h.Access.Enter(caller, access.Admin, body.Printer)); err != nil {
		return err
	}
	if _, _, err := hostaddr.Parse(body.Address); err != nil {
		return call.AsInvalid(err)
	}
	if h.detect == nil {
		return fmt.Errorf("%w: this server has no devices", call.ErrNoRoute)
	}
	if err := h.CheckVersion(r.Context(), queue.ConfirmVersion); err != nil { // older members could not drive what it proposes
		return err
	}
	found, err := h.detect(r.Context(), strings.TrimSpace(body.Address))
	if r.Context().Err() != nil {
		return call.ErrClientGone
	} else if err != nil {
		return err
	}
	if found.UsedBy != "" && h.hasRoleAt(caller, found.UsedBy) {
		found.Summary = fmt.Sprintf("The printer %s has this device already, so it was not contacted.", found.UsedBy)
	} else {
		found.UsedBy = ""
	}
	return w.JSON(nethttp.StatusOK, found)
}

func (h *Handler) hasRoleAt(c *access.Caller, printer string) bool {
	return c.MayPrint(printer) || c.MayAudit(printer) ||
		h.Access.Enter(c, access.Operate, printer) == nil || h.Access.Enter(c, access.Admin, printer) == nil
}
