package socket

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A page that is larger than what printq gives away in one piece, or than the printer's network stack ever has room for, may be torn by a
// leader that is killed while it sends it. Then it is in doubt: half a page is on the paper, and the printer has counted it.
func TestLargePagesTornAreInDoubt(t *testing.T) {
	t.Parallel()
	for name, size := range map[string]int{"larger than the room": 60 << 10, "larger than a piece": 300 << 10} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 3*time.Minute)
			c := harness.StartCluster(ctx, t)
			p, jet := press.JetDirect(t, "counted", "", press.Small(emulator.Options{}, 20*time.Millisecond), true)
			p.Size = size
			p.Make(ctx, c)
			for n := range 4 {
				torn := make(chan struct{})
				// The page after the third is on its way into the printer while the third is on its way out.
				jet.DuringPage(3, func() { close(torn) })
				p.Submit(ctx, c, 6)
				select {
				case <-torn:
				case <-ctx.Done():
					t.Fatal("no page is printed")
				}
				harness.Sleep(ctx, time.Duration(n)*2*time.Millisecond)
				old := c.Leader(ctx)
				c.Kill(old)
				c.Start(old)
				p.Finish(ctx, c)
			}
			press.Reckon(ctx, c, []*press.Press{p})
			if p.Doubts == 0 {
				t.Error("no kill met a page on its way")
			}
		})
	}
}
