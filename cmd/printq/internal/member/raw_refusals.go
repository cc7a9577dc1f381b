package member

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http/raw"
	"printq/node"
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

// rawAlarms name the printers with recent refusals.
func rawAlarms(byPrinter map[string]raw.Refusals, now time.Time) (alarms []string) {
	for _, printer := range slices.Sorted(maps.Keys(byPrinter)) {
		if r := byPrinter[printer]; r.Count > 0 && now.Sub(r.Time) < rawAlarmTime {
			if errors.Is(r.Cause, node.ErrUnknown) { // its own text is for clients that have idempotency keys
				r.Cause = fmt.Errorf("%w: check the printer's jobs before it is sent again. "+
					"It can still appear there until the cluster has accepted a later job", node.ErrUnknown)
			}
			alarms = append(alarms, fmt.Sprintf("a raw job from %s for %s was refused at %s (%d since the start), and its sender may not know: %v",
				r.Host, printer, r.Time.UTC().Format("15:04:05 UTC"), r.Count, r.Cause))
		}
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
