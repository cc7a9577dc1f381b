package members

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// wantRefusal fails unless a member refuses a job at once, and is not ready.
func wantRefusal(ctx context.Context, t *testing.T, m *harness.Member, d *harness.Document) {
	t.Helper()
	if _, _, err := m.Try(ctx, m.Addr, d.Request()); err == nil {
		t.Fatalf("member %d has acknowledged a job without its data directory", m.ID)
	}
	harness.Until(ctx, t, "it is not ready", func() bool { return m.Health(ctx) == http.StatusServiceUnavailable })
}

func awaitAlarm(ctx context.Context, t *testing.T, m *harness.Member, text string) (v *api.Cluster) {
	t.Helper()
	harness.Until(ctx, t, fmt.Sprintf("an alarm of member %d says %q", m.ID, text), func() bool {
		v = m.Status(ctx)
		return v != nil && strings.Contains(strings.Join(v.Alarms, "\n"), text)
	})
	return v
}

func TestDirectoryMovedWhileRunning(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	for _, role := range []string{"follower", "leader"} {
		m := c.Leader(ctx)
		if role == "follower" {
			m = c.Others(m)[0]
		}
		if err := os.Rename(m.Dir, m.Dir+"-moved"); err != nil {
			t.Fatal(err)
		}
		d := harness.TextOf("office", role, 2, 1)
		wantRefusal(ctx, t, m, d)
		c.MustSubmit(ctx, c.Client, d)
		for _, witness := range c.Members {
			if v := awaitAlarm(ctx, t, witness, fmt.Sprintf("printq member replace %d", m.ID)); v.Tolerates > 0 {
				t.Errorf("member %d says that another may fail", witness.ID)
			}
		}
		if _, _, err := m.Try(ctx, m.Addr, &harness.Request{Method: http.MethodPost, Path: "/v1/backup"}); err == nil {
			t.Error("it sends a backup, although the others have newer data")
		}
		c.Kill(m)
		if err := os.Rename(m.Dir+"-moved", m.Dir); err != nil {
			t.Fatal(err)
		}
		c.Start(m)
		c.Ready(ctx, m)
	}
	c.Audit(ctx)
}

func TestOnlyDirectoryDeletedWhileRunning(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.NewCluster(t)
	m := c.Members[0]
	c.Members, c.Client = c.Members[:1], m.Client
	c.Start(m)
	c.Ready(ctx, m)
	c.Printer(ctx, "office", "")
	c.Post(ctx, "/v1/printers/office/pause")
	c.MustSubmit(ctx, m.Client, harness.TextOf("office", "acknowledged", 1, 1))
	run := func(args ...string) string {
		t.Helper()
		out := harness.Command(ctx, t, args...)
		if out.Code != 0 {
			t.Fatalf("printq %q: %+v", args, out)
		}
		return strings.TrimSpace(out.Stdout)
	}
	token := run("--server", m.Addr, "token", "new", "remote", "--role", "admin")

	harness.Until(ctx, t, "the directory is deleted", func() bool { return os.RemoveAll(m.Dir) == nil })
	wantRefusal(ctx, t, m, harness.TextOf("office", "refused", 1, 1))
	alarms := strings.Join(awaitAlarm(ctx, t, m, "backup FILE").Alarms, "\n")
	if !strings.Contains(alarms, "move them back") {
		t.Errorf("the alarms have no advice for moved files:\n%s", alarms)
	}
	socketDir := regexp.MustCompile(`--server (.+) backup FILE`).FindStringSubmatch(alarms)[1]

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+m.Addr+"/v1/backup", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+token)
	resp, err := m.HTTP.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	if resp.Body.Close(); resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a backup for a token, which the audit log cannot record: %s", resp.Status)
	}

	file := filepath.Join(c.Dir, "printq.backup")
	if out := harness.Command(ctx, t, "--server", socketDir, "backup", file); out.Code != 0 || strings.Contains(out.Stderr, "Not possible") {
		t.Fatalf("the backup failed, or reads as if it had: %+v", out)
	}
	m.Terminate(os.Interrupt)
	harness.Until(ctx, t, "it has stopped", func() bool { return !m.Process.Running() })
	if report := run("restore", file, "--data", m.Dir); !strings.Contains(report, "--restored --unconfirmed") {
		t.Errorf("the report has no step for jobs that stay held:\n%s", report)
	}
	c.Start(m)
	c.Ready(ctx, m)
	if jobs := run("--server", m.Addr, "jobs"); !strings.Contains(jobs, "acknowledged") || strings.Contains(jobs, "refused") {
		t.Errorf("the restored jobs:\n%s", jobs)
	}
}
