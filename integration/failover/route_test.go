package failover

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

func call(ctx context.Context, c *harness.Cluster, method, path string, body any) {
	c.T.Helper()
	if err := c.Call(ctx, method, "/v1/printers/"+path, body, nil); err != nil {
		c.T.Fatal(err)
	}
}

// TestNamesOnOneDeviceStayUnmixed kills the leader in the middle of jobs, while a printer, its alias and a redirected printer
// share one tray.
func TestNamesOnOneDeviceStayUnmixed(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "?delay=3ms")
	c.Printer(ctx, "broken", "")
	call(ctx, c, http.MethodPut, "letterhead", api.PrinterSettings{AliasOf: "office"})
	call(ctx, c, http.MethodPost, "broken/redirect", api.Redirect{To: "office"})
	names := []string{"letterhead", "broken", "office"}
	for _, cut := range names[:2] {
		long := harness.TextOf(cut, "report for "+cut, 100, 1)
		c.MustSubmit(ctx, c.Client, long)
		for _, name := range names {
			c.MustSubmit(ctx, c.Client, harness.TextOf(name, fmt.Sprintf("letter for %s behind job %d", name, long.Job), 3, 2))
		}
		if _, err := c.Out(ctx, long.Job, 5); err != nil {
			t.Fatal(err)
		}
		leader := c.Leader(ctx)
		c.Kill(leader)
		if job, err := c.WaitJob(ctx, long.Job, harness.Ended); err != nil || job.Printer != cut || job.PrintsAt != "office" {
			t.Fatalf("%+v, %v", job, err)
		}
		c.Start(leader)
		c.Ready(ctx, leader)
	}
	for _, d := range c.Acknowledged() {
		d.Printer = "office" // where the audit looks for its paper
	}
	c.Audit(ctx)
}
