package member

import (
	"os"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http"
	"printq/http/notify"
	"printq/internal/connect"
	"printq/printer/reach"
)

// newNotifier makes what sends webhooks and mail, under the address rules of devices.
func (m *Member) newNotifier() error {
	addr, _ := m.announced()
	link := "https://" + addr
	if m.Insecure || http.IsLoopback(addr) {
		link = "http://" + addr
	}
	hostname, _ := os.Hostname()
	names := []string{hostname}
	for _, name := range slices.Concat(m.Hosts, []string{addr}) {
		names = append(names, connect.HostOf(name))
	}
	m.notifier = &notify.Notifier{
		Node: m.node, Member: m.ID, Policy: m.opener.Policy, Password: m.mailPassword, Link: link, Names: names, Logger: m.logger,
	}
	return nil
}

// mailPassword reads the file of secrets anew, so that a corrected password needs no restart. If the file cannot be read now,
// as while it is being edited, or lacks the password, the one from the start applies.
func (m *Member) mailPassword(scheme, user, address string) (string, error) {
	if info, err := os.Stat(m.DeviceSecrets); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return m.opener.Policy.Secret(scheme, user, address)
	}
	if secrets, err := reach.ReadSecrets(m.DeviceSecrets); err == nil {
		current, _ := reach.New(reach.Options{Secrets: secrets}) // only networks can be invalid
		if password, err := current.Secret(scheme, user, address); err == nil {
			return password, nil
		}
	}
	return m.opener.Policy.Secret(scheme, user, address)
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
