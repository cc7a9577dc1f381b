package member

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http"
	"printq/internal/notify"
)

// newNotifier makes what sends webhooks and mail, under the address rules of devices.
func (m *Member) newNotifier() error {
	addr, _ := m.announced()
	link := "https://" + addr
	if m.Insecure || http.IsLoopback(addr) {
		link = "http://" + addr
	}
	m.notifier = &notify.Notifier{Node: m.node, Policy: m.opener.Policy, Link: link, Logger: m.logger}
	return nil
}

// targetMetrics exports the state of each target. It is replicated, so all members say the same.
type targetMetrics struct{ notifier *notify.Notifier }

var targetFailing = prometheus.NewDesc("printq_target_failing",
	"1 if every webhook or mail for the target has failed for at least 30 seconds, else 0.", []string{"target"}, nil)

func (targetMetrics) Describe(ch chan<- *prometheus.Desc) { ch <- targetFailing }

func (m targetMetrics) Collect(ch chan<- prometheus.Metric) {
	targets, _ := m.notifier.Targets() // none while the member starts or stops
	for _, t := range targets {
		value := 0.0
		if notify.Failing(t, time.Now()) {
			value = 1
		}
		ch <- prometheus.MustNewConstMetric(targetFailing, prometheus.GaugeValue, value, t.Settings.Name)
	}
}
