package integration

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/emulator"
)

// atConsole opens the console of a hospital with two printers: one for payslips, and a tray in the kitchen.
func atConsole(t *testing.T) (context.Context, *browser, *hospital) {
	t.Helper()
	ctx := within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.add(ctx, "payslips", "Payslips", "Finance", socketOf(t, h.payslips, "?pjl=off"))
	h.add(ctx, "kitchen", "Kitchen", "Basement", "tray:"+filepath.ToSlash(filepath.Join(h.dir, "tray-kitchen")))
	b.run(chromedp.Navigate("http://" + h.members[0].addr))
	b.signIn(h.password)
	return ctx, b, h
}

// Whoever sends a document that cannot be printed reads why, and what to do.
func TestConsoleFailure(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "laser", "Laser", "Finance", socketOf(t, emulator.NewJetDirect(emulator.Options{}), "?speaks=pcl"))
	id := h.submitAs(ctx, "laser", "Menu", "Ana", []byte("%PDF-1.7\nand nothing else"))
	b.open("#/jobs")
	b.reads("could not be printed")
	b.open(fmt.Sprintf("#/jobs/%d", id))
	b.reads("The document is damaged: open it in another program")
	b.usable("a job that failed")
}
