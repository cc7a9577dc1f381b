package console

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/integration/internal/harness"
)

// Everything that people can do with a pointer works with the keyboard alone, and they see where they are.
func TestConsoleKeyboard(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.furnish(ctx)
	h.work(ctx)
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.printerByKeyboard()
	b.jobByKeyboard()
	b.shortcuts()
	b.doubtByKeyboard()
	if job := h.job(ctx, 1); job.InDoubt != nil {
		t.Errorf("the job is still in doubt: %+v", job.InDoubt)
	}
	b.open("#/printers/staff")
	b.reads("Staff room")
	if err := os.RemoveAll(filepath.Join(h.Dir, "tray-staff")); err != nil { // then there is another one at its place
		t.Fatal(err)
	}
	h.submitAs(ctx, "staff", "Rota", "Ana", letter(1))
	b.reads("Needs an administrator")
	b.choose("Adopt the printer")
	b.sees("dialog[open]")
	b.choose("Adopt the printer")
	b.reads("Staff room prints again")
	b.choose("Servers")
	b.choose(fmt.Sprintf("Make server %d the leader", h.Leader(ctx).ID%len(h.Members)+1))
	b.reads("takes over when")
	b.clean("the keyboard")
}

// printerByKeyboard adds a printer, uses and changes it, and removes it.
func (b *browser) printerByKeyboard() {
	b.t.Helper()
	b.choose("Add a printer")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent(kb.Escape))
	if at, _ := b.focus(); at != "Add a printer" {
		b.t.Errorf("the closed dialog has given the focus to %q", at)
	}
	b.choose("Add a printer")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("Reception"))
	b.fill("Address", "file:/etc/passwd")
	b.reads("There is already a printer")
	b.fill("Queue name", "reception-2")
	b.reads("--device-path")
	b.fill("Address", "ipp://127.0.0.1:1/ipp/print")
	b.reads("Connect a computer") // its page: the board has another Reception
	b.reads("Reception (reception-2)\n")
	for _, step := range []struct{ control, typed, says string }{
		{"Pause", "", "Reception (reception-2) is paused"},
		{"Resume", "", "Reception (reception-2) is no longer paused"},
		{"More settings", "", "When a page is in doubt"},
		{"Change: When a page is in doubt", "Print", "It may come out twice"},
		{"Change: Name and location", "Front desk", "Front desk"},
		{"Change: Connection", "Network", "127.0.0.1:1"},
		{"Remove this printer", "", "need attention"},
	} {
		b.choose(step.control)
		if step.typed != "" {
			b.sees("dialog[open]")
			b.run(chromedp.KeyEvent(step.typed))
			b.choose("Save")
		} else if step.control == "Remove this printer" {
			b.choose("Remove")
		}
		b.reads(step.says)
	}
}

// jobByKeyboard prints a file, and does with its job what can be done.
func (b *browser) jobByKeyboard() {
	b.t.Helper()
	b.choose("Print a file")
	b.tabTo("Choose a file")
	b.drop("letter.txt", strings.Repeat("Dear patient,\n\f", 30)) // the dialog that chooses a file is the system's
	b.tabTo("Copies")
	b.run(chromedp.KeyEvent("2"))
	b.pickPrinter("Print room")
	b.choose("Print")
	b.reads("letter")
	b.reads("Copies\n2") // it was not forgotten when the page was drawn again
	for _, step := range []struct{ control, typed, sure, says string }{
		{"Hold", "", "", "letter is held"},
		{"Urgent", "", "", "prints before the jobs that are not urgent"},
		{"Not urgent", "", "", "has its previous priority again"},
		{"Release", "", "Print it", "is in the queue"},
		{"Move", "Prescription", "Move it", "letter prints on"}, // which is slow
		{"Cancel", "", "Cancel the job", "letter is canceled"},
		{"Reprint", "", "Print it again", "as this job"},
	} {
		b.choose(step.control)
		if step.typed != "" {
			b.sees("dialog[open]")
			b.run(chromedp.KeyEvent(step.typed))
		}
		if step.sure != "" {
			b.choose(step.sure)
		}
		b.reads(step.says)
	}
}

