package member

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"printq/http/sitehub"
	"printq/printer"
)

// driverMetrics exports the driver's counters, by printer and device.
type driverMetrics struct{ driver *printer.Driver }

// driverCounters are the counters, with where each is found in the driver's statistics.
var driverCounters = []struct {
	desc  *prometheus.Desc
	value func(*printer.Stats) uint64
}{
	{driverDesc("units_total", "Units (pages, or whole documents) that came out."), func(s *printer.Stats) uint64 { return s.Units }},
	{driverDesc("opens_total", "Times that a device was opened with a new token."), func(s *printer.Stats) uint64 { return s.Opens }},
	{driverDesc("refused_total", "Requests that a device refused, because of a newer token or an unexpected attempt."), func(s *printer.Stats) uint64 { return s.Refusals }},
	{driverDesc("errors_total", "Operations that failed."), func(s *printer.Stats) uint64 { return s.Errors }},
}

func driverDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("printq_device_"+name, help, []string{"printer", "device"}, nil)
}

func (driverMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, c := range driverCounters {
		ch <- c.desc
	}
}

func (m driverMetrics) Collect(ch chan<- prometheus.Metric) {
	for _, s := range m.driver.Stats() {
		for _, c := range driverCounters {
			ch <- prometheus.MustNewConstMetric(c.desc, prometheus.CounterValue, float64(c.value(&s.Stats)), s.Printer, strconv.FormatUint(s.Device, 10))
		}
	}
}

func tunnelMetric(hub *sitehub.Hub) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "printq_site_tunnels", Help: "Sites that have a tunnel to this member."},
		func() float64 { return float64(len(hub.Connected())) })
}

func droppedMessagesMetric(dropped func() uint64) prometheus.Collector {
	opts := prometheus.CounterOpts{Name: "printq_stderr_dropped_total", Help: "Log messages that were dropped, because standard error did not accept them."}
	return prometheus.NewCounterFunc(opts, func() float64 {
		if dropped == nil {
			return 0
		}
		return float64(dropped())
	})
}
