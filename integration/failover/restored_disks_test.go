package failover

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/queue"
)

// TestRestoredDisks puts the data of all members back to a copy from before six jobs printed. The paper is then later
// than the log, and the same jobs wait again. None of their pages may come out twice (rule R10).
func TestRestoredDisks(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	pausePrinter(ctx, c, "office", true)
	for range 6 {
		c.MustSubmit(ctx, c.Client, harness.TextOf("office", "waiting", 2, 1))
	}
	backup := t.TempDir()
	c.Kill(c.Members...)
	copyDisks(t, c, backup, false)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	pausePrinter(ctx, c, "office", false)
	c.Settle(ctx, c.Acknowledged())

	c.Kill(c.Members...)
	copyDisks(t, c, backup, true)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	pausePrinter(ctx, c, "office", false)
	harness.Until(ctx, t, "the printer is stopped, or takes a job", func() bool {
		p := c.Office(ctx)
		return p.Status[0].Reason == queue.HistoryLost || p.Pending < 6
	})
	out := harness.Command(ctx, t, "status", "--server", c.Members[0].Addr)
	if !strings.Contains(out.Stdout, "printed for a log that is gone") || !strings.Contains(out.Stdout, "printq printer adopt office") {
		t.Errorf("printq status says:\n%s", out.Stdout)
	}

	// Somebody finds all six jobs on paper, cancels them and adopts the printer.
	for _, d := range c.Acknowledged() {
		c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", d.Job))
	}
	c.Post(ctx, "/v1/printers/office/adopt")
	later := harness.TextOf("office", "later", 2, 1)
	c.MustSubmit(ctx, c.Client, later)
	if _, err := c.WaitJob(ctx, later.Job, harness.Ended); err != nil {
		t.Fatal(err)
	}
	if r := harness.Check(c.Papers(), c.Acknowledged()); len(r.Violations()) > 0 {
		t.Errorf("%v: %q", r, r.Violations())
	}
	c.CompareLogs(ctx)
}

// copyDisks copies the members' data directories to a backup, or puts the backup back.
func copyDisks(t *testing.T, c *harness.Cluster, backup string, restore bool) {
	t.Helper()
	for _, m := range c.Members {
		_ = os.Remove(filepath.Join(m.Dir, "admin.sock")) // a member that was killed leaves it, and it cannot be copied
		from, to := m.Dir, fmt.Sprintf("%s/%d", backup, m.ID)
		if restore {
			from, to = to, from
		}
		if err := os.RemoveAll(to); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(to, os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
}
