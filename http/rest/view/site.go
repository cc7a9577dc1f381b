package view

import (
	"slices"
	"time"

	"printq/http/api"
	"printq/node"
	"printq/queue"
)

// SiteOf returns what a site's record says. Only the leader knows whether one that has joined is connected.
func SiteOf(s *queue.Site) api.Site {
	optional := func(unixNano int64) time.Time {
		if unixNano == 0 {
			return time.Time{}
		}
		return TimeOf(unixNano)
	}
	site := api.Site{
		Name: s.Name, State: "joined", Added: TimeOf(s.Added), Joined: optional(s.Joined), CodeExpires: optional(s.Expires),
		AbsentSince: optional(s.AbsentSince), Addresses: s.Addresses,
	}
	switch {
	case s.Joined == 0:
		site.State = "invited"
	case s.Cloned != 0:
		site.State = "cloned"
	case s.AbsentSince != 0:
		site.State = "absent"
	}
	return site
}

// SitesOf returns the sites at which a printer has a device, or prints by an alias or a redirect.
func SitesOf(p *node.PrinterStatus) (sites []string) {
	for _, d := range slices.Concat(p.Devices, p.OwnDevices()) {
		if site := queue.SiteOf(d.Uri); site != "" && !slices.Contains(sites, site) {
			sites = append(sites, site)
		}
	}
	return sites
}

// SiteJobs has the number of jobs that wait for each site. Nil means unknown.
type SiteJobs map[string]int

// At returns api.Site.WaitingJobs.
func (j SiteJobs) At(site string) *int {
	if n, known := j[site]; known {
		return &n
	}
	return nil
}
