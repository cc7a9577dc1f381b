package console

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// atConsole opens the console of a hospital with two printers: one for payslips, and a tray in the kitchen.
func atConsole(t *testing.T) (context.Context, *browser, *hospital) {
	t.Helper()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.add(ctx, "payslips", "Payslips", "Finance", socketOf(t, h.payslips, "?pjl=off"))
	h.add(ctx, "kitchen", "Kitchen", "Basement", "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray-kitchen")))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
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
	b.reads("The file is damaged. Open it in another program")
	b.lacks("option raw")
	b.usable("a job that failed")
}

// strandCheques returns a job whose printer has died after some pages.
func (h *hospital) strandCheques(ctx context.Context) uint64 {
	h.T.Helper()
	laser := emulator.NewJetDirect(press.Small(emulator.Options{}, time.Millisecond))
	h.add(ctx, "laser", "Laser", "Finance", socketOf(h.T, laser, "?pjl=on"))
	laser.DuringPage(4, laser.PaperOut)
	id := h.submitAs(ctx, "laser", "Cheques", "Ana", cheques(20).Text())
	harness.Until(ctx, h.T, "the job has stopped halfway", func() bool { j := h.job(ctx, id); return j.Printed > 1 && j.State == "stopped" })
	laser.PowerOff()
	return id
}

// Whoever moves several jobs reads which of them still waits for its printer.
func TestConsoleMoveSeveral(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	jobs := []uint64{h.strandCheques(ctx), h.submitAs(ctx, "laser", "Letter", "Ana", letter(1))}
	h.add(ctx, "labels", "Labels", "Finance", socketOf(t, emulator.NewJetDirect(emulator.Options{HostStatus: true}), "?status=zpl"))
	b.open("#/printers/labels")
	b.lists("h1", "Labels") // the dialog lists only the printers that the page knows when the dialog opens
	b.open("#/jobs")
	for _, id := range jobs {
		b.tabTo(fmt.Sprintf("Select job %d", id))
		b.run(chromedp.KeyEvent(" "))
	}
	b.reads("2 selected")
	b.run(chromedp.KeyEvent("m"))
	b.reads("Start over: reprint the pages that have already printed")
	b.retype("dialog [role=combobox]", "")                                               // unlike a keyboard, KeyEvent also types the m
	b.lists("dialog [role=option]:last-child b, dialog mark", "Labels", "Prints labels") // though Labels is the nearest
	b.usableAtAnyWidth("move-other-paper")
	b.pickPrinter("Kitchen")
	b.choose("Move them")
	b.reads("One job is moved. Cheques is not moved yet. It waits until Laser has reported what it printed.")
}

// A job can leave a printer that has died in the middle of it.
func TestConsoleDeadPrinter(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	id := h.strandCheques(ctx)
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/pause", api.Cause{}, nil)
	b.open(fmt.Sprintf("#/jobs/%d", id))
	b.reads("not responding")
	b.choose("Move")
	b.sees("dialog[open]")
	b.pickPrinter("Kitchen")
	b.choose("Move it")
	b.reads("Cheques moves to Kitchen when Laser has reported what it printed")
	b.choose("Do not wait")
	b.reads("the rest prints on Kitchen")
	b.run(chromedp.Click(chromedp.CSS("dialog [name=start_over]")))
	b.choose("Move it now")
	b.reads("Cheques prints on Kitchen")
	b.reads("Waiting for the printer. Kitchen: paused.")
	b.sees(".story > :last-child .pages > :nth-child(20 of [data-state=waiting])") // all pages are still to come
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/resume", api.Cause{}, nil)
	b.reads("Pages 1 to 20 printed")
	b.usable("a job that was moved")
}

// An open page offers the new question when the same job is in doubt a second time. Both include a page that counts as sent.
func TestConsoleDoubtTwice(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.open("#/doubt")
	b.reads("Nothing is in doubt")
	h.payslips.PaperOut()
	id := h.submitAs(ctx, "payslips", "Cheques", "Ana", cheques(20).Text())
	for i := range 2 {
		h.loseFirstPage(ctx, id)
		if i > 0 {
			b.press("Open this question")
		}
		b.reads("Look at the paper")
		b.reads("Check all of them")
		b.choose("None")
		b.choose("Print the whole job again")
		b.reads("There is no other question")
	}
}

