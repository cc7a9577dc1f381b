package console

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// TestManyPrinters checks that the board shows only a part of a large fleet, and finds the rest. With PRINTQ_LONG=1 there are 6,000 printers,
// and it reports what the pages cost.
func TestManyPrinters(t *testing.T) {
	printers := 320
	if testsize.Long() {
		printers = 6000
	} else {
		t.Parallel()
	}
	ctx := harness.Within(t, 2*time.Minute)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.fleet(ctx, printers)
	h.submitAs(ctx, "ward-002-10", "Letter", "Ana", letter(1))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.reads("One printer needs attention")
	b.reads("idle printers do not answer")
	b.reads("more. Find them")
	if n, _ := strconv.Atoi(b.measure(`String(document.querySelectorAll("main li:not(details:not([open]) li)").length)`)); n < 200 || n > 270 {
		t.Errorf("the board shows %d printers, want 200 that are ready and a few that are not", n)
	}
	b.usableAtAnyWidth("the board of a fleet")
	if testsize.Long() {
		t.Log("first view:", b.firstView(), "and the stream's first message of", b.firstMessage())
		t.Log("clicks:", b.clicks())
		b.open("#/")
	}
	t.Log("finding a printer, and opening it:", b.measure(fmt.Sprintf(`(async () => {
		const shown = async (selector) => { while (!document.querySelector(selector)) await new Promise(requestAnimationFrame); };
		await shown("input[type=search]");
		const field = document.querySelector("input[type=search]"), link = "a[href='#/printers/ward-%03[1]d-19']", began = performance.now();
		field.value = "%03[1]d-19 WARD";
		field.dispatchEvent(new Event("input"));
		await shown(link);
		const found = performance.now();
		document.querySelector(link).click();
		while (!document.querySelector("h1")?.textContent.includes("-19")) await new Promise(requestAnimationFrame);
		return Math.round(found - began) + " ms, " + Math.round(performance.now() - found) + " ms";
	})()`, printers/20)))
	b.open("#/")
	b.reads("1 found")
	b.clean("the board of a fleet")
}

// fleet adds socket printers, twenty for each ward. Every tenth is off.
func (h *hospital) fleet(ctx context.Context, printers int) {
	group, adding := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i := range printers {
		ln, err := net.Listen("tcp", fmt.Sprintf("127.78.%d.%d:0", i/250, i%250+1))
		if err != nil {
			h.T.Fatal(err)
		}
		p := press.At(h.T, fmt.Sprintf("ward-%03d-%02d", i/20+1, i%20+1), ln, emulator.Options{})
		if i%10 == 9 {
			p.Printer.PowerOff()
		}
		group.Go(func() error {
			return h.Call(adding, http.MethodPut, "/v1/printers/"+p.Name, api.PrinterSettings{Device: p.URI + "?pjl=on"}, nil)
		})
	}
	if err := group.Wait(); err != nil {
		h.T.Fatal(err)
	}
}

// firstMessage returns the size of the first message of the board's stream.
func (b *browser) firstMessage() string {
	return b.measure(`(async () => {
		const { ask } = await import([...document.scripts].find((s) => s.src).src.replace(/[^/]*$/, "server.js"));
		let text = "";
		for await (const part of (await ask("/v1/watch")).body.pipeThrough(new TextDecoderStream())) if ((text += part).includes("\n\n")) break;
		return Math.round(text.length / 1000) + " KB";
	})()`)
}
