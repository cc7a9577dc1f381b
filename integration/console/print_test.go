package console

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// printAt chooses a printer on the print page.
func (b *browser) printAt(text string) {
	b.t.Helper()
	b.sees(".options [role=combobox]")
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const field = document.querySelector(".options [role=combobox]");
		field.focus();
		field.select();
	}`), chromedp.KeyEvent(text))
	b.sees("[role=combobox][aria-activedescendant]")
	b.run(chromedp.KeyEvent(kb.Tab))
}

// labelInDoubt adds the printer samples, and returns a job of five labels whose second one is in doubt.
func (h *hospital) labelInDoubt(ctx context.Context, info, name string) uint64 {
	h.T.Helper()
	zebra := emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})
	h.add(ctx, "samples", info, "4", socketOf(h.T, zebra, "?status=zpl"))
	zebra.DuringPage(2, zebra.Reset)
	id := h.submitWith(ctx, h.password, "samples", name, "", []byte(strings.Repeat("^XA^FD0042^FS^XZ", 5)))
	harness.Until(ctx, h.T, "a label is in doubt", func() bool { return h.job(ctx, id).InDoubt != nil })
	return id
}

// A nurse prints at a shared computer: she is offered only her printers, and learns why her jobs wait, and for whom.
func TestConsolePrintPage(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.run(chromedp.EmulateViewport(1280, 800))
	doubtful := h.labelInDoubt(ctx, "Sample labels", "Tubes")
	helpDesk := "Help desk: <b>4444</b>"
	h.must(ctx, http.MethodPost, "/v1/printers/samples/describe", api.Description{OperatorMessage: &helpDesk}, nil)
	h.holdFor(ctx)
	h.must(ctx, http.MethodPut, "/v1/printers/secure", api.PrinterSettings{AliasOf: "ward4"}, nil)
	b.open("#/doubt")
	b.reads("An earlier label is missing, too")
	if text := b.text(); strings.Contains(text, "page") || strings.Contains(text, "sheet") {
		t.Errorf("the question about a label says:\n%s", text)
	}

	ben := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ben", Roles: []string{"submit:s*"}}, ben)
	b.signOut()
	b.reads("You are signed out")
	b.signIn(ben.Token)
	b.run(chromedp.Evaluate[chromedp.Void](`import("./lib/frame.js").then(({ keepPrinter }) => keepPrinter("kitchen"))`, chromedp.EvalAwaitPromise))
	b.open("#/print")
	b.sees(".options:not(:has(.readiness)) [role=combobox]:invalid") // of two printers, none is guessed
	b.drop("first.txt", "Dear patient,")
	b.lists(".preview", "Choose a printer")
	b.printAt("Sample")
	b.reads("Ask an operator of this printer, or your help desk. " + helpDesk)
	b.run(chromedp.Click(chromedp.CSS("[role=combobox]")))
	b.sees("[role=option]")
	if got := evaluate[string](b, `[...document.querySelectorAll("[role=option] b")].map((name) => name.textContent).sort().join()`); got != "Sample labels,secure" {
		t.Errorf("the printers are %s", got)
	}

	b.printAt("secure")
	b.reads("It waits until you release it")
	b.drop("letter.txt", "Dear patient,")
	b.reads("Sheet 1 of 1")
	if text := b.text(); strings.Index(text, "More options") < strings.Index(text, "Copies") {
		t.Errorf("the main options do not come first:\n%s", text)
	}
	b.usableAtAnyWidth("print-held")
	b.press("More options")
	b.reads("Lines per inch")
	b.run(chromedp.EmulateViewport(1280, 800))
	if bottom := evaluate[float64](b, `scrollTo(0, 0), document.querySelector(".send button").getBoundingClientRect().bottom`); bottom > 800 {
		t.Errorf("Print ends at %v pixels", bottom)
	}

	waiting := h.submitWith(ctx, ben.Token, "samples", "Urgent sample", "", []byte("^XA^FDother^FS^XZ"))
	for _, page := range []string{fmt.Sprint("#/jobs/", waiting), "#/release/samples", "#/doubt"} {
		b.open(page)
		b.reads("Ask an operator of this printer, or your help desk. " + helpDesk)
	}
	b.reads(fmt.Sprintf("Urgent sample waits for job %d, which is in doubt.", doubtful))
	b.usableAtAnyWidth("behind-doubt")
	b.open("#/jobs")
	b.lists(".next", fmt.Sprintf("Open job %d.", doubtful))

	// A reader of another language also continues to the job's page.
	b.prefer("de")
	b.run(chromedp.EmulateViewport(390, 844), chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/print"))
	b.reads("Datei hier ablegen")
	b.printAt("secure")
	b.drop("Brief.txt", "Guten Tag")
	b.press("Drucken")
	b.lists("main h1", "Brief")
	b.usableAtAnyWidth("print-sent")
	b.press("Abbrechen")
	b.run(chromedp.Click(chromedp.CSS("dialog .ink")))
	b.reads("ist abgebrochen")
}