// A page whose server dies before the other pages have come shows the way to another server.
func TestConsoleHalfLoaded(t *testing.T) {
	t.Parallel()
	_, b, h := atConsole(t)
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		lost := &network.BlockPattern{URLPattern: "http://" + h.Members[0].Addr + "/console/pages.js", Block: true}
		_, err := cdp.Call(ctx, t, network.SetBlockedURLs, network.SetBlockedURLsParams{URLPatterns: []*network.BlockPattern{lost}})
		return err
	}), chromedp.Reload())
	b.reads("No printer reports a problem")
	b.open("#/print")
	b.reads("This page did not load")
	h.Kill(h.Members[0])
	b.reads("This page now uses server")
	b.press("Reload")
	b.reads("Drop a file here")
}

// The board leads to a job whose cancel waits for a dead printer, and its page ends the job without that printer.
func TestConsoleCancelWithoutPrinter(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	id := h.strandCheques(ctx)
	harness.Until(ctx, t, "the printer does not answer", func() bool { return h.job(ctx, id).Reason == "recovering" })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", id), nil, nil)
	b.open("#/")
	b.reads(fmt.Sprintf("Job %d is stuck", id))
	b.usable("a cancel that waits, on the board")
	b.choose("Laser")
	b.reads("It is not canceled yet.")
	b.choose("Force cancel")
	b.sees("dialog[open]")
	b.reads("what it already has may still come out")
	b.usable("the warning before a cancel by force")
	b.choose("Cancel it now")
	b.reads("Cheques is canceled. Some of it may be on paper.")
	b.reads("Ana canceled it without the printer")
	if j := h.job(ctx, id); j.State != "canceled" {
		t.Errorf("the job is %s", j.State)
	}
}

// Pages that are counted too early print twice.
func TestConsoleWarnsOfPagesInside(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	id := h.strandCheques(ctx)
	harness.Until(ctx, t, "the printer does not answer", func() bool { return h.job(ctx, id).Reason == "recovering" })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/hold", id), map[string]bool{"force": true}, nil)
	b.open(fmt.Sprint("#/doubt/", id))
	b.reads("Before you count, let it finish or switch it off.")
	b.usable("a question after a hold by force")
}

// A printer whose jobs are redirected to a paused one says which printer it waits for.
func TestConsoleBlockedJobs(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	for _, name := range []string{"Laser", "Spare"} {
		h.add(ctx, strings.ToLower(name), name, "Finance", socketOf(t, emulator.NewJetDirect(emulator.Options{}), "?speaks=pcl"))
	}
	h.must(ctx, http.MethodPost, "/v1/printers/spare/pause", nil, nil)
	h.must(ctx, http.MethodPost, "/v1/printers/laser/redirect", api.Redirect{To: "spare"}, nil)
	h.submitAs(ctx, "spare", "Menu", "Ana", letter(1))
	h.submitAs(ctx, "laser", "Letter", "Ana", letter(1))
	b.open("#/")
	b.reads("Two printers need attention")
	b.reads("Waiting for Spare")
	b.usable("jobs at a paused target")

	h.must(ctx, http.MethodPut, "/v1/printers/follow-me", map[string]string{"hold_for_release": "1h"}, nil)
	h.must(ctx, http.MethodPost, "/v1/printers/laser/redirect", api.Redirect{To: "follow-me", Force: true}, nil)
	b.reads("No device configured")
	b.choose("Laser")
	b.reads("Waiting for the printer.")
}

// A printer that still serves a frozen leader is not called switched off.
func TestConsoleLostLeader(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	zebra := emulator.NewJetDirect(press.Small(emulator.ZebraZT410, aPage))
	h.add(ctx, "bands", "Wristbands", "Ward 4", socketOf(t, zebra, "?status=zpl"))
	h.submitAs(ctx, "bands", "Bands", "Ana", []byte(strings.Repeat("^XA^FDband^FS^XZ", 500)))
	harness.Until(ctx, t, "the Zebra prints", func() bool { return len(zebra.Pages()) > 0 })
	leader := h.Leader(ctx)
	h.hang(ctx, leader)
	b.run(chromedp.Navigate("http://" + h.Others(leader)[0].Addr))
	b.signIn(h.password)
	b.open("#/printers/bands")
	b.reads("Waiting for a failed server")
	b.reads("It usually resumes within minutes")
	b.usableAtAnyWidth("lost-leader")
}
