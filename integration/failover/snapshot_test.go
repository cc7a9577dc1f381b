package failover

import (
	"context"
	"net/http"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestSnapshotUnderLoad keeps a member down until the others have deleted the entries that it lacks. It returns
// through a snapshot, while the others work, and then leads: it must print documents that it has only from the
// snapshot.
func TestSnapshotUnderLoad(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	retain, entries := []string{"--log-retain", "200"}, uint64(600)
	if testsize.Long() {
		retain, entries = nil, 50_000
	}
	c := harness.StartCluster(ctx, t, retain...)
	c.Printer(ctx, "office", "")
	c.Printer(ctx, "later", "")
	pausePrinter(ctx, c, "later", true)
	submitWaiting(ctx, c, "before")

	away := c.Others(c.Leader(ctx))[0]
	c.Kill(away)
	submitWaiting(ctx, c, "while one is away")
	l := c.Load(ctx, 4, 20*time.Millisecond, harness.Assorted("office"))
	from := c.Applied(ctx, away)
	harness.Until(ctx, t, "the log has grown", func() bool { return c.Applied(ctx, away) > from+entries })
	grown := c.Applied(ctx, away) - from
	c.Start(away)
	began := time.Now()
	c.Ready(ctx, away)
	harness.Until(ctx, t, "a snapshot is installed", func() bool {
		n, err := away.Metric(ctx, "printq_snapshots_installed_total")
		return err == nil && n > 0
	})
	t.Logf("member %d was away for %d entries, and had its snapshot after %v", away.ID, grown, harness.Since(began))
	l.Acked(ctx, 100)

	c.Transfer(ctx, away)
	l.Acked(ctx, 20)
	l.Stop()
	pausePrinter(ctx, c, "later", false)
	c.Settle(ctx, c.Acknowledged())
	if leader := c.Leader(ctx); leader != away {
		t.Errorf("member %d leads, but member %d should have printed what it has from the snapshot", leader.ID, away.ID)
	}
	c.Audit(ctx)
}

// submitWaiting submits documents to the paused printer: some within one entry, one across several.
func submitWaiting(ctx context.Context, c *harness.Cluster, name string) {
	c.T.Helper()
	for range 5 {
		c.MustSubmit(ctx, c.Client, harness.TextOf("later", name, 3, 1))
	}
	c.MustSubmit(ctx, c.Client, harness.Opaque("later", name, 2<<20, uint64(len(name))))
}

func pausePrinter(ctx context.Context, c *harness.Cluster, name string, pause bool) {
	c.T.Helper()
	action := "/resume"
	if pause {
		action = "/pause"
	}
	if err := c.Call(ctx, http.MethodPost, "/v1/printers/"+name+action, nil, nil); err != nil {
		c.T.Fatal(err)
	}
}
