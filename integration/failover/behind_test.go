package failover

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/link"
)

// A follower returns over a slow link, and needs a snapshot while labels keep arriving.
func TestFollowerCatchesUpOverSlowLink(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartLinkedCluster(ctx, t, "--log-retain", "10")
	c.Printer(ctx, "office", "")
	leader := c.Leader(ctx)
	slow := c.Others(leader)[0]
	others, labels := c.ClientOf(c.Others(slow)...), 0
	submit := func(size int) {
		labels++
		c.MustSubmit(ctx, others, harness.Label("office", labels, size))
		harness.Sleep(ctx, 100*time.Millisecond)
	}
	limit := func(bandwidth int) { // a member fetches its snapshot over a connection that it has dialed
		for _, m := range c.Others(slow) {
			c.Network.Link(uint64(slow.ID), uint64(m.ID)).Set(link.Fault{Kind: link.Slow, Delay: time.Millisecond, Bandwidth: bandwidth})
		}
	}
	c.MustSubmit(ctx, slow.Client, harness.Label("office", 0, 100))
	c.Kill(slow)
	for range 20 {
		submit(50 << 10)
	}
	limit(16 << 10)
	term := leader.Status(ctx).Term
	c.Start(slow)
	harness.Until(ctx, t, "the status says that it is behind", func() bool {
		if slow.Health(ctx) == http.StatusOK {
			t.Fatal("it is ready before it has caught up")
		}
		v := leader.Status(ctx)
		return v != nil && v.Members[slow.ID-1].Behind && v.Tolerates == 0
	})
	refused := harness.Label("office", -1, 100).Request() // the audit fails if it prints
	refused.Timeout = 40 * time.Second
	_, _, err := slow.Try(ctx, slow.Addr, refused)
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusServiceUnavailable || !strings.Contains(p.Detail, "nothing was stored") {
		t.Errorf("a submit at that member: %v", err)
	}

	limit(256 << 10)
	harness.Until(ctx, t, "it is ready, and counts again", func() bool {
		submit(100)
		v := leader.Status(ctx)
		return slow.Health(ctx) == http.StatusOK && v != nil && v.Tolerates == 1
	})
	if n, err := slow.Metric(ctx, "printq_snapshots_installed_total"); err != nil || n != 1 && leader.Status(ctx).Term == term {
		t.Errorf("it installed %v snapshots, want 1: %v", n, err)
	}
	c.Network.Heal()
	c.Audit(ctx)
}
