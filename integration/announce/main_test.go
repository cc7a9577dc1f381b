// Package announce tests with real processes that nothing goes wrong in silence: readers of the log are not left behind (R34), and
// damage and expiry are announced (R35).
package announce

import (
	"context"
	"os"
	"strings"
	"testing"

	"printq/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func awaitText(ctx context.Context, t *testing.T, path, text string) {
	t.Helper()
	harness.Until(ctx, t, path+" has "+text, func() bool { return strings.Contains(read(t, path), text) })
}

func alarms(ctx context.Context, m *harness.Member) string {
	if s := m.Status(ctx); s != nil {
		return strings.Join(s.Alarms, "\n")
	}
	return ""
}

func awaitAlarm(ctx context.Context, t *testing.T, m *harness.Member, text string) {
	t.Helper()
	harness.Until(ctx, t, "the alarm "+text, func() bool { return strings.Contains(alarms(ctx, m), text) })
}

// succeed runs printq and returns its output.
func succeed(ctx context.Context, t *testing.T, args ...string) string {
	t.Helper()
	out := harness.Command(ctx, t, args...)
	if out.Code != 0 {
		t.Fatalf("printq %v: %+v", args, out)
	}
	return out.Stdout
}

// firstAt lists all servers, beginning with one.
func firstAt(c *harness.Cluster, m *harness.Member) string {
	others := c.Others(m)
	return m.Addr + "," + others[0].Addr + "," + others[1].Addr
}
