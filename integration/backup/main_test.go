package backup

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

// run runs printq, which must succeed.
func run(ctx context.Context, t *testing.T, args ...string) string {
	t.Helper()
	out := harness.Command(ctx, t, args...)
	if out.Code != 0 {
		t.Fatalf("printq %q ended with %d: %s", args, out.Code, out.Stderr)
	}
	return out.Stdout
}

// administer runs a command against the first member.
func administer(ctx context.Context, c *harness.Cluster, args ...string) string {
	c.T.Helper()
	return run(ctx, c.T, append(args, "--server", c.Members[0].Addr)...)
}

func backUp(ctx context.Context, c *harness.Cluster, flags ...string) (file string) {
	c.T.Helper()
	file = filepath.Join(c.T.TempDir(), "printq.backup")
	administer(ctx, c, append([]string{"backup", file}, flags...)...)
	return file
}

// restore kills the cluster, and starts a new one from the backup in the place of the first member.
func restore(ctx context.Context, c *harness.Cluster, file string, flags ...string) (report string) {
	c.T.Helper()
	c.Kill(c.Members...)
	m := c.Members[0]
	m.Dir = filepath.Join(c.T.TempDir(), "restored")
	report = run(ctx, c.T, append([]string{"restore", file, "--data", m.Dir}, flags...)...)
	goOnWith(ctx, c, m)
	return report
}

// goOnWith starts m as the only member.
func goOnWith(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	c.T.Helper()
	c.Members, c.Client = []*harness.Member{m}, m.Client
	c.Start(m)
	c.Ready(ctx, m)
}

// heldJobs returns the held jobs by id, once all devices have said what they know.
func heldJobs(ctx context.Context, c *harness.Cluster) (held map[uint64]api.Job) {
	c.T.Helper()
	harness.Until(ctx, c.T, "all devices have answered", func() bool {
		var jobs []api.Job
		if err := json.Unmarshal([]byte(administer(ctx, c, "jobs", "--state", "held", "--limit", "10000", "-o", "json")), &jobs); err != nil {
			c.T.Fatal(err)
		}
		held = map[uint64]api.Job{}
		for _, j := range jobs {
			if held[j.ID] = j; j.Restored != nil && j.Restored.Finding == "unanswered" {
				return false
			}
		}
		return true
	})
	return held
}
