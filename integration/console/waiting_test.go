package console

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// A PDF is one unit until its printer answers. The pages still show its length, and why it waits.
func TestConsolePDFAtDeadPrinter(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	off := emulator.NewJetDirect(emulator.Options{})
	device := socketOf(t, off, "?speaks=pcl")
	off.PowerOff()
	h.add(ctx, "laser", "Laser", "Finance", device)
	six, err := os.ReadFile("../field/testdata/office/six.pdf")
	if err != nil {
		t.Fatal(err)
	}
	for name, options := range map[string]url.Values{"Twice": {"copies": {"2"}}, "Some": {"page-ranges": {"2-3"}}} {
		options.Set("name", name)
		if _, _, err := h.Do(ctx, &harness.Request{Method: http.MethodPost, Path: harness.JobsPath("laser"), Query: options, Key: name, Body: harness.InMemory(six)}); err != nil {
			t.Fatal(err)
		}
	}
	id := h.submitAs(ctx, "laser", "Rota", "", six)

	for _, page := range []string{"#/jobs", "#/printers/laser"} {
		b.open(page)
		b.reads("Rota")
		got, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`[...document.querySelectorAll("tr:has(.pg)")]
			.map((row) => row.querySelector("a").innerText + ": " + row.querySelector(".pg").innerText).sort().join(", ")`))
		if want := "Rota: 6, Some: , Twice: 12"; err != nil || got != want {
			t.Errorf("%s: the pages are %q, %v; want %q", page, got, err, want)
		}
	}
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("Waiting for the printer. Laser: does not answer.")
	b.reads("Check its power and its cable.")
	b.reads("Pages\n6\n")
	b.usable("a PDF at a dead printer")
	b.choose("Hold")
	b.reads("Rota is held.")
	b.choose("Release it")
	b.reads("To print: 6 pages.")
	b.choose("Print it")
	b.reads("Rota is released, and waits for Laser: does not answer")
}

// A job that has begun is held or canceled only when its printer has said what came out. Until then, no page says that it is.
func TestConsoleStopAtDeadPrinter(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	cheques, other := h.strandCheques(ctx), h.submitAs(ctx, "laser", "Letter", "", letter(1))
	page := fmt.Sprint("#/jobs/", cheques)
	b.open(page)
	b.reads("Stopped. Laser: not responding")
	b.choose("Hold")
	b.sees("dialog[open]")
	b.choose("Hold it")
	b.reads("Cheques is not held yet. It waits until Laser has reported what it printed.")
	b.reads("Ana asked to hold it")

	b.open("#/jobs")
	b.reads("not held yet")
	b.run(chromedp.EmulateViewport(390, 844))
	b.usable("a long reason on a phone")
	b.run(chromedp.EmulateViewport(1280, 844))
	b.tabTo("Select all")
	b.run(chromedp.KeyEvent(" "))
	b.reads("2 selected")
	b.run(chromedp.KeyEvent("c"))
	b.reads("What is not on paper yet will not print")
	b.choose("Cancel 2 jobs")
	b.reads("One job is canceled. Cheques is not canceled yet.")
	if first, second := h.job(ctx, cheques), h.job(ctx, other); api.Ended(first.State) || second.State != "canceled" {
		t.Errorf("the jobs are %s and %s", first.State, second.State)
	}
	b.open(page)
	b.reads("Ana asked to cancel it")
	b.reads("It is not canceled yet.")
	if text := b.text(); strings.Contains(text, "canceled it") || strings.Contains(text, "is printing") {
		t.Errorf("the page says:\n%s", text)
	}
	b.usable("a job that waits to be canceled")

	if err := h.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", cheques), map[string]bool{"force": true}, new(api.Job)); err != nil {
		t.Fatal(err)
	}
	b.open("#/jobs")
	b.reads("more may have come out than was counted")
}

func TestConsolePauseSaysWhy(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "laser", "Laser", "Finance", socketOf(t, emulator.NewJetDirect(emulator.LaserJet4), ""))
	b.open("#/printers/laser")
	b.lists("h1", "Laser") // its description arrives after the printer itself
	b.reads("Accepting jobs\nYes\nIf you switch this off, the jobs that are here still print.")
	b.lists("section:not(.connect) .rows > li > b", "Accepting jobs", "Name and location", "Address", "Printer language", "Paper size", "Resolution", "Connection", "Secure release")
	b.run(chromedp.Click(chromedp.CSS(`[aria-label="Accepting jobs"]`)))
	b.reads("Stop accepting jobs for Laser?")
	b.choose("Keep accepting jobs")
	b.sees(`[aria-label="Accepting jobs"]:checked`)
	b.press("More settings")
	b.reads("Printing without sign-in\nNo networks\n")
	b.reads("LASERJET 4")
	b.press("Pause")
	b.reads("Paused by ")
	b.press("Add a reason")
	b.retype("[name=why]", "Technician until 14:00")
	b.choose("Save")
	b.reads("Technician until 14:00")
	b.usableAtAnyWidth("pause-reason")
	id := h.submitAs(ctx, "laser", "Rota", "", []byte("rota"))
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("Waiting, printer is paused")
	b.reads("Technician until 14:00")
	b.open("#/")
	b.reads("(Technician until 14:00)")
	b.usableAtAnyWidth("pause-board")
}

// The test injects two restart requests into the page. The cluster refuses the confirmation, and its error shows which number was sent.
func TestConsoleConfirmsOneRestart(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "laser", "Laser", "Finance", socketOf(t, emulator.NewJetDirect(emulator.LaserJet4), ""))
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch
		window.fetch = async (url, init) => {
			const response = await real(url, init)
			if (!new URL(url, location).pathname.endsWith("/v1/printers/laser")) return response
			const p = await response.json()
			p.status = [3, 4].map((id) => ({ id, uri: "file:/COM" + id + "?site=shop", reason: "restart-needed", awaits_restart: 70 + id }))
			return Response.json(p, { headers: response.headers })
		}
	}`))
	b.open("#/printers/laser")
	b.reads("COM4 at shop needs a restart")
	b.usableAtAnyWidth("restart-needed")
	b.choose("Confirm the restart: COM4 at shop")
	b.reads("Have you restarted the printer on COM4 at shop?")
	b.choose("Yes, it was restarted")
	b.reads("not waiting for restart 74")
	b.savePicture("restart-stale")
}
