package failover

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/device"
)

// A pauseRound is one job during which the leader is stopped.
type pauseRound struct {
	// Options of the tray. With a delay the leader is mostly stopped while it waits for the next page, without one
	// while it prints.
	options string
	pages   int
	at      uint32
	// The old leader continues as soon as there is a new one, not when that one has printed the rest.
	early bool
}

// TestLeaderPaused stops the leader in the middle of a job until another member leads, and then lets it continue as if
// nothing had happened.
func TestLeaderPaused(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartCluster(ctx, t)
	rounds := []pauseRound{
		{options: "?delay=80ms", pages: 50, at: 20},
		{options: "", pages: 300, at: 30, early: true},
	}
	if testsize.Long() {
		rounds = append(rounds, pauseRound{options: "", pages: 250, at: 70}, pauseRound{options: "?delay=20ms", pages: 150, at: 50, early: true})
	}
	for _, r := range rounds {
		c.Printer(ctx, "office", r.options)
		pauseLeader(ctx, c, r)
	}
	c.Audit(ctx)
}

func pauseLeader(ctx context.Context, c *harness.Cluster, r pauseRound) {
	t := c.T
	t.Helper()
	d := harness.TextOf("office", "report", r.pages, 1)
	c.MustSubmit(ctx, c.Client, d)
	if _, err := c.Out(ctx, d.Job, r.at); err != nil {
		t.Fatal(err)
	}
	old := c.Leader(ctx)
	term := old.Status(ctx).Term
	refusedBefore := refused(ctx, old, t)
	old.Process.Pause(t)
	paused := time.Now()

	others := c.Others(old)
	next := c.LeaderAmong(ctx, others...)
	t.Logf("member %d was paused with %d of %d pages out; member %d led after %v", old.ID, r.at, r.pages, next.ID, harness.Since(paused))
	if !r.early {
		if _, err := c.ClientOf(others...).WaitJob(ctx, d.Job, harness.Ended); err != nil {
			t.Fatal(err)
		}
		t.Logf("the job ended after %v", harness.Since(paused))
	}
	old.Process.Wake()
	harness.Until(ctx, t, "the woken member follows", func() bool { v := old.Status(ctx); return v != nil && v.Term > term })
	c.MustSubmit(ctx, old.Client, harness.Label("office", int(r.at), 300))
	refused, ignored := int(refused(ctx, old, t)-refusedBefore), ignoredIn(c, term)
	switch {
	case refused > 0 || len(ignored) > 0:
		t.Logf("the woken member tried, and the tray refused it: %d requests; lines that do not count: %q", refused, ignored)
	default:
		t.Log("the woken member asked nothing of the tray: it saw first that it no longer led")
	}
}

// refused returns how many of the member's requests were refused by a device.
func refused(ctx context.Context, m *harness.Member, t *testing.T) float64 {
	t.Helper()
	n, err := m.Metric(ctx, "printq_device_refused_total")
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// ignoredIn returns the lines in the trays' ledgers that were written in that term and do not count, because a newer
// token stands before them.
func ignoredIn(c *harness.Cluster, term uint64) (lines []string) {
	for _, dir := range c.Trays {
		for _, ignored := range c.Ledger(dir).Ignored {
			if errors.Is(ignored.Err, device.ErrStale) && ignored.Token.Term == term {
				lines = append(lines, strings.TrimSpace(ignored.Text))
			}
		}
	}
	return lines
}
