package failover

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A smallDisk is a small file system that only the members' processes see. It is mounted in a mount namespace, and is
// gone when the test ends in whatever way.
type smallDisk struct {
	t        *testing.T
	launcher harness.Launcher
	dir      string
}

// mountSmallDisk mounts a small file system at dir. It skips the test if this process may not mount.
func mountSmallDisk(t *testing.T, n harness.Launcher, dir string, bytes int) *smallDisk {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	d := &smallDisk{t, n, dir}
	if err := n.Mount("printq", dir, "tmpfs", 0, fmt.Sprintf("size=%d", bytes)); err != nil {
		harness.Missing(t, "PRINTQ_NETWORK", "a small disk cannot be mounted here, which takes root: "+err.Error())
	}
	return d
}

func (d *smallDisk) filler() string { return filepath.Join(d.dir, "filler") }

// fill fills the disk until only leave bytes are free.
func (d *smallDisk) fill(leave uint64) {
	d.t.Helper()
	if err := d.launcher.Do(func() error {
		var st syscall.Statfs_t
		if err := syscall.Statfs(d.dir, &st); err != nil {
			return err
		}
		free := st.Bavail * uint64(st.Bsize)
		if free < leave {
			return fmt.Errorf("%d bytes are free, fewer than %d", free, leave)
		}
		f, err := os.OpenFile(d.filler(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = f.Write(make([]byte, free-leave))
		if leave == 0 && errors.Is(err, syscall.ENOSPC) { // the member was faster
			return nil
		}
		return err
	}); err != nil {
		d.t.Fatal(err)
	}
}

func (d *smallDisk) free() {
	d.t.Helper()
	if err := d.launcher.Do(func() error { return os.Remove(d.filler()) }); err != nil {
		d.t.Fatal(err)
	}
}

// TestDiskFull fills one member's disk under load. While space is low, the member refuses documents but printing goes
// on, and it recovers by itself. When there is no space at all, the member exits with a message that says why, the
// others go on, and it can be restarted once there is space. This is tested with a follower and with the leader, which hands
// over unless leadership is pinned.
func TestDiskFull(t *testing.T) {
	testsize.NeedFull(t, "a disk is filled several times")
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	const lowDisk = 24 << 20
	c := harness.NewCluster(t, "--low-disk", fmt.Sprint(lowDisk))
	m := c.Members[harness.ClusterSize-1]
	disk := mountSmallDisk(t, c.Launcher, m.Dir, 128<<20)
	m.Dir = filepath.Join(m.Dir, "data")
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "office", "")
	c.Printer(ctx, "later", "")
	l := c.Load(ctx, 4, 20*time.Millisecond, harness.Assorted("office"))
	l.Acked(ctx, 20)

	c.Transfer(ctx, c.Members[0])
	disk.fill(lowDisk / 2)
	refuses(ctx, c, m, m)
	l.Acked(ctx, 30)
	disk.free()
	accepts(ctx, c, m)
	c.Ready(ctx, m)

	pausePrinter(ctx, c, "later", true)
	submitWaiting(ctx, c, "before the leader's disk is low")
	c.Transfer(ctx, m)
	pin(ctx, c, "1h")
	disk.fill(lowDisk / 2)
	refuses(ctx, c, m, c.Members[0])
	waiting := c.Acknowledged()
	pausePrinter(ctx, c, "later", false)
	c.Settle(ctx, waiting)
	pin(ctx, c, "0s")
	c.LeaderAmong(ctx, c.Others(m)...)
	accepts(ctx, c, c.Members[0])
	disk.free()
	c.Ready(ctx, m)
	l.Acked(ctx, 30)

	for _, leads := range []bool{false, true} {
		if leads {
			c.Transfer(ctx, m)
		} else {
			c.Transfer(ctx, c.Members[0])
		}
		fillUp(ctx, c, l, m, disk)
	}
	l.Stop()
	c.Audit(ctx)
}

// refuses waits until the member low reports low disk space, and then expects via to refuse a document with a clear
// error. via is that member itself, or another one while that member leads.
func refuses(ctx context.Context, c *harness.Cluster, low, via *harness.Member) {
	c.T.Helper()
	harness.Until(ctx, c.T, "the member says that space is low", func() bool {
		v := low.Status(ctx)
		return v != nil && strings.Contains(strings.Join(v.Alarms, " "), "disk space is low")
	})
	d := harness.Label("office", 0, 500)
	_, b, err := via.Try(ctx, via.Addr, d.Request())
	var p *api.Problem
	if errors.As(err, &p) && p.Status == http.StatusInsufficientStorage && p.Type == api.ProblemDiskFull && p.Outcome == api.OutcomeNone {
		c.T.Logf("member %d: %v", via.ID, p)
		return
	}
	if via == low || c.Leader(ctx) == low {
		c.T.Fatalf("member %d accepted a document, or refused it for another reason: %s %v", via.ID, b, err)
	}
	if err := c.Submit(ctx, via.Client, d); err != nil { // leadership had moved by itself, so the document counts
		c.T.Fatal(err)
	}
}

func pin(ctx context.Context, c *harness.Cluster, lasts string) {
	c.T.Helper()
	if err := c.Call(ctx, http.MethodPost, "/v1/leader/pin", api.Pin{Lasts: lasts}, nil); err != nil {
		c.T.Fatal(err)
	}
}

// accepts waits until the member accepts documents again.
func accepts(ctx context.Context, c *harness.Cluster, via *harness.Member) {
	c.T.Helper()
	began := time.Now()
	c.MustSubmit(ctx, via.Client, harness.Label("office", 1, 500))
	c.T.Logf("member %d took documents again after %v", via.ID, harness.Since(began))
}

// fillUp fills the member's disk until the member exits, frees the space and restarts it.
func fillUp(ctx context.Context, c *harness.Cluster, l *harness.Load, m *harness.Member, disk *smallDisk) {
	c.T.Helper()
	m.ExitExpected = true // it may exit
	disk.fill(0)
	began := time.Now()
	select {
	case <-m.Process.Ended:
	case <-ctx.Done():
		c.T.Fatalf("member %d does not exit: %s", m.ID, c.Describe(nil))
	}
	last := harness.TailOf(m.Output, 1)
	c.T.Logf("member %d ended %v after its disk was full; it said: %s", m.ID, harness.Since(began), strings.TrimSpace(last))
	if !strings.HasPrefix(last, "printq: ") || !strings.Contains(last, "no space left on device") {
		c.T.Errorf("member %d does not say why it exited", m.ID)
	}
	l.Acked(ctx, 50)
	disk.free()
	c.Start(m)
	c.Ready(ctx, m)
	l.Acked(ctx, 20)
}
