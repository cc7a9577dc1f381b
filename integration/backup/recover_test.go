package backup

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// TestRecover kills all members in the middle of two jobs, and goes on from one follower. The third member is down before, so
// the survivor has every acknowledged job; the last one is in its log, but not in its store.
func TestRecover(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	leader := c.Leader(ctx)
	survivor, third := c.Others(leader)[0], c.Others(leader)[1]
	presses := []*press.Press{press.Tray(c, 20*time.Millisecond), head.Press(c, press.Socket(t, "", "", emulator.Options{PageTime: 20 * time.Millisecond}, true))}
	c.Kill(third)
	c.Printer(ctx, "later", "")
	c.Post(ctx, "/v1/printers/later/pause")
	c.MustSubmit(ctx, c.Client, harness.Opaque("later", "in chunks", 700<<10, 1))
	for _, p := range presses {
		p.Make(ctx, c)
		p.Submit(ctx, c, 150)
		p.Submit(ctx, c, 2)
	}
	for _, p := range presses {
		if _, err := c.Out(ctx, p.Jobs[0], 5); err != nil {
			t.Fatal(err)
		}
	}
	recovery := []string{"recover", "--data", survivor.Dir, "--others-are-gone"}
	harness.WantFailure(t, harness.Command(ctx, t, recovery[:3]...), 2, "--others-are-gone")
	harness.WantFailure(t, harness.Command(ctx, t, recovery...), 1, "in use by another process")
	last := harness.Label("later", 1, 100)
	c.MustSubmit(ctx, leader.Client, last)
	c.Kill(survivor)
	harness.WantFailure(t, harness.Command(ctx, t, recovery...), 4, "nothing was changed", fmt.Sprintf("member %d answers", leader.ID))
	c.Kill(leader)

	t.Log(run(ctx, t, recovery...))
	old := c.Members
	goOnWith(ctx, c, survivor)
	if job, err := last.Send(ctx, c.Client); err != nil || job.ID != last.Job || job.Reason != "restored" {
		t.Errorf("the last job, sent again with its key: %+v, %v", job, err)
	}
	heldJobs(ctx, c)
	t.Log(administer(ctx, c, "jobs"))

	// The old majority comes back: one with the line of its first start, one only with its data.
	c.Members = old
	c.Start(leader)
	alone, err := c.Launcher.Start(harness.Program(), third.Output, "serve", "--data", third.Dir, "--http", third.Addr, "--peer", third.Peer)
	if err != nil {
		t.Fatal(err)
	}
	third.Process, leader.ExitExpected = alone, true
	for _, m := range []*harness.Member{leader, third} {
		harness.Until(ctx, t, "an old member is refused", func() bool { return !m.Process.Running() })
		if code := m.Process.Cmd.ProcessState.ExitCode(); code != 4 {
			t.Errorf("member %d ended with %d", m.ID, code)
		}
		t.Log(harness.TailOf(m.Output, 1))
	}
	c.Members = []*harness.Member{survivor}

	administer(ctx, c, "job", "release", "--restored")
	administer(ctx, c, "printer", "adopt", "--all")
	for _, p := range presses {
		if held := p.Settle(ctx, c); len(held) > 0 {
			t.Errorf("%s: job %d is still held: %s", p.Name, held[0].ID, held[0].Waits)
		}
		if tally := paper.Count(p.Pages(), p.Documents...); !tally.Perfect() {
			t.Errorf("%s: %v", p.Name, tally)
		}
	}
	c.Post(ctx, "/v1/printers/later/resume")
	c.Audit(ctx)
	if left, _ := filepath.Glob(filepath.Join(survivor.Dir, "log-*")); len(left) != 1 {
		t.Errorf("the old generation is still there: %q", left)
	}
}

// A damaged document costs the last survivor only that job.
func TestRecoverWithDamage(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	damaged := harness.Label("office", 1, 100)
	c := waitingJobs(ctx, t, damaged, harness.Label("office", 2, 100))
	file, dir := backUp(ctx, c), filepath.Join(t.TempDir(), "data")
	c.Kill(c.Members...)
	run(ctx, t, "restore", file, "--data", dir)
	carries, _ := filepath.Glob(filepath.Join(dir, "log-*", "*.carry"))
	content := load(t, carries[0])
	content[bytes.LastIndex(content, []byte(damaged.Key))] ^= 1
	if err := os.WriteFile(carries[0], content, 0o600); err != nil {
		t.Fatal(err)
	}
	report := run(ctx, t, "recover", "--others-are-gone", "--data", dir)
	if !strings.Contains(report, fmt.Sprintf("have them sent again: %d\n", damaged.Job)) || !strings.Contains(report, "held jobs   2") {
		t.Errorf("the report is:\n%s", report)
	}
}
