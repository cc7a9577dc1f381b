package console

import (
	"net/http"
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
	b.tabTo("One")
	b.run(chromedp.KeyEvent(kb.ArrowRight))
	b.choose("Print")
	b.reads("A4 (210 × 297 mm), both sides")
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
	b.choose("Add it anyway")
	b.reads("Prints on")
	b.choose("Change: People can choose")
	b.tabTo("Both sides")
	b.run(chromedp.KeyEvent(" "))
	b.usable("the offers")
	b.choose("Change it")
	b.reads("One side or both")
	b.choose("Change: Jobs are listed")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent(kb.ArrowDown))
	b.choose("Change it")
	b.reads("Jobs are listed: one week")
	top, err := chromedp.Run(b.ctx, chromedp.Evaluate[float64](`scrollTo(0, 400); document.querySelector(".said-last").getBoundingClientRect().top`))
	if err != nil || top < 0 {
		t.Errorf("what was done is said %v pixels above the window: %v", -top, err)
	}
	p := new(api.Printer)
	h.must(ctx, http.MethodGet, "/v1/printers/till", nil, p)
	if p.Device != "socket://localhost:1?speaks=escpos&dpi=180" || p.Retention != "168h0m0s" || len(p.Choices["sides"]) != 3 {
		t.Errorf("the printer is %+v", p)
	}
}
