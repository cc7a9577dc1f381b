// Package monitoring tests the Prometheus rules and the Grafana dashboard of packaging/monitoring against running members,
// and generates docs/reference/metrics.md.
package monitoring
