package console

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// showsPictures waits until the question shows exactly those pictures of a job that the API returns for the queries.
func (b *browser) showsPictures(job uint64, queries ...string) {
	b.t.Helper()
	harness.Until(b.ctx, b.t, fmt.Sprint("the question shows ", queries), func() bool {
		return evaluate[bool](b, fmt.Sprintf(`(async () => {
			const queries = %q.split(" "), shown = [...document.querySelectorAll(".evidence image")];
			const dots = async (url) => {
				const image = Object.assign(new Image(), {src: url});
				await image.decode();
				const canvas = Object.assign(document.createElement("canvas"), {width: image.width, height: image.height});
				canvas.getContext("2d").drawImage(image, 0, 0);
				return canvas.toDataURL();
			};
			const same = async (e, i) => await dots(e.href.baseVal) === await dots("/v1/jobs/%d/pages/1?width=" + e.getAttribute("width") + "&" + queries[i]);
			return shown.length === queries.length && (await Promise.all(shown.map(same))).every(Boolean);
		})()`, strings.Join(queries, " "), job))
	})
}

// showsBothAnswers checks that a phone shows Yes and No without scrolling.
func (b *browser) showsBothAnswers(where string) {
	b.t.Helper()
	if !evaluate[bool](b, `[...document.querySelectorAll(".answer")].map((e) => e.getBoundingClientRect())
		.filter((box) => box.top > 0 && box.bottom < document.querySelector("nav").offsetTop).length === 2`) {
		b.t.Errorf("%s: the two answers do not fit the first screen", where)
	}
}

// A question about a quantity in a pool names the device, shows the label large on a phone, and asks for one number.
func TestConsoleShowsTheLabel(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	var pool [2]roll
	var devices []string
	for i := range pool {
		pool[i] = roll{emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})}
		pool[i].failAt(4)
		devices = append(devices, socketOf(t, pool[i].JetDirect, "?status=zpl"))
	}
	h.must(ctx, http.MethodPut, "/v1/printers/pool", api.PrinterSettings{Devices: devices}, nil)
	const label = "^FX tubes\n^XA^FO30,30^A0N,40^FDBed a, Ann Miller^FS^FO30,90^BY3^BCN,90^FD0042-17^FS^PQ6^XZ"
	id := evaluate[uint64](b, fmt.Sprintf(`fetch("/v1/printers/pool/jobs?name=Tubes", {method: "POST", headers: {"Idempotency-Key": "order-1042"}, body: new Blob([%q])})
		.then((answer) => answer.json()).then((job) => job.id)`, label))
	harness.Until(ctx, t, "the job is in doubt", func() bool { return h.job(ctx, id).Reason == "in-doubt" })
	device, _ := url.Parse(devices[min(len(pool[1].beds()), 1)])
	if step := h.job(ctx, id).NextStep; !strings.Contains(step, device.Host) {
		t.Errorf("the next step does not name %s: %s", device.Host, step)
	}

	b.run(chromedp.EmulateViewport(390, 844))
	b.open(fmt.Sprint("#/doubt/", id))
	b.showsPictures(id, "piece=1")
	for _, text := range []string{"look at " + device.Host, "Tubes (order-1042, ", "Approximate picture", "Labels 1 to 6"} {
		b.reads(text)
	}
	if width := evaluate[int](b, `document.querySelector(".evidence .sheet").offsetWidth`); width < 320 {
		t.Errorf("the label is only %d pixels wide", width)
	}
	b.retype("[name=count]", "3")
	b.lists(".answer b", "Print the remaining 3")
	b.usableAtAnyWidth("quantity")

	b.open("#/print")
	b.pickPrinter("pool")
	b.drop("tubes.zpl", label)
	b.reads("6 labels")
	b.sees(".preview img")
	b.savePicture("label-preview")
	b.drop("cut.zpl", "^XA^FDCut off")
	b.reads("the document has no complete label")
	b.reads("The document is incomplete")
	b.drop("damaged.zpl", "^XA^FO0,0^GFA,8,8,1,:Z64:AAAAAAAA:0000^FS^XZ")
	b.reads("the label may print wrongly")

	b.open(fmt.Sprint("#/jobs/", id))
	b.sees(".first-label image")
	if width := evaluate[int](b, `document.querySelector(".first-label .sheet").offsetWidth`); width < 320 {
		t.Errorf("the label on the job's page is only %d pixels wide", width)
	}
	b.usableAtAnyWidth("own-label")
	b.open(fmt.Sprint("#/jobs/", h.submitAs(ctx, "pool", "Other", "Ben", []byte(formats("b", "")))))
	b.reads("Only the job’s owner sees its pictures")

	b.asksAboutNextLabel(ctx, h)
}

// asksAboutNextLabel answers one question on a phone, and opens the next, whose tall label has the same job name.
func (b *browser) asksAboutNextLabel(ctx context.Context, h *hospital) {
	_, first := h.tear(ctx, b, "first", formats("a", ""), 1, 1)
	_, next := h.tear(ctx, b, "next", "^XA^FO30,30^A0N,60^FDBed b^FS^FO0,0^GB800,1200,4^FS^XZ", 1, 1)
	b.run(chromedp.EmulateViewport(390, 844))
	b.block(fmt.Sprintf("http://%s/v1/jobs/%d/pages/*", h.Members[0].Addr, first))
	b.open(fmt.Sprint("#/doubt/", first))
	b.reads("Loading picture")
	b.savePicture("label-loading")
	b.press("Yes, it is complete")
	b.open(fmt.Sprint("#/doubt/", next))
	b.reads("Answer saved. This is another question.")
	b.reads(fmt.Sprintf("Tubes (Job %d, ", next))
	b.reads("The label prints again")
	b.sees(`.sought [aria-label="The label as it was sent, Bed b"] image`)
	b.showsBothAnswers("a tall label")
	b.usableAtAnyWidth("next-label")
}
