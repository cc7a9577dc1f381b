package compat

import (
	"context"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/queue"
)

// testUpgradeMidJob upgrades a cluster member by member while a laser and a Zebra are in the middle of long jobs, with jobs of one
// sheet behind them. The printers are out of paper meanwhile, so that no job ends early on a slow machine.
func testUpgradeMidJob(t *testing.T, old build) {
	const long, burst = 24, 12
	ctx := harness.Within(t, 3*time.Minute)
	c := old.startCluster(ctx, t)

	path := emulator.Options{PageTime: 50 * time.Millisecond, Mechanics: emulator.Mechanics{PathTime: time.Second}}
	laser, engine := press.JetDirect(t, "laser", "", path, true)
	zebra, roll := press.JetDirect(t, "zebra", "?status=zpl&count=on", press.Small(emulator.ZebraZT410, 100*time.Millisecond), true)
	presses := []*press.Press{laser, zebra.WithLabels()}
	before := make(chan int, 1)
	engine.AfterPages(long, func() { before <- engine.Starts() })
	engine.AfterPages(3, engine.PaperOut)
	roll.LoadRoll(3)
	for _, p := range presses {
		p.Make(ctx, c)
		p.Submit(ctx, c, long)
		for range burst {
			p.Submit(ctx, c, 1)
		}
		harness.Until(ctx, t, p.Name+" has run empty", func() bool { return !p.Printer.Status().Online })
	}

	upgradeAll(ctx, c)
	for _, p := range presses {
		p.Printer.PaperIn()
	}
	if press.Reckon(ctx, c, presses); t.Failed() {
		return
	}
	if n := engine.Starts() - <-before; n >= burst {
		t.Errorf("the laser started %d times for %d jobs that the release had accepted", n, burst)
	}
}

// upgradeAll kills and upgrades each member, the leader last, and waits for the new cluster version.
func upgradeAll(ctx context.Context, c *harness.Cluster) {
	leader := c.Leader(ctx)
	for _, m := range append(c.Others(leader), leader) {
		c.Kill(m)
		m.Program = harness.Program()
		c.Start(m)
		c.Ready(ctx, c.Members...)
	}
	awaitVersion(ctx, c, queue.Version)
}
