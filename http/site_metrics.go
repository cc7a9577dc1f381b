package http

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http/rest/view"
)

// siteMetrics exports what the records of sites say, the same on every member. A cluster may have thousands, so a site has a series of
// its own only while it cannot print.
type siteMetrics struct {
	node Node
	jobs func() view.SiteJobs
}

var (
	sitesDesc = prometheus.NewDesc("printq_sites",
		"Sites by state: invited (no agent has joined yet), joined, absent (the leader has had no tunnel for a minute) or cloned.", []string{"state"}, nil)
	siteDownDesc = prometheus.NewDesc("printq_site_down",
		"1 for each site that is absent, cloned or only invited. Other sites have no series.", []string{"site", "state"}, nil)
	siteJobsDesc = prometheus.NewDesc("printq_site_waiting_jobs", "Pending and stopped jobs of the printers at each site that is down.", []string{"site"}, nil)
)

func (siteMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- sitesDesc
	ch <- siteDownDesc
	ch <- siteJobsDesc
}

func (m siteMetrics) Collect(ch chan<- prometheus.Metric) {
	counts := map[string]float64{"invited": 0, "joined": 0, "absent": 0, "cloned": 0}
	jobs := sync.OnceValue(m.jobs)
	for _, record := range m.node.Access().Sites().All() {
		s := view.SiteOf(record)
		counts[s.State]++
		if s.State != "joined" {
			ch <- prometheus.MustNewConstMetric(siteDownDesc, prometheus.GaugeValue, 1, s.Name, s.State)
			if n, known := jobs()[s.Name]; known {
				ch <- prometheus.MustNewConstMetric(siteJobsDesc, prometheus.GaugeValue, float64(n), s.Name)
			}
		}
	}
	for state, n := range counts {
		ch <- prometheus.MustNewConstMetric(sitesDesc, prometheus.GaugeValue, n, state)
	}
}
