package clients

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestReleaseAtThePrinter follows jobs through a queue that only holds them, with printq and with CUPS's commands.
func TestReleaseAtThePrinter(t *testing.T) {
	t.Parallel()
	if _, ok := harness.LookPath("lpstat"); !ok {
		harness.CUPSMissing(t, "lpstat")
	}
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	addr, letter, list := c.Members[0].Addr, filepath.Join(c.Dir, "letter.txt"), filepath.Join(c.Dir, "printers.csv")
	for name, text := range map[string]string{letter: "one\ftwo\f", list: "name,hold_for_release\nfollow-me,8h\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	printq := func(code int, want string, args ...string) {
		t.Helper()
		if out := harness.Command(ctx, t, append(args, "--server", c.Members[0].Dir)...); out.Code != code || !strings.Contains(out.Stdout+out.Stderr, want) {
			t.Errorf("printq %q: %+v, want %d and %q", args, out, code, want)
		}
	}
	cups := func(want, program string, args ...string) {
		t.Helper()
		if out, _ := exec.CommandContext(ctx, program, append([]string{"-h", addr}, args...)...).CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("%s %q: %s, want %q", program, args, out, want)
		}
	}
	printq(0, "follow-me", "printers", "apply", list)
	printq(0, ",8h,,,,\n", "printers", "export")
	printq(0, "until their owners release them", "printer", "show", "follow-me")
	printq(0, "only holds jobs", "printers")
	cups("is idle", "lpstat", "-p", "follow-me")
	cups("has no owner", "lp", "-d", "follow-me", letter)

	printq(0, "waiting for its owner until", "submit", "-p", "follow-me", letter)
	cups("waiting for its owner until", "lpstat", "-l", "-o", "follow-me")
	printq(5, "--at PRINTER", "job", "release", "1")
	printq(0, "office", "job", "release", "1", "--at", "office")
	if job, err := c.WaitJob(ctx, 1, harness.Ended); err != nil || job.State != "completed" || len(c.Papers()["office"]) != 2 {
		t.Errorf("job 1: %+v, %v", job, err)
	}

	printq(0, "office", "printer", "edit", "office", "--hold-for-release", "1s")
	printq(9, "nobody released it in time", "submit", "-p", "office", letter, "--wait")
	cups("request id is office-3", "lp", "-d", "office", letter) // it has no owner
	if job, err := c.WaitJob(ctx, 3, harness.Ended); err != nil || job.Reason != "job-release-expired" {
		t.Errorf("job 3: %+v, %v", job, err)
	}
}
