package failover

import (
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestOrderlyStop stops each leader in turn under load, and restarts it, as in a rolling restart. Clients may find
// that a member is not there, but no request may have an unknown outcome.
func TestOrderlyStop(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	l := c.Load(ctx, 8, 5*time.Millisecond, harness.Assorted("office"))
	signals := []os.Signal{syscall.SIGTERM, os.Interrupt, syscall.SIGHUP}
	if signal.Ignored(syscall.SIGHUP) { // started with nohup, which the members inherit
		signals[2] = syscall.SIGTERM
	}
	for i := range harness.ClusterSize {
		l.Acked(ctx, 100)
		leader := c.Leader(ctx)
		began := time.Now()
		leader.Terminate(signals[i])
		select {
		case <-leader.Process.Ended:
		case <-ctx.Done():
			t.Fatalf("member %d does not exit", leader.ID)
		}
		if leader.Process.Err != nil {
			t.Errorf("member %d was told to exit, but failed: %v", leader.ID, leader.Process.Err)
		}
		if said := harness.TailOf(leader.Output, 40); strings.Contains(said, "stopping before all requests were answered") {
			t.Errorf("member %d exited at its time limit, with work left:\n%s", leader.ID, said)
		}
		t.Logf("member %d led and ended after %v; the next acknowledgement came %v after that", leader.ID, harness.Since(began), l.FirstAfter(ctx, time.Now()))
		c.Start(leader)
		c.Ready(ctx, leader)
	}
	l.Acked(ctx, 50)
	l.Stop()
	t.Logf("the longest time between two acknowledgements: %v", l.Gap())
	if doubts := l.Client.Doubtful(); len(doubts) > 0 {
		t.Errorf("%d requests have an unknown outcome: %q", len(doubts), doubts[:min(5, len(doubts))])
	}
	c.Audit(ctx)
}
