package interop

import (
	"net/http"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// LPrint completes a job when the port has taken its bytes. No printer reads them here.
func TestLPrintOnlySends(t *testing.T) {
	ctx, h := newHost(t)
	p := h.lprint(ctx, zplText)
	p.advance = func() {}
	short := func(...int) []byte { return []byte("^XA^FO9,9^FD1^FS^XZ") }
	r := &trial{Cluster: harness.StartCluster(ctx, t), printer: p, format: short}
	if err := r.Call(ctx, http.MethodPut, "/v1/printers/office", api.PrinterSettings{Device: p.uri}, nil); err != nil {
		t.Fatal(err)
	}
	if j := r.settle(ctx, r.submit(ctx, 1, 1)); j.State != "completed" || j.Output != "sent" {
		t.Errorf("the job is %s and %s, want completed and sent", j.State, j.Output)
	}
	var office api.Printer
	if err := r.Call(ctx, http.MethodGet, "/v1/printers/office", nil, &office); err != nil {
		t.Fatal(err)
	}
	if d := office.Status[0]; !strings.Contains(d.Promise, "only sent") || d.Model == "" {
		t.Errorf("the model %q promises %s", d.Model, d.PromiseKeyword)
	}
}
