package scale

import (
	"io"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestFewOpenFiles: a member that may open few files has enough for its log and the other members, however many clients
// are idle.
func TestFewOpenFiles(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	const files = 300
	c := harness.NewCluster(t)
	for _, m := range c.Members {
		m.Process = startWithFiles(c, m, "300")
	}
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "office", "")
	m := c.Leader(ctx)
	for range files {
		idle, err := net.Dial("tcp", m.Addr)
		if err != nil {
			t.Fatal(err)
		}
		defer idle.Close()
		// After a request, a connection may be idle for minutes.
		if _, err := io.WriteString(idle, "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
	}
	large := harness.Opaque("office", "a large picture", 90<<20, 1)
	r := large.Request()
	r.Timeout = 30 * time.Second // a busy machine needs more than the usual five
	c.MustSubmitAs(ctx, m, large, r)
	c.Audit(ctx)
}

// startWithFiles starts a member that may open that many files.
func startWithFiles(c *harness.Cluster, m *harness.Member, files string) *harness.Process {
	c.T.Helper()
	file, err := os.Create(m.Output)
	if err != nil {
		c.T.Fatal(err)
	}
	defer file.Close()
	cmd := exec.Command("sh", append([]string{"-c", `ulimit -n ` + files + ` && exec "$0" "$@"`, harness.Program()}, c.ServeArgs(m)...)...)
	cmd.Stdout, cmd.Stderr = file, file
	harness.KillWithParent(cmd)
	p, err := c.Launcher.Begin(cmd)
	if err != nil {
		c.T.Fatal(err)
	}
	return p
}
