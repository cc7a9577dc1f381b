package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/sites"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// readSites reads the sites, and finds the printers for which an absent or cloned one stands.
func (s *status) readSites(ctx context.Context, c *client.Client) error {
	if s.Cluster.Version < queue.SiteVersion {
		return nil
	}
	var list api.Sites
	if err := c.Get(ctx, "/v1/sites", url.Values{"consistency": {"stale"}}, &list); err != nil {
		return err
	}
	s.siteSummary = sites.CountStates(list.Sites)
	s.Sites = slices.DeleteFunc(list.Sites, func(x api.Site) bool { return x.State != "absent" && x.State != "cloned" })
	s.behindSite = printersBehind(s.Sites, s.printers)
	return nil
}

// printersBehind returns the printers that are stopped only by one of these sites, with its name.
func printersBehind(down []api.Site, printers []api.Printer) map[string]string {
	isDown, byName, behind := map[string]bool{}, map[string]*api.Printer{}, map[string]string{}
	for _, x := range down {
		isDown[x.Name] = true
	}
	for i := range printers {
		byName[printers[i].Name] = &printers[i]
	}
	for i := range printers {
		p := &printers[i]
		devices := cmp.Or(byName[p.PrintsAt], p).Status
		at := slices.IndexFunc(devices, func(d api.Device) bool { return isDown[d.Site] })
		otherCause := func(d api.Device) bool { return !isDown[d.Site] && queue.Blocking(d.Reason) }
		if at >= 0 && !needsAdoption(p) && !slices.ContainsFunc(devices, otherCause) {
			behind[p.Name] = devices[at].Site
		}
	}
	return behind
}

// waitingBySite counts the waiting jobs of the printers that print at each site.
func waitingBySite(printers []api.Printer) map[string]int {
	atPrinter, atSite := map[string]int{}, map[string]int{}
	for _, p := range printers {
		atPrinter[cmp.Or(p.PrintsAt, p.Name)] += p.Pending + p.Stopped
	}
	for _, p := range printers {
		for i, d := range p.Status {
			if !slices.ContainsFunc(p.Status[:i], func(earlier api.Device) bool { return earlier.Site == d.Site }) {
				atSite[d.Site] += max(atPrinter[p.Name], p.Stopped) // a redirect leaves a begun job where it is
			}
		}
	}
	return atSite
}

// siteAlarms names each site that is cloned, or absent while jobs wait for it. With merge, many in one state share a line.
func (s *status) siteAlarms(merge bool) (list []string) {
	waiting := waitingBySite(s.printers)
	for _, state := range []string{"cloned", "absent"} {
		some := slices.DeleteFunc(slices.Clone(s.Sites), func(x api.Site) bool { return x.State != state || state == "absent" && waiting[x.Name] == 0 })
		if !merge || len(some) <= namesShown {
			list = append(list, eachLine(some, func(x *api.Site) string { return siteLine(x, waiting[x.Name]) })...)
			continue
		}
		slices.SortStableFunc(some, func(a, b api.Site) int { return waiting[b.Name] - waiting[a.Name] })
		jobs := 0
		for _, x := range some {
			jobs += waiting[x.Name]
		}
		list = append(list, fmt.Sprintf("%d sites are %s, with %s waiting: %s: printq site list --state %[2]s", len(some), state,
			cli.Counted(jobs, "job"), cli.FirstNames(eachLine(some, func(x *api.Site) string { return x.Name }), namesShown)))
	}
	return list
}

func siteLine(x *api.Site, waiting int) string {
	text := fmt.Sprintf("site %s is %s", x.Name, x.State)
	if x.State == "absent" {
		text += " (since " + x.AbsentSince.Local().Format(time.DateTime) + ")"
	}
	if len(x.Printers) > 0 {
		text += fmt.Sprintf(", with %s waiting for %s", cli.Counted(waiting, "job"), cli.FirstNames(x.Printers, namesShown))
	}
	return text + ": " + sites.Remedy(x)
}
