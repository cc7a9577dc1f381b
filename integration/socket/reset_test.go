package socket

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A printer that breaks a connection loses what it has acknowledged and not read yet, and ejects the half page that it has. Its counter
// then shows a page that is none: it is said to be in doubt, and no page is lost.
func TestResetLosesNothing(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)
	p, jet := press.JetDirect(t, "counted", "", press.Small(emulator.Options{}, 5*time.Millisecond), true)
	p.Make(ctx, c)
	for range 3 {
		p.Submit(ctx, c, 16)
		jet.DuringPage(4, jet.Reset)
		jet.DuringPage(10, jet.Reset)
		p.Finish(ctx, c)
	}
	press.Reckon(ctx, c, []*press.Press{p})
}
