package http

import (
	nethttp "net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"printq/http/rest/call"
)

// metrics are those of the server itself. A nodeCollector adds those of the node.
type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	tailsCut prometheus.Counter
	handler  nethttp.Handler
}

func newMetrics(s *Server) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "printq_http_requests_total", Help: "Requests answered, by route and status.",
		}, []string{"route", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "printq_http_request_seconds", Help: "Time from the header of a request to the end of its response, including log streams.",
			Buckets: []float64{.0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 30, 60, 300},
		}, []string{"route"}),
		tailsCut: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "printq_http_tails_cut_total", Help: "Log streams that ended because the client left or stopped reading.",
		}),
		handler: promhttp.HandlerFor(s.options.Registry, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}),
	}
	for _, c := range append([]prometheus.Collector{
		m.requests, m.seconds, m.tailsCut,
		gauge("printq_http_tails", "Open log streams.", s.tails),
		gauge("printq_http_requests", "Requests in progress, without log streams.", s.requests),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), newNodeCollector(s.node),
		siteMetrics{s.node, s.siteJobs},
		s.options.Access.Collector(),
	}, s.options.Collectors...) {
		if err := s.options.Registry.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func gauge(name, help string, l *call.Limit) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return float64(l.Load()) })
}

// observe records a request that has ended. Its status is 0 if it was aborted before the header.
func (m *metrics) observe(route string, status int, started time.Time) {
	m.requests.WithLabelValues(route, strconv.Itoa(status)).Inc()
	m.seconds.WithLabelValues(route).Observe(time.Since(started).Seconds())
}

func (s *Server) scrape(w *call.Response, r *nethttp.Request) error {
	s.metrics.handler.ServeHTTP(w, r)
	return nil
}
