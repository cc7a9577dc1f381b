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

	must(t, os.WriteFile(states[0], []byte(strings.ReplaceAll(read(t, states[0]), `"printer":"office"`, `"printer":"offica"`)), 0o600))
	c.Start(m)
	c.Ready(ctx, m)
	awaitAlarm(ctx, t, m, states[0])
	awaitText(ctx, t, m.Output, "the audit log is damaged")
	for _, args := range [][]string{{"log"}, {"backup", backup + "2"}} {
		out := harness.Command(ctx, t, append(args, "--server", m.Dir)...)
		if out.Code != 1 || !strings.Contains(out.Stderr, "the audit log is damaged") || strings.Contains(out.Stdout, "offica") {
			t.Errorf("%s at the damaged member: %+v", args, out)
		}
	}
	if log := succeed(ctx, t, "log", "--server", firstAt(c, m)); !strings.Contains(log, `"printer":"office"`) || strings.Contains(log, "offica") {
		t.Errorf("the log from all members: %s", log)
	}
}
