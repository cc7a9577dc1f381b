package backup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// TestOldBackup restores a backup from before the last 1,000 jobs, on each class of device. Of the two jobs that wait at each
// printer in the backup, the old cluster has printed the first.
func TestOldBackup(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	devices := []struct {
		*press.Press
		lost          int
		first, second string // findings
	}{
		{press.Tray(c, 0), 920, "printed", "not-printed"},
		{head.Press(c, press.Socket(t, "", "", emulator.Options{}, true)), 20, "unknown", "unknown"},
		{press.Socket(t, "counted", "", emulator.Options{}, true), 20, "unknown", "unknown"},
		{press.IPP(t, "ipp", emulator.IPPOptions{Formats: []string{"text/plain"}}, true), 20, "printed", "unknown"},
		{press.Socket(t, "blind", "?pjl=off", emulator.Options{PJL: emulator.PJLSkipped}, false), 20, "unknown", "unknown"},
	}
	for _, d := range devices {
		d.Make(ctx, c)
		d.Submit(ctx, c, 1)
		d.Settle(ctx, c)
		c.Post(ctx, "/v1/printers/"+d.Name+"/pause")
		d.Submit(ctx, c, 3)
		d.Submit(ctx, c, 2)
	}
	file := backUp(ctx, c)
	var lastLost uint64
	for _, d := range devices {
		c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/hold", d.Jobs[2]))
		c.Post(ctx, "/v1/printers/"+d.Name+"/resume")
		for range d.lost {
			d.Submit(ctx, c, 1)
		}
		lastLost = d.Jobs[len(d.Jobs)-1]
	}
	for _, d := range devices {
		if _, err := c.WaitJob(ctx, d.Jobs[len(d.Jobs)-1], harness.Ended); err != nil {
			t.Fatal(err)
		}
		harness.Until(ctx, t, d.Name+" is at rest", d.Rests)
	}

	report := restore(ctx, c, file)
	t.Log(report)
	held := heldJobs(ctx, c)
	t.Log(administer(ctx, c, "status"))
	for _, d := range devices {
		for i, want := range []string{d.first, d.second} {
			if j := held[d.Jobs[1+i]]; j.Reason != "restored" || j.Restored.Finding != want {
				t.Errorf("%s: job %d is held as %q with %+v, want %s", d.Name, j.ID, j.Reason, j.Restored, want)
			}
		}
		c.Post(ctx, "/v1/printers/"+d.Name+"/resume")
		d.Submit(ctx, c, 1)
		if id := d.Jobs[len(d.Jobs)-1]; id <= lastLost {
			t.Errorf("%s: a new job has the number %d of a lost one", d.Name, id)
		}
	}
	administer(ctx, c, "job", "release", "--restored")
	if jobs := administer(ctx, c, "jobs", "--state", "pending"); strings.Count(jobs, "the printer must be adopted") != len(devices)+1 {
		t.Errorf("the new jobs and the tray's second one should wait for their printers:\n%s", jobs)
	}
	administer(ctx, c, "printer", "adopt", "--all")

	// A person looks at the paper for the others.
	for _, d := range devices {
		if d.first == "unknown" {
			administer(ctx, c, "job", "resolve", fmt.Sprint(d.Jobs[1]), "--done")
		}
	}
	administer(ctx, c, "job", "release", "--restored", "--unconfirmed")
	for _, d := range devices {
		d.Jobs = append(d.Jobs[:3], d.Jobs[len(d.Jobs)-1])
		if held := d.Settle(ctx, c); len(held) > 0 {
			t.Errorf("%s: job %d is still held", d.Name, held[0].ID)
		}
		if tally := paper.Count(d.Pages(), d.Documents...); !tally.Perfect() {
			t.Errorf("%s: %v", d.Name, tally)
		}
	}
	if verified := harness.Command(ctx, t, "log", "--verify", "--server", c.Members[0].Addr); verified.Code != 0 ||
		!strings.Contains(verified.Stdout, `"type":"printer-set"`) || !strings.Contains(verified.Stdout, `"type":"restored"`) {
		t.Errorf("the log does not verify across the restore: %s", verified.Stderr)
	}
}
