package sites

import (
	"context"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/http/sitehub"
	"printq/queue"
)

// leaderTimeout is how long a read waits for the leader to tell its tunnels.
const leaderTimeout = 2 * time.Second

func (h *Handler) sites(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	sites, err := h.describe(r.Context(), h.Node.Access().Sites().All())
	if err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, api.Sites{Sites: sites})
}

func (h *Handler) site(w *call.Response, r *nethttp.Request) error {
	name := r.PathValue("site")
	if err := queue.CheckSiteName(name); err != nil {
		return err
	}
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	record := h.Node.Access().Sites().ByName(name)
	if record == nil {
		return &queue.Refusal{Code: "no-site", Values: []string{name}}
	}
	sites, err := h.describe(r.Context(), []*queue.Site{record})
	if err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, sites[0])
}

// describe returns sites with their printers and tunnels.
func (h *Handler) describe(ctx context.Context, records []*queue.Site) ([]api.Site, error) {
	sites := make([]api.Site, len(records))
	if len(records) == 0 {
		return sites, nil
	}
	printers, err := h.printersBySite()
	if err != nil {
		return nil, err
	}
	tunnels, known := h.tunnels(ctx)
	jobs := h.jobs()
	for i, record := range records {
		s := &sites[i]
		*s = view.SiteOf(record)
		s.Printers, s.WaitingJobs = append([]string{}, printers[s.Name]...), jobs.At(s.Name)
		if s.State != "joined" && s.State != "absent" {
			continue
		}
		t, seen := tunnels[s.Name]
		s.From, s.Software = t.From, t.Software
		s.Refusal = t.Refusal
		if seen && t.Refusal == "" { // a site that has a tunnel again is absent in its record for a moment longer
			s.State, s.AbsentSince = "connected", time.Time{}
			s.ConnectedSince = t.Since.UTC()
			s.System = t.System
		} else if known && s.State == "joined" {
			s.State = "connecting"
		}
	}
	return sites, nil
}

// tunnels returns those of the leader, if it tells them in time.
func (h *Handler) tunnels(ctx context.Context) (bySite map[string]sitehub.Connection, known bool) {
	if h.connections == nil {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	bySite, err := h.connections(ctx)
	return bySite, err == nil
}

// printersBySite returns the names of the printers that have a device at each site.
func (h *Handler) printersBySite() (map[string][]string, error) {
	printers, err := h.node.PrinterSettings()
	bySite := map[string][]string{}
	for i := range printers {
		p := &printers[i]
		for _, d := range p.OwnDevices() {
			if site := queue.SiteOf(d.Uri); site != "" {
				bySite[site] = append(bySite[site], p.Name)
			}
		}
	}
	for site, names := range bySite {
		bySite[site] = slices.Compact(names) // a pool may have several devices there
	}
	return bySite, err
}
