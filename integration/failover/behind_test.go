package failover

import (
	"errors"
	"net"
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

// Reads still succeed while the majority needs a member that is far behind, but jobs would not commit.
func TestRawPortClosesWhileMajorityIsBehind(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartLinkedCluster(ctx, t)
	c.Printer(ctx, "office", "")
	ports := harness.FreeAddrs(t, len(c.Members))
	for i, m := range c.Members {
		c.Kill(m)
		m.Args = append(m.Args, "--raw", ports[i]+"=office")
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	slow := c.Others(c.Leader(ctx))[0]
	c.Kill(slow)
	for n := range 40 {
		c.MustSubmit(ctx, c.ClientOf(c.Others(slow)...), harness.Label("office", n, 200<<10))
	}
	for _, m := range c.Others(slow) {
		c.Network.Link(uint64(m.ID), uint64(slow.ID)).Set(link.Fault{Kind: link.Slow, Delay: time.Millisecond, Bandwidth: 64 << 10})
	}
	leader := c.Leader(ctx)
	c.Start(slow)
	harness.Until(ctx, t, "the status says that it is behind", func() bool {
		v := leader.Status(ctx)
		return v != nil && v.Members[slow.ID-1].Behind
	})
	listens := func() bool {
		conn, err := net.Dial("tcp", ports[leader.ID-1])
		if err == nil {
			conn.Close()
		}
		return err == nil
	}
	harness.Until(ctx, t, "the raw port is open", listens)
	for _, m := range c.Others(slow) {
		if m != leader {
			c.Kill(m)
		}
	}
	harness.Until(ctx, t, "the raw port is closed", func() bool { return !listens() })
	c.Network.Heal()
	harness.Until(ctx, t, "the raw port is open again", listens)
}
