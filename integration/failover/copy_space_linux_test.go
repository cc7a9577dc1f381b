package failover

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// startWithState starts members on small disks. The last member is down, and lacks 16 MiB of waiting documents.
func startWithState(ctx context.Context, t *testing.T) (*harness.Cluster, []*smallDisk) {
	c := harness.NewCluster(t, "--low-disk", fmt.Sprint(floodLimit), "--log-retain", "5")
	var disks []*smallDisk
	for _, m := range c.Members {
		disks = append(disks, mountSmallDisk(t, c.Launcher, m.Dir, 128<<20))
		m.Dir = filepath.Join(m.Dir, "data")
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Transfer(ctx, c.Members[0])
	c.Printer(ctx, "bands", "")
	c.Printer(ctx, "reports", "")
	pausePrinter(ctx, c, "reports", true)
	c.Members[2].Terminate(syscall.SIGTERM)
	for n := range 16 {
		c.MustSubmit(ctx, c.Members[0].Client, harness.Label("reports", n, 1<<20))
	}
	return c, disks
}

func TestBackupLeavesRoomForJobs(t *testing.T) {
	testsize.NeedFull(t, "it fills disks")
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c, disks := startWithState(ctx, t)
	m, file := c.Members[0], filepath.Join(disks[0].dir, "nightly.backup")
	disks[0].fill(floodLimit + 10<<20)
	backUp := func(server string) harness.Outcome {
		cmd := exec.CommandContext(ctx, harness.Program(), "backup", file, "--server", server)

		return c.Launcher.Run(cmd)
	}
	harness.WantFailure(t, backUp(m.Dir), 1, "the backup takes about 17 MiB", "MiB in "+disks[0].dir)
	c.MustSubmit(ctx, m.Client, harness.Label("bands", 1, 1<<20))

	disks[0].free()
	if out := backUp(m.Dir); out.Code != 0 {
		t.Errorf("with room: %+v", out)
	}

	// Space runs short while a slow receiver keeps the member from freeing any.
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	slow := exec.CommandContext(ctx, harness.Program(), "backup", "-", "--server", m.Dir)
	slow.Stdout = w
	if _, err := c.Launcher.Begin(slow); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	received, err := io.CopyN(io.Discard, r, 1<<20)
	disks[0].fill(floodLimit + 2<<20)
	for n := int64(0); err == nil; received += n {
		harness.Sleep(ctx, 50*time.Millisecond)
		n, err = io.CopyN(io.Discard, r, 64<<10)
	}
	if received >= 16<<20 {
		t.Errorf("the backup went on for %d bytes", received)
	}
}

func TestSnapshotSaysWhatSpaceIsMissing(t *testing.T) {
	testsize.NeedFull(t, "it fills disks")
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	c, disks := startWithState(ctx, t)
	leader, behind := c.Members[0], c.Members[2]
	harness.Until(ctx, t, "the leader has stored all entries", func() bool {
		before := c.Applied(ctx, behind)
		harness.Sleep(ctx, time.Second)
		return c.Applied(ctx, behind) == before
	})
	disks[2].fill(10 << 20)
	c.Start(behind)
	said := awaitStatus(ctx, t, c.Members[:1], "member 3 cannot get the snapshot", "the disk of member 3 needs", "MiB more free space")
	if strings.Contains(said, "firewall") {
		t.Errorf("the status blames the network:\n%s", said)
	}
	c.MustSubmit(ctx, leader.Client, harness.Label("bands", 1, 1<<20))
	disks[2].free()
	c.Ready(ctx, behind)
}
