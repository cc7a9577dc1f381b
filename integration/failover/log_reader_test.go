package failover

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestLogReaderAfterRollback resumes a reader after the disks of all members were rolled back: while the log is shorter
// than what it has read, and after the log has grown past that.
func TestLogReaderAfterRollback(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	pausePrinter(ctx, c, "office", true)
	backup := t.TempDir()
	restart := func(restore bool) {
		c.Kill(c.Members...)
		copyDisks(t, c, backup, restore)
		c.Start(c.Members...)
		c.Ready(ctx, c.Members...)
	}
	grow := func(jobs int) (last api.LogLine) {
		for range jobs {
			c.MustSubmit(ctx, c.Client, harness.TextOf("office", "waiting", 1, 1))
		}
		lines := c.CompareLogs(ctx)
		if err := json.Unmarshal(lines[len(lines)-1], &last); err != nil {
			t.Fatal(err)
		}
		return last
	}
	resume := func(m *harness.Member, last api.LogLine, args ...string) harness.Outcome {
		return harness.Command(ctx, t, append([]string{"log", "--server", m.Addr, "--from", fmt.Sprint(last.Seq + 1)}, args...)...)
	}
	kept := grow(1)
	restart(false)
	lost := grow(30)
	for _, m := range c.Members {
		if out := resume(m, lost, "--hash", lost.Hash); out.Code != 0 {
			t.Errorf("before the rollback, at member %d: %+v", m.ID, out)
		}
	}

	restart(true)
	for i, mode := range []string{"--follow=false", "--follow", "--verify"} {
		harness.WantFailure(t, resume(c.Members[i], lost, mode), 5, "the log ends before", "go on from seq 1")
	}
	grow(60)
	for i, mode := range []string{"--follow=false", "--follow", "--verify"} {
		harness.WantFailure(t, resume(c.Members[i], lost, mode, "--hash", lost.Hash), 5, "another hash", "go on from seq 1")
	}
	if out := resume(c.Members[0], kept, "--verify", "--hash", kept.Hash); out.Code != 0 || out.Stdout == "" {
		t.Errorf("a reader that stopped before the copy was made: %+v", out)
	}
}
