package backup

import (
	"bytes"
	"context"
	"fmt"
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

// TestFullDisk restores to a disk that is too small, and recovers on one without room for a second copy.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := waitingJobs(ctx, t, harness.Opaque("office", "large", 12<<20, 1))
	file := backUp(ctx, c)
	c.Kill(c.Members...)
	disk := t.TempDir()
	resize := func(flags uintptr, bytes int) error {
		return c.Launcher.Mount("printq", disk, "tmpfs", flags, fmt.Sprintf("size=%d", bytes))
	}
	if err := resize(0, 6<<20); err != nil {
		harness.Missing(t, "PRINTQ_NETWORK", "a small disk cannot be mounted here, which takes root: "+err.Error())
	}
	m := c.Members[0]
	m.Dir, m.Args = filepath.Join(disk, "data"), []string{"--low-disk", "1"}
	for _, step := range []struct {
		args []string
		room int
	}{
		{[]string{"restore", file, "--data", m.Dir}, 20 << 20},
		{[]string{"recover", "--others-are-gone", "--data", m.Dir}, 128 << 20},
	} {
		if said, err := onDisk(ctx, c, step.args); err == nil || !strings.Contains(said, "no space left on device") || !strings.Contains(said, "nothing was") {
			t.Errorf("%s on a full disk: %v: %s", step.args[0], err, said)
		}
		if err := resize(syscall.MS_REMOUNT, step.room); err != nil {
			t.Fatal(err)
		}
		if said, err := onDisk(ctx, c, step.args); err != nil {
			t.Fatalf("%s with room: %v: %s", step.args[0], err, said)
		}
	}
	goOnWith(ctx, c, m)
	heldJobs(ctx, c)
	administer(ctx, c, "job", "release", "--restored", "--unconfirmed") // after two restores, the tray cannot vouch for the first
	printAll(ctx, c)
}

// onDisk runs printq where the cluster's mounts are seen.
func onDisk(ctx context.Context, c *harness.Cluster, args []string) (said string, err error) {
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, harness.Program(), args...)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err = c.Launcher.Do(cmd.Start); err == nil {
		err = cmd.Wait()
	}
	return out.String(), err
}

// TestLargeBackup checks that memory does not grow with the backup. PRINTQ_LONG=1 takes 1 GB and 10 GB, and 35 GB of disk.
func TestLargeBackup(t *testing.T) {
	sizes := []int{4}
	if testsize.Long() {
		sizes = []int{10, 100}
	}
	for _, documents := range sizes {
		t.Run(fmt.Sprintf("%d MB", 100*documents), func(t *testing.T) { largeBackup(t, documents) })
	}
}

func largeBackup(t *testing.T, documents int) {
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.NewCluster(t)
	goOnWith(ctx, c, c.Members[0])
	c.Printer(ctx, "office", "")
	c.Post(ctx, "/v1/printers/office/pause")
	var last *harness.Document
	for i := range documents {
		last = harness.Opaque("office", "scan", 100e6, uint64(i))
		if _, err := last.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
	}
	m, file := c.Members[0], filepath.Join(t.TempDir(), "printq.backup")
	recipient, key := newKey(t)
	measure(ctx, t, "backup", file, "-r", recipient, "--server", m.Addr)
	c.CheckMemory(m)
	c.Kill(m)
	if err := os.RemoveAll(m.Dir); err != nil {
		t.Fatal(err)
	}
	measure(ctx, t, "backup", "verify", file, "-i", key)
	measure(ctx, t, "restore", file, "-i", key, "--data", m.Dir)
	measure(ctx, t, "recover", "--others-are-gone", "--data", m.Dir)
	goOnWith(ctx, c, m)
	c.Remember(last)
	administer(ctx, c, "job", "release", fmt.Sprint(last.Job))
	printAll(ctx, c)
}

func measure(ctx context.Context, t *testing.T, args ...string) {
	t.Helper()
	cmd, began := exec.CommandContext(ctx, harness.Program(), args...), time.Now()
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", args[0], err, said)
	}
	peak := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss >> 10
	t.Logf("%s %.6s: %v, %d MiB", args[0], args[1], harness.Since(began), peak)
	if peak > 300 {
		t.Errorf("%s held %d MiB", args[0], peak)
	}
}
