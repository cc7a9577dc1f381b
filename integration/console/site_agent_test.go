package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/reach"
	"printq/printer/site"
	"printq/printer/site/tunnel"
)

// A site is added, connects, gets a printer, loses its connection, is cloned, and is removed.
func TestConsoleSite(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	device := socketOf(t, emulator.NewJetDirect(emulator.Options{}), "")
	address := strings.TrimPrefix(device, "socket://")
	shop := site.Options{Dir: t.TempDir(), Reach: reach.Options{Nets: []string{address}}, Version: "1.4.0"}

	b.lists(".nav [href='#/sites']")
	b.open("#/servers")
	b.press("Add a site")
	b.sees("dialog[open]")
	b.usableAtAnyWidth("site-add")
	b.fill("Name", "shop-17")
	b.joinWithCode(shop)
	stop := runAgent(ctx, t, shop)
	b.reads("The site is connected")

	b.choose("Add a printer: shop-17")
	b.sees("dialog[open] [role=combobox]")
	b.usableAtAnyWidth("site-add-printer")
	b.retype("[name=info]", "Till")
	b.fill("Address", address)
	b.reads("It does not report its printer language")
	b.run(chromedp.KeyEvent("Receipt"))
	b.choose("Add")
	b.reads("At the site shop-17")
	h.hasDevices(ctx, "till", device+"?speaks=escpos&dpi=180&site=shop-17")
	h.add(ctx, "shelf", "Shelf labels", "Shop 17", noPrinter+"?speaks=zpl&poll=off&site=shop-17")
	b.open("#/sites")
	b.reads("Shelf labels; Till")
	b.reads("Version 1.4.0")
	b.usableAtAnyWidth("sites")

	stop()
	job := h.submitAs(ctx, "till", "Receipt", "Ana", letter(1))
	h.submitAs(ctx, "shelf", "Price", "Ana", []byte("^XA^FDx^FS^XZ"))
	b.showsSiteOnce(job)
	b.showsExpiry(ctx, h)
	stop = runAgent(ctx, t, shop)
	harness.Until(ctx, t, "the job is printed", func() bool { return h.job(ctx, job).State == "completed" })

	clone := shop
	clone.Dir = t.TempDir()
	stop()
	if err := os.CopyFS(clone.Dir, os.DirFS(shop.Dir)); err != nil {
		t.Fatal(err)
	}
	stop, stopClone := runAgent(ctx, t, shop), runAgent(ctx, t, clone)
	b.open("#/")
	b.press("shop-17 is refused since")
	b.reads("Blocked: duplicate key")
	b.usableAtAnyWidth("site-cloned")
	stop()
	stopClone()
	b.choose("New code: shop-17")
	b.choose("Create code")
	b.joinWithCode(shop)
	runAgent(ctx, t, shop)
	b.reads("The site is connected")

	b.choose("Remove: shop-17")
	b.reads("Two printers will stop printing: Shelf labels; Till.")
	b.choose("Remove")
	b.reads("There are no sites")
	b.open("#/")
	b.reads("shop-17 was removed")
	b.open("#/log")
	b.reads("Ana made a new code for the site shop-17")
	b.clean("a site")
}

// joinWithCode enrolls an agent with the command that the dialog shows.
func (b *browser) joinWithCode(o site.Options) {
	b.t.Helper()
	b.reads("Run this at shop-17")
	b.usableAtAnyWidth("site-code")
	code, err := tunnel.ParseCode(strings.TrimPrefix(b.texts("dialog code")[0], "sudo printq site join "))
	if err == nil {
		err = site.Join(b.ctx, o, code)
	}
	if err != nil {
		b.t.Fatal(err)
	}
	b.lists("dialog code", "sudo printq site join "+code.String(), `.\printq.exe site join `+code.String())
	b.choose("Done")
}

// runAgent runs an agent until stop is called, or the test ends.
func runAgent(ctx context.Context, t *testing.T, o site.Options) (stop func()) {
	t.Helper()
	a, err := site.New(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		if err := a.Run(ctx); err != nil && !errors.Is(err, context.Canceled) {
			t.Log("the agent has ended:", err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}

// showsSiteOnce checks the pages while jobs wait at both printers of a site that is not connected.
func (b *browser) showsSiteOnce(job uint64) {
	b.t.Helper()
	b.open("#/")
	b.reads("Two printers wait. At the site, check that the agent’s computer has power and an internet connection.")
	b.reads("One site needs attention")
	if marks := b.texts("main mark, .strip .notice"); len(marks) != 2 || !strings.HasPrefix(marks[1], "shop-17 is not connected") {
		b.t.Errorf("the board marks %q", marks)
	}
	if testsize.Long() || os.Getenv("PRINTQ_SHOTS") != "" { // it takes a minute
		b.reads("shop-17 is not connected since")
	}
	b.usableAtAnyWidth("site-out")
	b.open(fmt.Sprintf("#/jobs/%d", job))
	b.reads("Till: its site is not connected.")
	b.open("#/print")
	b.printAt("Till")
	b.reads("Its site is not connected. Your job will wait")
	b.open("#/release/till")
	b.reads("Check that the computer that connects the printers has power")
}

// showsExpiry lets a job expire while its site is not connected.
func (b *browser) showsExpiry(ctx context.Context, h *hospital) {
	b.t.Helper()
	h.must(ctx, http.MethodPatch, "/v1/printers/till", api.PrinterPatch{"ttl": "1s"}, nil)
	b.open(fmt.Sprintf("#/jobs/%d", h.submitAs(ctx, "till", "Order", "Ana", letter(1))))
	b.reads("It waited too long, and has expired")
	b.savePicture("site-job-expired")
}
