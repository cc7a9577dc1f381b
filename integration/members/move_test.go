package members

import (
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestMembersMove gives members other addresses: first one alone, which the others hear from it, and then all at once, which
// --cluster tells them.
func TestMembersMove(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	move := func(members ...*harness.Member) {
		for _, m := range members {
			addrs := harness.FreeAddrs(t, 2)
			m.Addr, m.Peer, m.Client = addrs[0], addrs[1], harness.NewClient(addrs[0])
		}
		c.Start(members...)
		c.Ready(ctx, members...)
		c.Client = c.ClientOf(c.Members...)
	}

	one := c.Members[0]
	c.Kill(one)
	move(one)
	dies := c.Members[1]
	c.Kill(dies) // the one that moved is needed now
	c.MustSubmit(ctx, c.Client, harness.TextOf("office", "before", 3, 1))
	c.Start(dies)
	c.Ready(ctx, dies)

	c.Kill(c.Members...)
	move(c.Members...)
	c.MustSubmit(ctx, c.Client, harness.TextOf("office", "after", 3, 1))
	c.Audit(ctx)
}
