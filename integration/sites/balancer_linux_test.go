package sites

import (
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
)

// Behind the shipped load balancer, a tunnel depends neither on another member nor on there being a leader.
func TestTunnelOutlastsTheOtherMembers(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	b := d.startBalancer(ctx)
	a := newAgent(d.Cluster, d.host, "north").enroll(ctx, b.routed)
	said := func(text string) int { return strings.Count(harness.TailOf(a.Output, 100), text) }
	tunnels := func() int { return said("connected") - said("not connected") }
	harness.Until(ctx, t, "the agent has all tunnels", func() bool { return tunnels() >= len(d.Members) })
	before := said("member=3")

	d.Kill(d.Members[0])
	d.Kill(d.Members[1])
	harness.Until(ctx, t, "HAProxy has given up all members", func() bool {
		return strings.Contains(harness.TailOf(t.ArtifactDir()+"/haproxy.log", 100), "http/member3 is DOWN")
	})
	d.Start(d.Members[:2]...)
	d.Ready(ctx, d.Members...)
	siteagent.AwaitSite(ctx, d.Cluster, a.Site, "connected")
	if before == 0 || said("member=3") != before {
		t.Error("the tunnel to member 3 has not lasted")
	}
}
