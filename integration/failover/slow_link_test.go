package failover

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/link"
)

// One entry would take ten seconds to reach the followers. Nothing commits meanwhile, but nobody is unfit.
func TestSlowLinksAreNoStall(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartLinkedCluster(ctx, t)
	c.Printer(ctx, "office", "")
	leader := c.Leader(ctx)
	set := func(f link.Fault) {
		for _, m := range c.Others(leader) {
			c.Network.Link(uint64(leader.ID), uint64(m.ID)).Set(f)
		}
	}
	set(link.Fault{Kind: link.Slow, Delay: time.Millisecond, Bandwidth: 24 << 10})
	label := harness.Label("office", 1, 250<<10)
	slow, cancel := context.WithTimeout(ctx, 8*time.Second)
	defer cancel()
	if _, err := label.Send(slow, leader.Client); err == nil {
		t.Log("the entry has passed, since leadership has moved")
	}
	set(link.Fault{})
	c.MustSubmit(ctx, leader.Client, label)
	c.Audit(ctx)
	if said, err := os.ReadFile(leader.Output); err != nil || strings.Contains(string(said), "unfit") {
		t.Errorf("the leader's log: %v\n%s", err, said)
	}
}
