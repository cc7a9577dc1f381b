package campaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/link"
)

// A partition is a way to break the links of one member.
type partition struct {
	name string
	// spoil breaks the links of m; one is the first of the others.
	spoil func(n *link.Network, m, one uint64, others []uint64)
}

// both sets a fault on all links of m, in both directions.
func both(f link.Fault) func(*link.Network, uint64, uint64, []uint64) {
	return func(n *link.Network, m, _ uint64, others []uint64) {
		for _, o := range others {
			n.Link(m, o).Set(f)
			n.Link(o, m).Set(f)
		}
	}
}

// out sets a fault on what m sends.
func out(f link.Fault) func(*link.Network, uint64, uint64, []uint64) {
	return func(n *link.Network, m, _ uint64, others []uint64) {
		for _, o := range others {
			n.Link(m, o).Set(f)
		}
	}
}

func in(f link.Fault) func(*link.Network, uint64, uint64, []uint64) {
	return func(n *link.Network, m, _ uint64, others []uint64) {
		for _, o := range others {
			n.Link(o, m).Set(f)
		}
	}
}

// between separates two members, while the third still sees both.
func between(f link.Fault) func(*link.Network, uint64, uint64, []uint64) {
	return func(n *link.Network, m, one uint64, _ []uint64) {
		n.Link(m, one).Set(f)
		n.Link(one, m).Set(f)
	}
}

var partitions = []partition{
	{"cut off", both(link.Fault{Kind: link.Cut})},
	{"cut off in silence", both(link.Fault{Kind: link.Hang})},
	{"not heard, later", out(link.Fault{Kind: link.Hold})},
	{"not heard, lost", out(link.Fault{Kind: link.Swallow})},
	{"deaf, later", in(link.Fault{Kind: link.Hold})},
	{"deaf, lost", in(link.Fault{Kind: link.Swallow})},
	{"two apart", between(link.Fault{Kind: link.Cut})},
	{"two apart in silence", between(link.Fault{Kind: link.Hang})},
	{"answers lost", out(link.Fault{Kind: link.Swallow, Direction: link.Back})},
	{"slow", both(link.Fault{Kind: link.Slow})},
	{"resets", both(link.Fault{Kind: link.Resets})},
	{"one link not heard", func(n *link.Network, m, one uint64, _ []uint64) {
		n.Link(m, one).Set(link.Fault{Kind: link.Hold})
	}},
}

// spoil breaks a member's links for a while. In one case of four a member is killed meanwhile.
func (g *campaign) spoil(ctx context.Context, p partition) {
	m := g.victim(ctx)
	others := g.Others(m)
	random := g.random.Perm(len(others))
	var ids []uint64
	for _, i := range random {
		ids = append(ids, uint64(others[i].ID))
	}
	p.spoil(g.Network, uint64(m.ID), ids[0], ids)
	g.partitions[p.name]++
	lasting := 1200*time.Millisecond + rand.N(2*time.Second)
	if g.random.IntN(4) == 0 {
		harness.Sleep(ctx, lasting/2)
		dead := g.Members[g.random.IntN(harness.ClusterSize)]
		g.Kill(dead)
		g.killsMeanwhile++
		harness.Sleep(ctx, lasting/2)
		g.Network.Heal()
		g.Start(dead)
	} else {
		harness.Sleep(ctx, lasting)
		g.Network.Heal()
	}
}

// killLeader kills the leader, and restarts it.
func (g *campaign) killLeader(ctx context.Context) {
	m := g.Leader(ctx)
	g.Kill(m)
	g.kills++
	harness.Sleep(ctx, rand.N(700*time.Millisecond))
	g.Start(m)
}

// pause stops a member for longer than an election takes.
func (g *campaign) pause(ctx context.Context) {
	m := g.victim(ctx)
	m.Process.Pause(g.T)
	g.pauses++
	harness.Sleep(ctx, 1300*time.Millisecond+rand.N(1200*time.Millisecond))
	m.Process.Wake()
}

// victim returns the leader in two cases of three, and else a random member.
func (g *campaign) victim(ctx context.Context) *harness.Member {
	if g.random.IntN(3) > 0 {
		return g.Leader(ctx)
	}
	return g.Members[g.random.IntN(harness.ClusterSize)]
}

// An accident is one thing that happens to the cluster.
type accident struct {
	name   string
	happen func(context.Context)
}

// accidents returns all accidents of a campaign in random order. Each kind of partition comes as often as the others.
func (g *campaign) accidents(kills, pauses, parts int) (deck []accident) {
	for range kills {
		deck = append(deck, accident{"the leader is killed", g.killLeader})
	}
	for range pauses {
		deck = append(deck, accident{"a member is paused", g.pause})
	}
	first := g.random.IntN(len(partitions))
	for i := range parts {
		p := partitions[(first+i)%len(partitions)]
		deck = append(deck, accident{fmt.Sprintf("a member is %s", p.name), func(ctx context.Context) { g.spoil(ctx, p) }})
	}
	g.random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck
}
