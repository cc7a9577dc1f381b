package console

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

func (h *hospital) printer(ctx context.Context, name string) (p api.Printer) {
	h.T.Helper()
	h.must(ctx, http.MethodGet, "/v1/printers/"+name, nil, &p)
	return p
}

// A plight is what is true of one printer.
type plight struct{ paused, redirected, stopped, doubt, waiting bool }

// needsAttention is the rule as the manual states it.
func (p plight) needsAttention() bool {
	return p.doubt || p.paused && p.waiting || p.stopped && !p.paused && !p.redirected
}

// bringAbout adds a printer in a plight.
func (h *hospital) bringAbout(ctx context.Context, name string, p plight) {
	r, path := h.addRoll(ctx, name), "/v1/printers/"+name
	if p.doubt {
		r.failAt(1)
		id := h.submitAs(ctx, name, "Torn", "Ana", []byte(formats("T", "")))
		harness.Until(ctx, h.T, name+" has a job in doubt", func() bool { return h.job(ctx, id).Reason == "in-doubt" })
	}
	if p.stopped {
		r.PaperOut()
		id := h.submitAs(ctx, name, "First", "Ana", []byte(formats("F", "")))
		harness.Until(ctx, h.T, name+" is empty", func() bool { return strings.HasPrefix(h.printer(ctx, name).Reason, "media-empty") })
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", id), nil, nil)
	}
	if p.paused {
		h.must(ctx, http.MethodPost, path+"/pause", api.Cause{}, nil)
	}
	if p.redirected {
		h.must(ctx, http.MethodPost, path+"/redirect", api.Redirect{To: "spare"}, nil)
	}
	if p.waiting {
		id := h.submitAs(ctx, name, "Next", "Ana", []byte(formats("N", "")))
		if prints := !p.paused && (p.redirected || !p.stopped); prints {
			harness.Until(ctx, h.T, name+" has printed", func() bool { return h.job(ctx, id).State == "completed" })
		}
	}
}

// marks says for each printer whether the table marks it, and whether the headline of a board with only that printer is marked.
const marks = `Promise.all(["preact", "./board/headline.js", "./board/triage.js", "./lib/watch.js", "./printers/printer-rows.js", "./lib/fetched.js", "./pages.js"].map((name) => import(name)))
	.then(async ([{ h, render }, { Call }, { triage }, { printers }, { rowOf }, { getAllJobs }]) => {
		const { kindOf } = triage((await getAllJobs("/v1/jobs?state=held&reason=in-doubt")).jobs);
		return Object.fromEntries([...printers.value.values()].map((p) => {
			const board = document.createElement("div");
			render(h(Call, { own: [p], kindOf, doubts: 0, mishaps: [] }), board);
			return [p.name, [rowOf(p, new Map()).kind === "attention", Boolean(board.querySelector("h1 mark"))]];
		}));
	})`

// The API, the table and the board agree on every combination of paused, redirected, stopped, in doubt and waiting.
func TestConsoleAttention(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	h.addRoll(ctx, "spare")
	b.run(chromedp.Navigate("about:blank")) // the page would follow each step
	plights := map[string]plight{}
	for i := range 32 {
		name := fmt.Sprintf("p%05b", i)
		plights[name] = plight{i&16 != 0, i&8 != 0, i&4 != 0, i&2 != 0, i&1 != 0}
		h.bringAbout(ctx, name, plights[name])
	}
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/wall"))
	b.reads("need attention")
	shown := evaluate[map[string][2]bool](b, marks)
	for name, p := range plights {
		if got, want := h.printer(ctx, name).NeedsAttention, p.needsAttention(); got != want || shown[name] != [2]bool{want, want} {
			t.Errorf("%+v: the API says %v, and the table and the board %v; want %v", p, got, shown[name], want)
		}
	}
}

// A job that stays at an empty printer does not get the trouble of the printer's stand-in, and its cancel promises no more than is known.
func TestConsoleJobStaysBehind(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	empty, spare := h.addRoll(ctx, "ward4"), h.addRoll(ctx, "spare")
	empty.DuringPage(2, empty.PaperOut)
	id := h.submitAs(ctx, "ward4", "Bands", "Ana", []byte(formats("ABCDEF", "")))
	harness.Until(ctx, t, "the job has stopped", func() bool { return h.job(ctx, id).State == "stopped" })
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/redirect", api.Redirect{To: "spare"}, nil)
	spare.OpenCover()
	h.submitAs(ctx, "ward4", "Next", "Ana", []byte(formats("N", "")))
	h.addRoll(ctx, "lab")
	h.Post(ctx, "/v1/printers/lab/pause")
	h.submitAs(ctx, "lab", "Tubes", "Ana", []byte(formats("T", "")))
	b.reads("A cover is open")
	b.reads("Three printers need attention")
	b.reads("Out of labels")

	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("Labels ward4: out of labels")
	b.lacks("a job that stays", "cover")
	b.press("Cancel")
	b.reads("may have come out")
}

// A jammed printer is paused and then redirected. Its jobs come out at the other printer, and each page keeps the two apart.
func TestConsoleRedirectsPausedPrinter(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	jammed, spare := h.addRoll(ctx, "ward4"), h.addRoll(ctx, "spare")
	h.submitAs(ctx, "ward4", "Early", "Ana", []byte(formats("E", "")))
	harness.Until(ctx, t, "a label has printed", func() bool { return h.job(ctx, 1).State == "completed" })
	jammed.OpenCover()
	h.submitAs(ctx, "ward4", "Bands", "Ana", []byte(formats("AB", "")))
	b.open("#/printers/ward4")
	b.reads("A cover is open")
	b.choose("Pause")
	b.reads("No reason was given")
	b.choose("Redirect")
	b.reads("Also end its pause")
	b.readable("redirect-paused")
	b.pickPrinter("Labels spare")
	b.choose("Redirect them")
	harness.Until(ctx, t, "the labels come out at the spare", func() bool { return spare.beds() == "AB" })
	b.lists(".side dd:first-of-type", "A cover is open")

	h.must(ctx, http.MethodPost, "/v1/printers/spare/pause", api.Cause{}, nil)
	b.reads("Waiting for Labels spare")
	b.reads("Ward 4. Redirected")
	b.readable("redirected-printer")

	b.open("#/usage?period=today&by=printer")
	b.lists("table.usage tbody th", "Total", "Labels spare", "Labels ward4")
	b.open("#/usage?period=today&by=printer&printer=ward4")
	b.reads("1 label on ")
}
