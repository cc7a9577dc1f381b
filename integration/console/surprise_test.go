package console

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// middleOf waits for an element, and returns the point at which a person would click it.
func (b *browser) middleOf(selector string) (x, y float64) {
	b.t.Helper()
	b.sees(selector)
	at := evaluate[[2]float64](b, fmt.Sprintf(`(() => {
		const element = document.querySelector(%q);
		element.scrollIntoView({ block: "nearest" });
		const box = element.getBoundingClientRect();
		return [box.x + box.width / 2, box.y + box.height / 2];
	})()`, selector))
	return at[0], at[1]
}

func (b *browser) tick(job uint64) {
	b.t.Helper()
	b.run(chromedp.Click(chromedp.CSS(fmt.Sprintf("#job-%d input", job))))
}

// However slow a double click on Hold is, it holds the jobs. Releasing them says what will print.
func TestConsoleDoubleClickHolds(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	r := h.addRoll(ctx, "ward4")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/pause", api.Cause{}, nil)
	first := h.submitAs(ctx, "ward4", "Admissions", "Ana", []byte(formats("ABC", "")))
	second := h.submitAs(ctx, "ward4", "Transfers", "Ana", []byte(formats("DE", "")))
	b.open("#/jobs")
	b.tick(first)
	b.tick(second)
	x, y := b.middleOf(".bulk .btn")
	b.run(chromedp.MouseClickXY(x, y))
	b.reads("Two jobs are held")
	b.lists("table.jobs .state", "Held", "Held")
	b.run(chromedp.MouseClickXY(x, y))
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/resume", api.Cause{}, nil)
	if len(b.texts("dialog[open]")) > 0 || h.job(ctx, first).State != "held" {
		t.Fatalf("the second click has reached another button:\n%s", b.text())
	}

	b.press("Release")
	b.reads("To print: 5 labels.")
	b.inSequence("Release 2 jobs?", "Admissions (Job 1) 3 labels", "Transfers (Job 2) 2 labels")
	b.readable("release-question")
	b.choose("Go back")
	b.press("Cancel jobs")
	b.reads("Will not print: 5 labels.")
	b.choose("Keep them")
	b.open(fmt.Sprint("#/jobs/", first))
	b.press("Release")
	b.reads("To print: 3 labels.")
	if r.beds() != "" {
		t.Fatalf("%s has printed before the answer", r.beds())
	}
	b.confirm()
	harness.Until(ctx, t, "the first job has printed", func() bool { return r.beds() == "ABC" && h.job(ctx, first).State == "completed" })

	b.open("#/jobs?state=ended")
	b.tick(first)
	b.press("Reprint")
	b.reads("3 labels will print.")
	b.run(chromedp.Evaluate[chromedp.Void](`history.back()`))
	b.readsNo("3 labels will print.")
	b.reads("All of it was sent")
	h.wantJobs(ctx, 2)
}

// A button that appears under the pointer does not take the second half of a double click.
func TestConsoleDoubleClickPauses(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	h.addRoll(ctx, "ward4")
	b.open("#/printers/ward4")
	b.reads("Pause")
	const again = `new Promise((done) => {
		const button = [...document.querySelectorAll(".head button")].find((b) => b.textContent === "Pause");
		const click = () => {
			const event = new PointerEvent("click", { bubbles: true, cancelable: true, detail: 1, pointerType: "mouse" });
			button.dispatchEvent(Object.defineProperty(event, "timeStamp", { value: performance.timeOrigin }));
			return event.defaultPrevented;
		};
		click();
		const look = () => (button.textContent === "Resume" && !button.ariaBusy ? done(click()) : setTimeout(look, 10));
		look();
	})`
	var p api.Printer
	ignored := evaluate[bool](b, again)
	if h.must(ctx, http.MethodGet, "/v1/printers/ward4", nil, &p); !ignored || !p.Paused {
		t.Errorf("the second click is ignored: %v; the printer is paused: %v", ignored, p.Paused)
	}
}

// A new search begins without a selection, and shows all its matches while the pointer rests on the table.
func TestConsoleSearchStartsAfresh(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	h.addRoll(ctx, "ward4")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/pause", api.Cause{}, nil)
	var ids []uint64
	for _, name := range []string{"Order apples", "Order pears", "Return pears"} {
		ids = append(ids, h.submitAs(ctx, "ward4", name, "Ana", []byte(formats(name[:1], ""))))
	}
	const field, names = "input[type=search]", "table.jobs .what a"
	b.open("#/jobs")
	b.retype(field, "return")
	b.lists(names, "Return pears")
	b.tick(ids[2])
	b.reads("1 selected")
	b.retype(field, "pears")
	b.lists(names, "Return pears", "Order pears")
	b.readsNo("selected")

	b.open("#/jobs?state=waiting")
	b.lists(names, "Return pears", "Order pears", "Order apples")
	b.run(chromedp.Evaluate[chromedp.Void](`document.activeElement.blur()`), chromedp.KeyEvent("j"), chromedp.KeyEvent("h"))
	b.lists(names, "Order pears", "Order apples")
	b.run(chromedp.KeyEvent("\r"), chromedp.KeyEvent("x"))
	b.clean("a key for a row that has gone")
	if held := slices.IndexFunc(ids, func(id uint64) bool { return h.job(ctx, id).State == "held" }); held != 2 {
		t.Errorf("job number %d of the list is held", held)
	}
}

// A reprint's page does not print the same label again unasked, a double click prints one test page, and several jobs reprint in order.
func TestConsoleReprintsOnlyWhatIsMeant(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	r := h.addRoll(ctx, "ward4")
	first := h.submitAs(ctx, "ward4", "Bands", "Ana", []byte(formats("ABC", "")))
	second := h.submitAs(ctx, "ward4", "Tubes", "Ana", []byte(formats("D", "")))
	printed := func(beds string) {
		t.Helper()
		harness.Until(ctx, t, beds+" has printed", func() bool { return r.beds() == beds })
	}
	printed("ABCD")
	b.open("#/jobs?state=ended")
	b.lists("table.jobs .what a", "Tubes", "Bands")
	b.tick(first)
	b.tick(second)
	b.press("Reprint")
	b.reads("To print: 4 labels.")
	b.fill("Reason", "smudged")
	printed("ABCDABCD")

	b.open(fmt.Sprint("#/jobs/", second+2))
	b.reads("All of it was sent")
	b.press("Reprint")
	b.reads("This job is itself a reprint")
	b.run(chromedp.KeyEvent(kb.Escape))

	b.open("#/printers/ward4")
	b.reads("Print a test page")
	const takesSecondClick = `(() => {
		const click = (detail) => document.querySelector(".head button").dispatchEvent(new PointerEvent("click", { bubbles: true, cancelable: true, detail, pointerType: "mouse" }));
		dispatchEvent(new Event("input"));
		click(1);
		return click(2);
	})()`
	if evaluate[bool](b, takesSecondClick) {
		t.Error("the second half of a double click presses the same button again")
	}
	b.sees(".said-last")
	h.wantJobs(ctx, 5)
}
