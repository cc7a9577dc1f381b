package access_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"printq/http/access"
)

// The token has the name of ann, who owns jobs, so the test also covers an owner's rights.
func TestMetricsRoleReadsOnlyMetrics(t *testing.T) {
	w := newWorld(t)
	w.addToken("ann", "metrics")
	w.wantStatus(t, "ann", "GET /metrics", "", 200, "printq_")
	w.wantStatus(t, "auditor", "GET /metrics", "", 200, "printq_")
	w.wantStatus(t, "bob", "GET /metrics", "", 403, "printq grant bob metrics")
	if a := w.ask(callers["ann"], "GET", "/metrics", "", ""); strings.Contains(a.Body.String(), secretName) {
		t.Error("the metrics name a job")
	}
	for _, route := range slices.Sorted(maps.Keys(access.Routes)) {
		if access.Routes[route] == access.Anybody || route == "GET /metrics" {
			continue
		}
		if got := w.tryRoute(callers["ann"], route); got != "-" {
			t.Errorf("%s: got %q, want a refusal", route, got)
		}
	}
	for op, right := range access.Operations {
		if right == access.Anybody {
			continue
		}
		if got := w.tryOperation(t, callers["ann"], op); got != "-" {
			t.Errorf("%v: got %q, want a refusal", op, got)
		}
	}

	w.addToken("ann", "metrics", "submit")
	w.wantStatus(t, "ann", "GET /v1/jobs/1", "", 200, secretName)
}
