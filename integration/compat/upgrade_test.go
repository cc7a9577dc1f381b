package compat

import (
	"context"
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/queue"
)

// testUpgrade upgrades a cluster of a release member by member under load. In each mix of old and new members, one of
// each kind leads, prints and is killed.
func testUpgrade(t *testing.T, old build) {
	ctx := harness.Within(t, time.Minute)
	c := old.startCluster(ctx, t)
	c.Printer(ctx, "office", "")
	load := startLoad(ctx, c)
	load.Acked(ctx, 50)

	last := c.Members[len(c.Members)-1]
	for _, m := range c.Members {
		stop(ctx, c, m)
		load.Acked(ctx, 10) // for the new binary to catch up on
		m.Program = harness.Program()
		c.Start(m)
		c.Recovered(ctx, load, m)
		leadAndCrash(ctx, c, load, m)
		if m != last {
			leadAndCrash(ctx, c, load, last)
		}
	}
	awaitVersion(ctx, c, queue.Version)
	load.Acked(ctx, 50)
	load.Stop()
	c.Audit(ctx)
}

// awaitVersion waits until all members have a cluster version.
func awaitVersion(ctx context.Context, c *harness.Cluster, version uint32) {
	c.T.Helper()
	for _, m := range c.Members {
		harness.Until(ctx, c.T, fmt.Sprintf("member %d has cluster version %d", m.ID, version), func() bool {
			s := m.Status(ctx)
			return s != nil && s.Version == version
		})
	}
}

// upgradeAtOnce kills all members, and starts them with the current program.
func upgradeAtOnce(ctx context.Context, c *harness.Cluster) {
	c.Kill(c.Members...)
	for _, m := range c.Members {
		m.Program = harness.Program()
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	awaitVersion(ctx, c, queue.Version)
}

// startLoad starts clients that each wait for their job to end. Progress then means printing, and a slow disk builds no backlog.
func startLoad(ctx context.Context, c *harness.Cluster) *harness.Load {
	return c.Visits(ctx, 8, 20*time.Millisecond, func(ctx context.Context, l *harness.Load, n int) error {
		d := harness.Assorted("office")(n)
		if err := c.Submit(ctx, l.Client, d); err != nil {
			return err
		}
		_, err := l.Client.WaitJob(ctx, d.Job, harness.Ended)
		l.Note()
		return err
	})
}

// leadAndCrash lets a member lead, create a printer with its own defaults and print there. Then it kills and restarts it.
func leadAndCrash(ctx context.Context, c *harness.Cluster, load *harness.Load, m *harness.Member) {
	c.Transfer(ctx, m)
	name := fmt.Sprint("desk-", len(c.Trays))
	all := c.Client
	c.Client = m.Client
	c.Printer(ctx, name, "")
	c.Client = all
	letter := harness.TextOf(name, "letter", 3, 2)
	c.MustSubmit(ctx, m.Client, letter)
	_, err := c.WaitJob(ctx, letter.Job, harness.Ended)
	check(c.T, err)
	load.Acked(ctx, 20)
	c.CompareLogs(ctx) // now, since a new binary may apply the latest entries again and hide a difference
	c.Kill(m)
	c.LeaderAmong(ctx, c.Others(m)...)
	c.Start(m)
	c.Recovered(ctx, load, m)
}

// stop shuts a member down gracefully, where the system has a signal for that.
func stop(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	if runtime.GOOS == "windows" {
		c.Kill(m)
		return
	}
	m.Terminate(syscall.SIGTERM)
	harness.Until(ctx, c.T, fmt.Sprintf("member %d has exited", m.ID), func() bool { return !m.Process.Running() })
	check(c.T, m.Process.Err)
}
