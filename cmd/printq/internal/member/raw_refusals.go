package member

import (
	"github.com/prometheus/client_golang/prometheus"

	"printq/http/raw"
)

// rawRefusals returns the raw jobs that this member has refused, by printer. A printer may have several ports.
func (m *Member) rawRefusals() map[string]raw.Refusals {
	byPrinter := map[string]raw.Refusals{}
	for i, server := range m.raw {
		latest, other := server.Refusals(), byPrinter[m.Raw[i].Printer]
		if other.Time.After(latest.Time) {
			latest, other = other, latest
		}
		latest.Count += other.Count
		byPrinter[m.Raw[i].Printer] = latest
	}
	return byPrinter
}

// rawMetrics exports how many raw jobs were refused.
type rawMetrics struct {
	refusals func() map[string]raw.Refusals
}

var rawRefusedDesc = prometheus.NewDesc("printq_raw_refused_total",
	"Jobs that arrived over raw TCP and were not committed. Their senders may have reported success.", []string{"printer"}, nil)

func (rawMetrics) Describe(ch chan<- *prometheus.Desc) { ch <- rawRefusedDesc }

func (m rawMetrics) Collect(ch chan<- prometheus.Metric) {
	for printer, r := range m.refusals() {
		ch <- prometheus.MustNewConstMetric(rawRefusedDesc, prometheus.CounterValue, float64(r.Count), printer)
	}
}
