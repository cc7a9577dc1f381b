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

// readSites reads the sites, and finds the printers for which one in trouble stands.
func (s *status) readSites(ctx context.Context, c *client.Client) error {
	var list api.Sites
	if err := c.Get(ctx, "/v1/sites", url.Values{"consistency": {"stale"}}, &list); err != nil {
		return err
	}
	s.siteSummary = sites.CountStates(list.Sites)
	s.Sites = slices.DeleteFunc(list.Sites, func(x api.Site) bool { return siteTrouble(x) == "" })
	s.behindSite = printersBehind(s.Sites, s.printers)
	return nil
}

// siteTrouble returns "refused", "absent", "cloned", or "" for a site that is none of these.
func siteTrouble(x api.Site) string {
	switch {
	case x.Refusal != "":
		return "refused"
	case x.State == "absent", x.State == "cloned":
		return x.State
	}
	return ""
}

// printersBehind returns the printers that are stopped only by one of these sites, with its name.
func printersBehind(down []api.Site, printers []api.Printer) map[string]string {
	isDown := map[string]bool{}
	byName := map[string]*api.Printer{}
	behind := map[string]string{}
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
		if at >= 0 && p.ToAdopt == "" && !slices.ContainsFunc(devices, otherCause) {
			behind[p.Name] = devices[at].Site
		}
	}
	return behind
}

// waitingAt returns the jobs that wait for a site, or -1 if the member does not say.
func waitingAt(x api.Site) int { return *cmp.Or(x.WaitingJobs, new(-1)) }

// jobsInWords takes a result of waitingAt, or a sum of them.
func jobsInWords(n int) string {
	if n < 0 {
		return "an unknown number of jobs"
	}
	return cli.Counted(n, "job")
}

// siteAlarms names each site that is cloned or refused, or absent while jobs wait for it. With merge, many in one state share a line.
func (s *status) siteAlarms(merge bool) (list []string) {
	for _, state := range []string{"cloned", "refused", "absent"} {
		some := slices.DeleteFunc(slices.Clone(s.Sites), func(x api.Site) bool { return siteTrouble(x) != state || state == "absent" && waitingAt(x) == 0 })
		if !merge || len(some) <= namesShown {
			list = append(list, eachLine(some, siteLine)...)
			continue
		}
		slices.SortStableFunc(some, func(a, b api.Site) int { return waitingAt(b) - waitingAt(a) })
		jobs := 0
		for _, x := range some {
			jobs += waitingAt(x)
		}
		advice := "printq site list --state " + state
		if state == "refused" {
			advice = "upgrade their agents to " + queue.OldestRelease + " or later"
		}
		list = append(list, fmt.Sprintf("%d sites are %s, with %s waiting: %s: %s", len(some), state,
			jobsInWords(jobs), cli.FirstNames(eachLine(some, func(x *api.Site) string { return x.Name }), namesShown), advice))
	}
	return list
}

func siteLine(x *api.Site) string {
	text := fmt.Sprintf("site %s is %s", x.Name, siteTrouble(*x))
	if x.State == "absent" {
		text += " (since " + x.AbsentSince.Local().Format(time.DateTime) + ")"
	}
	if len(x.Printers) > 0 {
		text += fmt.Sprintf(", with %s waiting for %s", jobsInWords(waitingAt(*x)), cli.FirstNames(x.Printers, namesShown))
	}
	return text + ": " + sites.Remedy(x)
}
