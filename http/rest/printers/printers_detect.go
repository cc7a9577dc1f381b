package printers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"strings"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/detect"
	"printq/printer/uri"
	"printq/queue"
)

// Detection finds out what is at an address. Each function may be nil.
type Detection struct {
	Local  func(ctx context.Context, address string) (detect.Result, error)
	AtSite func(ctx context.Context, site, address string) (detect.Result, error)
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
	if _, _, err := uri.ParseAddress(body.Address); err != nil {
		return call.AsInvalid(err)
	}
	found, err := h.examine(r.Context(), body.Site, strings.TrimSpace(body.Address))
	if r.Context().Err() != nil {
		return call.ErrClientGone
	} else if errors.Is(err, detect.ErrBusy) {
		return fmt.Errorf("%w: %w", node.ErrFull, err)
	} else if err != nil {
		return err
	}
	if found.UsedBy != "" && h.hasRoleAt(caller, found.UsedBy) {
		found.Summary = fmt.Sprintf("The printer %s has this device already, so it was not contacted.", found.UsedBy)
	} else {
		found.UsedBy = ""
	}
	return w.JSON(nethttp.StatusOK, detectionOf(found))
}

func detectionOf(r detect.Result) api.Detection {
	d := api.Detection{
		Address: r.Address, Found: r.Found, Summary: r.Summary, Model: r.Model, Languages: r.Languages,
		DPI: r.DPI, Media: r.Media, LabelLength: r.LabelLength, Device: r.Device, Promise: r.Promise,
		Candidates: []api.Candidate{}, Ask: r.Ask, Tried: []api.Probe{}, InUse: r.InUse, UsedBy: r.UsedBy,
	}
	for _, c := range r.Candidates {
		d.Candidates = append(d.Candidates, api.Candidate(c))
	}
	for _, p := range r.Tried {
		d.Tried = append(d.Tried, api.Probe(p))
	}
	return d
}

// examine asks the leader, or the agent of a site, what is at an address.
func (h *Handler) examine(ctx context.Context, site, address string) (detect.Result, error) {
	switch {
	case site == "" && h.detect.Local != nil:
		return h.detect.Local(ctx, address)
	case site != "" && h.detect.AtSite != nil:
		if err := queue.CheckSiteName(site); err != nil {
			return detect.Result{}, call.AsInvalid(err)
		}
		return h.detect.AtSite(ctx, site, address)
	}
	return detect.Result{}, fmt.Errorf("%w: this member has no devices", call.ErrNoRoute)
}

func (h *Handler) hasRoleAt(c *access.Caller, printer string) bool {
	return c.MayPrint(printer) || c.MayAudit(printer) ||
		h.Access.Enter(c, access.Operate, printer) == nil || h.Access.Enter(c, access.Admin, printer) == nil
}
