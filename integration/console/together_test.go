package console

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// Only the labels that the nurse does not tick print again, in their order.
func TestConsoleAsksAboutJobsTogether(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	slow := emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Hour})
	h.add(ctx, "tubes", "Tube labels", "Ward 4", socketOf(t, slow, "?status=zpl&window=auto"))
	var ids []uint64
	for _, bed := range []string{"a", "b", "c", "d"} {
		ids = append(ids, h.submitAs(ctx, "tubes", "Tube "+bed, "Ana", []byte(formats(bed, ""))))
	}
	harness.Until(ctx, t, "the printer has three labels", func() bool { return h.job(ctx, ids[3]).State == "processing" })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", ids[3]), map[string]bool{"force": true}, nil)
	slow.PowerOff()
	slow.PowerOn()
	harness.Until(ctx, t, "they are in doubt", func() bool { return h.job(ctx, ids[2]).Reason == "in-doubt" })
	r := roll{emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})}
	h.must(ctx, http.MethodPut, "/v1/printers/tubes", api.PrinterSettings{Device: socketOf(t, r.JetDirect, "?status=zpl")}, nil)

	b.open(fmt.Sprint("#/doubt/", ids[2]))
	b.reads("Tick each label")
	b.inSequence("Tube a", "Tube b", "Tube c")
	b.run(chromedp.Click(chromedp.CSS(".together li:nth-child(2) input")))
	b.reads(fmt.Sprintf("To print again: Tube a (Job %d), Tube c (Job %d)", ids[0], ids[2]))
	b.usableAtAnyWidth("together")
	b.reads("You have ticked 1 of 3")
	b.reads("so compare names and numbers. Do not use a half printed label.")
	// A job with little time to live is not sent ahead, so a copy of the question gets the expired job.
	expired := evaluate[string](b, fmt.Sprintf(`(async () => {
		const { h, render } = await import("preact"), { AskTogether } = await import("./doubt/doubt-together.js");
		const job = async (id, ttl) => ({ ...await (await fetch("/v1/jobs/" + id)).json(), ttl });
		const page = document.createElement("div");
		render(h(AskTogether, { group: [await job(%d, "1ms"), await job(%d, "1h0m0s")] }), page);
		return page.textContent;
	})()`, ids[0], ids[2]))
	if strings.Count(expired, "will not print again") != 1 || !strings.Contains(expired, "To print again: Tube c") {
		t.Errorf("with an expired job: %s", expired)
	}
	b.answer("Print the missing 2")
	b.reads("Where these jobs are now")
	b.reads(fmt.Sprintf("Tube b (Job %d):", ids[1]))
	harness.Until(ctx, t, "the last one is out", func() bool { return h.job(ctx, ids[2]).State == "completed" })
	if got := r.beds(); got != "ac" {
		t.Errorf("printed again: %q", got)
	}
}

// Bitmap labels with one name differ only in their pictures. The question also says that the answer ends a hold.
func TestConsoleTellsBitmapLabelsApart(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	slow := emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Hour})
	h.add(ctx, "tubes", "Tube labels", "Ward 4", socketOf(t, slow, "?status=zpl&window=auto"))
	var ids []uint64
	for _, rows := range []int{3, 1, 4, 2, 5} {
		label := fmt.Sprintf("^XA^PW200^LL100^FO20,20^GFA,%d,%[1]d,1,%s^FS^XZ", rows, strings.Repeat("FF", rows))
		ids = append(ids, h.submitAs(ctx, "tubes", "Tube", "Ana", []byte(label)))
	}
	harness.Until(ctx, t, "the printer has four labels", func() bool { return h.job(ctx, ids[4]).State == "processing" })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", ids[4]), map[string]bool{"force": true}, nil)
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/hold", ids[1]), api.Cause{}, nil)
	slow.PowerOff()
	slow.PowerOn()
	for _, id := range ids[:4] {
		harness.Until(ctx, t, "they are in doubt", func() bool { return h.job(ctx, id).Reason == "in-doubt" })
	}

	b.open(fmt.Sprint("#/doubt/", ids[1]))
	b.reads(fmt.Sprintf("ends the hold on Tube (Job %d), and prints", ids[1]))
	harness.Until(ctx, t, "each card shows the rows of its own label", func() bool {
		return evaluate[string](b, `Promise.all([...document.querySelectorAll(".together image")].map(async (e) => {
			const image = Object.assign(new Image(), {src: e.href.baseVal});
			await image.decode();
			const canvas = new OffscreenCanvas(200, 100).getContext("2d");
			canvas.drawImage(image, 0, 0);
			return canvas.getImageData(24, 0, 1, 100).data.filter((value, i) => i % 4 === 0 && value < 128).length;
		})).then(String)`) == "3,1,4,2"
	})
	b.usableAtAnyWidth("bitmaps")
}
