package member

import (
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"printq/queue"
)

// conditionMetrics exports what polling has found, the same on every member. A fleet has tens of thousands of supplies, so
// a device has series of its own only while it needs attention.
type conditionMetrics struct {
	conditions func() ([]queue.DeviceCondition, error)
}

// reorderLevel is the level, in percent, up to which a supply has a series.
const reorderLevel = 25

var (
	devicesDesc = prometheus.NewDesc("printq_devices",
		"Devices by what polling has found: ok, warning, blocked (it would not print), offline, or unpolled.", []string{"condition"}, nil)
	reasonDesc = prometheus.NewDesc("printq_device_reason",
		"1 for each printer-state-reasons keyword that polling has found at a device.", []string{"printer", "device", "reason"}, nil)
	supplyDesc = prometheus.NewDesc("printq_device_supply_ratio",
		"What is left of a supply, from 0 to 1. Only supplies at 0.25 or below have a series.", []string{"printer", "device", "supply"}, nil)
)

func (conditionMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- devicesDesc
	ch <- reasonDesc
	ch <- supplyDesc
}

func (m conditionMetrics) Collect(ch chan<- prometheus.Metric) {
	list, err := m.conditions()
	if err != nil { // the member is stopping
		return
	}
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	counts := map[string]float64{"ok": 0, "warning": 0, "blocked": 0, "offline": 0, "unpolled": 0}
	for _, d := range list {
		counts[summary(d.Condition)]++
		device := strconv.FormatUint(d.Device, 10)
		for _, reason := range d.GetReasons() {
			gauge(reasonDesc, 1, d.Printer, device, reason)
		}
		for name, level := range lowSupplies(d.GetSupplies()) {
			gauge(supplyDesc, float64(level)/100, d.Printer, device, name)
		}
	}
	for condition, n := range counts {
		gauge(devicesDesc, n, condition)
	}
}

func summary(c *queue.Condition) string {
	switch {
	case c == nil:
		return "unpolled"
	case slices.Contains(c.Reasons, queue.Offline):
		return "offline"
	case queue.Blocked(c):
		return "blocked"
	case len(c.Reasons) > 0:
		return "warning"
	}
	return "ok"
}

// lowSupplies returns the levels up to reorderLevel by name. Of supplies with one name, the lowest counts.
func lowSupplies(supplies []*queue.Supply) map[string]int32 {
	low := map[string]int32{}
	for _, s := range supplies {
		if other, found := low[s.Name]; s.Level >= 0 && s.Level <= reorderLevel && (!found || s.Level < other) {
			low[s.Name] = s.Level
		}
	}
	return low
}
