package printers

import (
	"cmp"
	"context"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/printer/hostaddr"
	"printq/queue"
)

// Detection finds out what is at an address. Each function may be nil.
type Detection struct {
	Local  func(ctx context.Context, address string) (api.Detection, error)
	AtSite func(ctx context.Context, site, address string) (api.Detection, error)
}

// detectPrinter answers what the leader or the agent of a site finds at an address. It needs the right to set a device, which contacts the address, too.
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
	found, err := h.examine(r.Context(), body.Site, strings.TrimSpace(body.Address))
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

// examine asks the leader, or the agent of a site, what is at an address.
func (h *Handler) examine(ctx context.Context, site, address string) (api.Detection, error) {
	switch {
	case site == "" && h.detect.Local != nil:
		return h.detect.Local(ctx, address)
	case site != "" && h.detect.AtSite != nil:
		if err := queue.CheckSiteName(site); err != nil {
			return api.Detection{}, call.AsInvalid(err)
		}
		return h.detect.AtSite(ctx, site, address)
	}
	return api.Detection{}, fmt.Errorf("%w: this member has no devices", call.ErrNoRoute)
}

func (h *Handler) hasRoleAt(c *access.Caller, printer string) bool {
	return c.MayPrint(printer) || c.MayAudit(printer) ||
		h.Access.Enter(c, access.Operate, printer) == nil || h.Access.Enter(c, access.Admin, printer) == nil
}
