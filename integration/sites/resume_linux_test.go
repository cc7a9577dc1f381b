package sites

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestTransferResumes kills the leader while a large label crosses the line.
func TestTransferResumes(t *testing.T) {
	t.Parallel()
	const size = 2 << 20
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	p := a.Serve(ctx, s.printer("north-labels", "192.168.1.50", "?status=zpl", emulator.Options{HostStatus: true}).WithLabels())
	s.bits.Store(4e6)
	p.Size = size
	p.Submit(ctx, d.Cluster, 1)
	leader := d.Leader(ctx)
	harness.Until(ctx, t, "most of the label has crossed", func() bool { return s.carried.Load() > size*3/4 })
	d.Kill(leader)
	p.Finish(ctx, d.Cluster)
	t.Logf("%d bytes have crossed the line for %d", s.carried.Load(), size)
	if checkPaper(ctx, t, p); p.Doubts > 0 || s.carried.Load() > size*3/2 {
		t.Errorf("the transfer has begun anew, or there were doubts: %d", p.Doubts)
	}
	awaitErased(ctx, t, a.Dir, p)
}
