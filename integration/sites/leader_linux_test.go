package sites

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A firewall drops all packets between a shop and the leader. Its tunnel looks open, and the other members can print.
func TestSiteIsCutFromTheLeaderAlone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	p := a.Serve(ctx, s.printer("till", "192.168.1.50", "?poll=off", press.Small(emulator.Options{}, time.Millisecond)))
	p.Submit(ctx, d.Cluster, 1)
	p.Finish(ctx, d.Cluster)

	port := portOf(d.Leader(ctx).Addr)
	s.router.must(s.cut("tcp dport " + port + " drop"))
	s.router.must(s.cut("tcp sport " + port + " drop"))
	cut := time.Now()
	p.Submit(ctx, d.Cluster, 2)
	p.Finish(ctx, d.Cluster)
	t.Logf("printed %v after the cut", harness.Since(cut))
	checkPaper(ctx, t, p)
}
