package failover

import (
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// The leader is killed while a laser and a Zebra that count their pages are in the middle of a job. Every page must print once.
func TestLeaderKilledAtCountedPrinters(t *testing.T) {
	harness.InQuickRun(t)
	t.Parallel()
	const pages, pageTime = 20, 20 * time.Millisecond
	ctx := harness.Within(t, 2*time.Minute)
	c := harness.StartCluster(ctx, t)

	laser, engine := press.JetDirect(t, "laser", "", press.Small(emulator.Options{}, pageTime), true)
	zebra, roll := press.JetDirect(t, "zebra", "?status=zpl&count=on", press.Small(emulator.ZebraZT410, pageTime), true)
	presses := []*press.Press{laser, zebra.WithLabels()}
	// Both printers run out of paper, so that no job can end before the kill.
	engine.AfterPages(3, engine.PaperOut)
	roll.LoadRoll(3)
	for _, p := range presses {
		p.Make(ctx, c)
		p.Submit(ctx, c, pages)
		p.Submit(ctx, c, 1)
		harness.Until(ctx, t, p.Name+" is out of paper", func() bool { return !p.Printer.Status().Online })
	}

	leader := c.Leader(ctx)
	c.Kill(leader)
	for _, p := range presses {
		p.Printer.PaperIn()
	}
	c.Ready(ctx, c.Others(leader)...)
	c.Start(leader)
	c.Ready(ctx, c.Members...)
	press.Reckon(ctx, c, presses)
}
