package sites

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

func TestSiteAgentStalls(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	s := k.on.Supervise(t, k.Process)
	k.Process = s.Process
	checkStalls(ctx, k.c, s, k.till)
}

func TestPrintAgentStalls(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	h := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", h.File)
	p := h.Press(c, press.Socket(t, "till", "", press.Small(emulator.Options{}, time.Millisecond), false))
	p.Make(ctx, c)
	p.Submit(ctx, c, 1)
	p.Finish(ctx, c)
	s := c.Launcher.Supervise(t, h.Process)
	h.Process = s.Process
	checkStalls(ctx, c, s, p)
}

// checkStalls checks that an agent prints while its log collector is stalled or gone, and starves the watchdog while its disk hangs.
func checkStalls(ctx context.Context, c *harness.Cluster, s *harness.Service, p *press.Press) {
	s.AwaitFed(ctx)
	p.Submit(ctx, c, 2)
	p.Finish(ctx, c)
	s.Log.Close()
	s.AwaitFed(ctx)

	resume := c.Launcher.Delay(ctx, c.T, s.Process, "fdatasync", time.Hour)
	p.Submit(ctx, c, 2)
	s.AwaitStarved(ctx)
	resume()
	s.AwaitFed(ctx)
	p.Finish(ctx, c)
	checkPaper(ctx, c.T, p)
}
