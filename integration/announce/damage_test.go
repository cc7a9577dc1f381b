package announce

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

func TestDamagedFiles(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	m, backup := c.Others(c.Leader(ctx))[0], filepath.Join(t.TempDir(), "backup")
	succeed(ctx, t, "backup", backup, "--server", m.Dir) // so the lines are in state.db
	succeed(ctx, t, "backup", "verify", backup)
	c.Kill(m)
	states, _ := filepath.Glob(filepath.Join(m.Dir, "state-*.db"))
	segments, _ := filepath.Glob(filepath.Join(m.Dir, "log-*", "*.seg"))

	for path, sizes := range map[string][]int64{states[0]: {0, 100, 4096, 8192, 13000}, segments[len(segments)-1]: {0, 10, 100}} {
		whole := read(t, path)
		for _, size := range sizes {
			must(t, os.Truncate(path, size))
			out := harness.Command(ctx, t, c.ServeArgs(m)...)
			if out.Code != 1 || !strings.Contains(out.Stderr, path) || !strings.Contains(out.Stderr, "printq member replace") {
				t.Errorf("%s with %d bytes: %+v", path, size, out)
			}
			must(t, os.WriteFile(path, []byte(whole), 0o600))
		}
	}

	damageLines(t, m, "office")
	c.Start(m)
	c.Ready(ctx, m)
	if log := succeed(ctx, t, "log", "--server", firstAt(c, m)); !strings.Contains(log, `"printer":"office"`) || strings.Contains(log, "OFFICE") {
		t.Errorf("the log from all members: %s", log)
	}
	awaitText(ctx, t, m.Output, "the audit log is damaged")
	awaitText(ctx, t, m.Output, "replaced damaged lines")
	harness.Until(ctx, t, "the alarm ends", func() bool { return !strings.Contains(alarms(ctx, m), "damaged") })
	succeed(ctx, t, "backup", backup, "--server", m.Dir)
	succeed(ctx, t, "backup", "verify", backup)
}

// damageLines changes the lines about a printer at a member that is down, and returns the file.
func damageLines(t *testing.T, m *harness.Member, printer string) string {
	states, _ := filepath.Glob(filepath.Join(m.Dir, "state-*.db"))
	const field = `"printer":"`
	must(t, os.WriteFile(states[0], []byte(strings.ReplaceAll(read(t, states[0]), field+printer, field+strings.ToUpper(printer))), 0o600))
	return states[0]
}

func TestOnlyMemberSavesItsJobs(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.NewCluster(t)
	c.Members = c.Members[:1]
	m, backup, document := c.Members[0], filepath.Join(c.Dir, "backup"), filepath.Join(c.Dir, "chart.txt")
	c.Start(m)
	c.Ready(ctx, m)
	c.Printer(ctx, "office", "")
	must(t, os.WriteFile(document, []byte("text"), 0o600))
	succeed(ctx, t, "submit", "--printer", "office", "--hold", document, "--server", m.Dir)
	succeed(ctx, t, "backup", backup, "--server", m.Dir) // so the lines are in state.db
	c.Kill(m)
	state := damageLines(t, m, "office")
	c.Start(m)
	c.Ready(ctx, m)
	awaitAlarm(ctx, t, m, state)
	fails := func(text string, args ...string) {
		t.Helper()
		if out := harness.Command(ctx, t, args...); out.Code != 1 || !strings.Contains(out.Stderr, text) || strings.Contains(out.Stdout, "OFFICE") {
			t.Errorf("%s: %+v", args, out)
		}
	}
	fails("the audit log is damaged", "log", "--server", m.Dir)
	fails("--allow-damaged-log", "backup", backup, "--server", m.Dir)
	succeed(ctx, t, "backup", backup, "--allow-damaged-log", "--server", m.Dir)
	fails("restores all jobs", "backup", "verify", backup)

	c.Kill(m)
	must(t, os.RemoveAll(m.Dir))
	succeed(ctx, t, "restore", backup, "--data", m.Dir)
	c.Start(m)
	c.Ready(ctx, m)
	if jobs := succeed(ctx, t, "jobs", "--server", m.Dir); !strings.Contains(jobs, "chart.txt") {
		t.Errorf("jobs after the restore: %s", jobs)
	}
}
