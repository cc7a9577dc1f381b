package clients

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestSeveralFilesActAsOne sends jobs of two files with lp, and acts on them with CUPS's commands and with printq.
func TestSeveralFilesActAsOne(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"lp", "cancel", "lpmove"} {
		if _, ok := harness.LookPath(name); !ok {
			harness.CUPSMissing(t, name)
		}
	}
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t, "--insecure")
	c.Printer(ctx, "office", "")
	c.Printer(ctx, "store", "")
	a, b := filepath.Join(c.Dir, "a.txt"), filepath.Join(c.Dir, "b.txt")
	for _, name := range []string{a, b} {
		if err := os.WriteFile(name, []byte(filepath.Base(name)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cups := func(program string, args ...string) {
		t.Helper()
		path, _ := harness.LookPath(program)
		cmd := exec.CommandContext(ctx, path, append([]string{"-h", c.Members[0].Addr}, args...)...)
		cmd.Env = []string{"HOME=" + c.Dir, "CUPS_USER=ann"}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s %q: %v: %s", program, args, err, out)
		}
	}
	printq := func(want string, args ...string) {
		t.Helper()
		out := harness.Command(ctx, t, append(args, "--server", c.Members[0].Dir)...)
		if out.Code != 0 || !strings.Contains(strings.Join(strings.Fields(out.Stdout+out.Stderr), " "), want) {
			t.Errorf("printq %q: %+v, want %q", args, out, want)
		}
	}
	printed := func(printer string, want ...uint64) {
		t.Helper()
		if _, err := c.WaitJob(ctx, want[len(want)-1], func(j *api.Job) bool { return j.State == "completed" }); err != nil {
			t.Fatal(err)
		}
		var got []uint64
		for _, sheet := range c.Papers()[printer] {
			got = append(got, sheet.Job)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%s has printed the jobs %v, want %v", printer, got, want)
		}
	}

	c.Post(ctx, "/v1/printers/office/pause")
	cups("lp", "-d", "office", "-H", "hold", a, b) // jobs 1 and 2
	for range 7 {                                  // 3 and 4, up to 15 and 16
		cups("lp", "-d", "office", a, b)
	}
	printq("parts job 2", "job", "show", "1")
	printq("part of job 1", "job", "show", "2")
	cups("lp", "-i", "3", "-H", "hold")
	cups("cancel", "5", "6")
	printq("sent as one with job 7: job 8 is canceled at office", "job", "cancel", "7")
	printq("sent as one with job 9: job 10 is pending at office", "job", "cancel", "9", "--only")
	cups("lpmove", "11", "store")
	printed("store", 11, 12)
	cups("lp", "-i", "15", "-q", "90")
	c.Post(ctx, "/v1/printers/office/resume")
	printed("office", 15, 16, 10, 13, 14)
	cups("lp", "-i", "1", "-H", "resume")
	printq("job 3 is", "job", "release", "4")
	printed("office", 15, 16, 10, 13, 14, 1, 2, 3, 4)
}
