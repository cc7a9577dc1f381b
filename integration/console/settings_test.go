package console

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/emulator"
)

// People choose from what an IPP printer says that it can do.
func TestConsoleChoices(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	p := emulator.NewIPP(emulator.IPPOptions{})
	t.Cleanup(func() { p.Close() })
	uri, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	h.add(ctx, "admissions", "Admissions", "Main entrance", uri)
	b.choose("Print a file")
	b.printAt("Admissions")
	b.reads("Letter (8.5 × 11 in)")
	b.drop("letter.txt", "Dear patient,")
	b.tabTo("One-sided")
	b.run(chromedp.KeyEvent(kb.ArrowRight))
	b.choose("Print")
	b.reads("A4 (210 × 297 mm), two-sided")
	b.reads("Kept until")
}

// An administrator adds a receipt printer and changes its settings.
func TestConsoleSettings(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.choose("Add a printer")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("Till"))
	b.fill("Address", "localhost:1")
	b.reads("No printer answers")
	b.run(chromedp.KeyEvent("Receipt"))
	b.choose("Add anyway")
	b.reads("Connect a computer")
	b.choose("More settings")
	b.reads("Their names and senders stay in the audit log, and on the page Jobs, for up to 70 days.")
	b.usableAtAnyWidth("more-settings")
	b.choose("Change: Print options")
	b.tabTo("Two-sided")
	b.run(chromedp.KeyEvent(" "))
	b.usable("the offers")
	b.choose("Save")
	b.reads("Print options\nTwo-sided")
	b.choose("Change: Job history")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent(kb.ArrowDown))
	b.choose("Save")
	b.reads("Job history: one week")
	top, err := chromedp.Run(b.ctx, chromedp.Evaluate[float64](`scrollTo(0, 400); document.querySelector(".said-last").getBoundingClientRect().top`))
	if err != nil || top < 0 {
		t.Errorf("what was done is said %v pixels above the window: %v", -top, err)
	}
	p := new(api.Printer)
	h.must(ctx, http.MethodGet, "/v1/printers/till", nil, p)
	if p.Device != "socket://localhost:1?speaks=escpos&dpi=180" || p.Retention != "168h0m0s" || len(p.Choices["sides"]) != 3 {
		t.Errorf("the printer is %+v", p)
	}

	for _, patch := range []api.PrinterPatch{{"hold_for_release": "12h"}, {"hold_for_release": nil}, {"devices": []string{"socket://localhost:2?speaks=escpos"}}, {"keep": "365d", "retention": "365d"}} {
		h.must(ctx, http.MethodPatch, "/v1/printers/till", patch, nil)
	}
	b.open("#/log?printer=till")
	b.reads("administrator changed Till (Keep printed documents: 365 days; Job history: 365 days)")
	b.inSequence("(Devices: localhost:2 with speaks=escpos)", "(Secure release: off, jobs print immediately)", "(Secure release: hold jobs for up to twelve hours)",
		"Ana changed Till (Job history: one week)", "Ana added Till")
	b.usableAtAnyWidth("log-changes")
	if _, csv := b.download("Download as CSV"); strings.Count(csv, `""changed"":[""hold_for_release""]`) != 2 {
		t.Errorf("the download is:\n%s", csv)
	}
}

// Each field changes its own part of one device's URI.
func TestConsoleDeviceSettings(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "labels", "Shipping labels", "Dock 2", "socket://127.0.0.1:1?status=zpl&count=on&media=100x50mm")
	b.open("#/printers/labels")
	b.reads("Label size\n100 × 50 mm")
	b.reads("ipp://" + h.Members[0].Addr + "/ipp/print/labels")
	b.usableAtAnyWidth("printer-settings")
	for _, step := range []struct{ title, name, typed, shown string }{
		{"Address", "address", "localhost", "localhost:1"},
		{"Label size", "media", "4 × 6 in", "4 × 6 in"},
		{"Resolution", "dpi", "300", "300 dpi"},
		{"Printer language", "language", "epl", "EPL"},
	} {
		b.choose("Change: " + step.title)
		b.retype("dialog [name="+step.name+"]", step.typed)
		b.choose("Save")
		b.reads(step.title + "\n" + step.shown + "\nChange")
		b.lists("dialog[open]")
	}
	const first, second = "socket://localhost:1?media=4x6in&dpi=300&speaks=epl", "lpd://localhost:2/lp?speaks=EPL2"
	h.hasDevices(ctx, "labels", first)

	h.must(ctx, http.MethodPatch, "/v1/printers/labels", api.PrinterPatch{"devices": []string{first, second}}, nil)
	b.reads("localhost:1: 300 dpi\nlocalhost:2: Default (203 dpi)")
	b.choose("Change: Resolution")
	b.retype("dialog label:last-child input", "3000")
	b.choose("Save")
	b.reads("must be 72 to 1200")
	b.usableAtAnyWidth("pool-settings")
	b.retype("dialog label:last-child input", "300")
	b.choose("Save")
	b.reads("Resolution\n300 dpi")
	h.hasDevices(ctx, "labels", first, second+"&dpi=300")
}

func TestConsoleChangesTheKindAndBack(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "labels", "Shipping labels", "Dock 2", "socket://127.0.0.1:1?status=zpl&count=on&media=100x50mm")
	b.open("#/printers/labels")
	b.reads("Label size\n100 × 50 mm")
	b.choose("Change: Connection")
	b.sees("dialog[open] [name=kind]")
	b.pick("Type", "Other label printer, with TSPL")
	b.choose("Save")
	b.reads("Printer language\nTSPL")
	h.hasDevices(ctx, "labels", "socket://127.0.0.1:1?speaks=tspl&media=100x50mm")

	const epson = "socket://127.0.0.1:2?dpi=180&status=escpos"
	h.add(ctx, "till", "Till", "Canteen", epson)
	b.open("#/printers/till")
	b.reads("Printer language\nESC/POS with Epson status")
	for _, language := range []string{"StarPRNT", "ESC/POS with Epson status"} {
		b.choose("Change: Printer language")
		b.sees("dialog[open] [name=language]")
		b.pick("Printer language", language)
		b.choose("Save")
		b.reads("Printer language\n" + language + "\nChange")
		b.lists("dialog[open]")
	}
	h.hasDevices(ctx, "till", epson)
}
