package member

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http/raw"
	"printq/internal/memlimit"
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

// rawAlarmTime is how long a refused raw job is an alarm.
const rawAlarmTime = time.Hour

// rawAlarms name the printers with recent refusals, and report jobs that are stalled in their sockets.
func rawAlarms(byPrinter map[string]raw.Refusals, now time.Time) (alarms []string) {
	for _, printer := range slices.Sorted(maps.Keys(byPrinter)) {
		if r := byPrinter[printer]; r.Count > 0 && now.Sub(r.Time) < rawAlarmTime {
			outcome, advice := "was refused", ""
			loss := lossOf(r.Cause)
			if loss.mayPrint() {
				outcome, advice = "was left unconfirmed", ". It may still print: "+checkFirst
			}
			if loss.later {
				advice += ". Also, " + laterJobsLost
			}
			alarms = append(alarms, fmt.Sprintf("a raw job from %s for %s %s at %s (%d since the start), and its sender may not know: %v%s",
				r.Host, printer, outcome, r.Time.UTC().Format("15:04:05 UTC"), r.Count, r.Cause, advice))
		}
	}
	if memlimit.Stalled() {
		alarms = append(alarms, "memory is low: raw or LPD jobs have waited more than a minute to be received; cancel waiting jobs, or give this member more memory")
	}
	return alarms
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