// shortcuts finds a job, holds and releases it with single keys.
func (b *browser) shortcuts() {
	b.t.Helper()
	harness.Until(b.ctx, b.t, "the keys g and j show the jobs", func() bool { // j only counts if it follows within a second
		b.run(chromedp.KeyEvent("gj"))
		return strings.Contains(b.text(), "Annual report")
	})
	b.run(chromedp.KeyEvent("/"), chromedp.KeyEvent(kb.Backspace), chromedp.KeyEvent("Handover, night")) // unlike a keyboard, KeyEvent also types the /
	harness.Until(b.ctx, b.t, "one job is found", func() bool {                                          // its first letters find others, too
		return evaluate[int](b, `document.querySelectorAll("tr[id^=job-]").length`) == 1 && strings.Contains(b.text(), "Handover, night")
	})
	b.run(chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent("j"))
	b.sees("[data-cursor]")
	b.run(chromedp.KeyEvent("h"))
	b.reads("Handover, night is held")
	b.sees("[data-cursor] [data-state=held]")
	b.run(chromedp.KeyEvent("r"))
	b.choose("Print it")
	b.reads("is in the queue")
}

// doubtByKeyboard answers for a page.
func (b *browser) doubtByKeyboard() {
	b.t.Helper()
	b.choose("In doubt")
	b.choose("An earlier page is missing, too")
	b.choose("Back to the question")
	b.choose("No, missing or half printed")
	b.reads("There is no other question")
}

// choose goes to a link or button with the Tab key, and presses it. A name may be the beginning of what is on it.
func (b *browser) choose(name string) {
	b.t.Helper()
	b.tabTo(name)
	b.run(chromedp.KeyEvent(kb.Enter))
}

// fill goes to a field with the Tab key, which selects what is there, and sends its form with another text.
func (b *browser) fill(name, text string) {
	b.t.Helper()
	b.tabTo(name)
	b.run(chromedp.KeyEvent(text + kb.Enter))
}

// pickPrinter types what names one printer into the printer picker, and leaves the field.
func (b *browser) pickPrinter(text string) {
	b.t.Helper()
	b.tabTo("Printer")
	b.run(chromedp.Evaluate[chromedp.Void](`document.activeElement.select()`), chromedp.KeyEvent(text))
	b.sees("[role=combobox][aria-activedescendant]")
	b.run(chromedp.KeyEvent(kb.Tab))
}

func (b *browser) tabTo(name string) {
	b.t.Helper()
	for at, seen := b.focus(); at != name; at, seen = b.focus() {
		if err := b.ctx.Err(); err != nil {
			b.t.Fatalf("the Tab key does not lead to %q: %v\nthe page says:\n%s", name, err, b.text())
		}
		if !seen {
			b.t.Errorf("nobody sees that %q has the focus", at)
		}
		b.run(chromedp.KeyEvent(kb.Tab))
	}
}

// focus returns the name of what has the focus, if it can be used now, and whether people see that it has the focus.
func (b *browser) focus() (name string, seen bool) {
	b.t.Helper()
	found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](`(() => {
		const at = document.activeElement, ringed = [at, at.parentElement].some((e) => getComputedStyle(e).outlineStyle !== "none");
		const label = at.labels?.[0];
		const name = at.ariaLabel ?? (label?.querySelector("span") ?? label)?.innerText ?? at.querySelector("b")?.innerText ?? at.innerText;
		return [at.ariaDisabled ? "not now" : name.split("\n")[0].trim(), ringed || at.matches("body, main") ? "seen" : ""];
	})()`))
	if err != nil {
		b.t.Fatal(err)
	}
	return found[0], found[1] != ""
}
