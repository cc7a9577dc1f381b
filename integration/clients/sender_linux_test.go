package clients

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestSendersCancel cancels jobs without a password: in a desktop's queue, and with printq.
func TestSendersCancel(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	s := startCUPS(ctx, t, c.Launcher)
	c.Printer(ctx, "office", "")
	c.Post(ctx, "/v1/printers/office/pause")
	file := s.file("letter.txt", "Dear Bob\n")

	s.do(ctx, "lpadmin", "-p", "desktop", "-E", "-v", "ipp://"+c.Members[0].Addr+"/ipp/print/office")
	s.do(ctx, "lp", "-d", "desktop", "-o", "raw", "-t", "from-cups", file)
	named(ctx, c, "office", "from-cups", "pending")
	s.do(ctx, "cancel", "desktop")
	named(ctx, c, "office", "from-cups", "canceled")

	printq := func(user string, args ...string) (string, error) {
		cmd := exec.CommandContext(ctx, harness.Program(), args...)
		cmd.Env = []string{"HOME=" + t.TempDir(), "USER=" + user, "PRINTQ_SERVER=" + c.Members[1].Addr}
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := printq("ann", "submit", "-p", "office", file, "--name", "from-printq"); err != nil {
		t.Fatal(out, err)
	}
	id := fmt.Sprint(named(ctx, c, "office", "from-printq", "pending").ID)
	if out, err := printq("ann", "jobs", "--user", "ann"); !strings.Contains(out, "from-printq") {
		t.Error("ann does not see her job:", out, err)
	}
	if out, err := printq("eve", "job", "cancel", id); err == nil || !strings.Contains(out, `"eve" sent from this address`) {
		t.Error("eve cancels:", out, err)
	}
	if out, err := printq("ann", "job", "cancel", id); err != nil || !strings.Contains(out, "canceled") {
		t.Error("ann cancels:", out, err)
	}
}
