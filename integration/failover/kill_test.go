package failover

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestLeaderKilledMidJob kills the leader early, in the middle and late in a job of 200 pages.
func TestLeaderKilledMidJob(t *testing.T) {
	harness.InQuickRun(t)
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "?delay=3ms")
	for _, at := range []uint32{5, 100, 190} {
		d := harness.TextOf("office", fmt.Sprintf("report to be cut at %d", at), 200, 1)
		c.MustSubmit(ctx, c.Client, d)
		if _, err := c.Out(ctx, d.Job, at); err != nil {
			t.Fatal(err)
		}
		leader := c.Leader(ctx)
		term := leader.Status(ctx).Term
		killed := time.Now()
		c.Kill(leader)
		c.MustSubmit(ctx, c.ClientOf(c.Others(leader)...), harness.Label("office", int(at), 500))
		again := harness.Since(killed)
		if _, err := c.WaitJob(ctx, d.Job, harness.Ended); err != nil {
			t.Fatal(err)
		}
		if next := c.LeaderAmong(ctx, c.Others(leader)...).Status(ctx); next.Term <= term {
			t.Errorf("member %d was killed as the leader, but term %d continued", leader.ID, term)
		}
		t.Logf("member %d led and was killed with %d of 200 pages out: acknowledged again after %v, the job ended after %v", leader.ID, at, again, harness.Since(killed))
		c.Start(leader)
		c.Ready(ctx, leader)
	}
	c.Audit(ctx)
}

// TestAllKilledAtOnce simulates a power failure of the whole cluster.
func TestAllKilledAtOnce(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	l := c.Load(ctx, 8, 5*time.Millisecond, harness.Assorted("office"))
	for range 3 {
		l.Acked(ctx, 150)
		c.Kill(c.Members...)
		began := time.Now()
		c.Start(c.Members...)
		first := l.FirstAfter(ctx, began)
		c.Ready(ctx, c.Members...)
		t.Logf("all were killed and started again: acknowledged after %v, all ready after %v", first, harness.Since(began))
	}
	l.Acked(ctx, 50)
	l.Stop()
	c.Audit(ctx)
}

// TestKillsUnderLoad kills and pauses one member after another while clients work.
func TestKillsUnderLoad(t *testing.T) {
	testsize.NeedLong(t, "TestFaultCampaign does the same and more")
	t.Parallel()
	const duration = 5 * time.Minute
	ctx := harness.Within(t, duration)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "?delay=1ms")
	l := c.Load(ctx, 8, 40*time.Millisecond, harness.Assorted("office"))
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	kills, pauses := 0, 0
	for end := time.Now().Add(duration); time.Now().Before(end); {
		m := c.Members[random.IntN(harness.ClusterSize)]
		if random.IntN(2) == 0 && m != c.Leader(ctx) { // at least half of the accidents hit the leader
			m = c.Leader(ctx)
		}
		if random.IntN(2) == 0 {
			kills++
			c.Kill(m)
			harness.Sleep(ctx, time.Duration(random.IntN(800))*time.Millisecond)
			c.Start(m)
		} else {
			pauses++
			m.Process.Pause(t)
			harness.Sleep(ctx, time.Duration(random.IntN(2500))*time.Millisecond)
			m.Process.Wake()
		}
		c.Recovered(ctx, l, m)
	}
	l.Stop()
	t.Logf("seed %d: %d kills, %d pauses; the longest time between two acknowledgements: %v", seed, kills, pauses, l.Gap())
	c.Audit(ctx)
}
