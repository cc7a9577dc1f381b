package console

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// misplaced lists the lines of the page that are not laid out in the order in which they are written. Words in Hebrew or Arabic must
// run from right to left, and all else, around them too, from left to right. Labels, options and the title are laid out for it.
const misplaced = `(() => {
	const probes = document.body.appendChild(document.createElement("div"));
	const unseen = [...document.querySelectorAll("[aria-label], [title], option")].flatMap((e) => [e.ariaLabel, e.title, e.label]);
	for (const text of [document.title, ...unseen].filter(Boolean)) probes.appendChild(document.createElement("p")).textContent = text + ", 1 end";
	const blocks = new Map(), walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range();
	for (let node; node = walker.nextNode();) {
		let block = node.parentElement;
		while (getComputedStyle(block).display === "inline") block = block.parentElement;
		if (!blocks.has(block)) blocks.set(block, []);
		for (const { 0: letter, index } of node.data.matchAll(/[^\s\p{C}]/gu)) {
			range.setStart(node, index);
			range.setEnd(node, index + letter.length);
			const box = range.getBoundingClientRect();
			if (box.width > 0) blocks.get(block).push({ box, backward: /[\u0590-\u06ff]/.test(letter) });
		}
	}
	const wrong = ([a, b]) => Math.abs(a.box.top - b.box.top) < a.box.height / 2 && (a.backward && b.backward) !== (b.box.left < a.box.left);
	const found = [...blocks].filter(([, letters]) => letters.slice(1).map((b, i) => [letters[i], b]).some(wrong));
	probes.remove();
	return found.map(([block]) => block.textContent);
})()`

// Whatever people type, and in whatever script, the console's own words keep their order.
func TestConsoleDirection(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.run(chromedp.EmulateViewport(1280, 844))
	for i, text := range []string{"\u2069\u2069\u202cab\u202ecd\u2067", "\u2069שרה\u2029כהן مريم\u202b"} {
		name, off := fmt.Sprint("p", i), emulator.NewJetDirect(emulator.Options{})
		dead := socketOf(t, off, "?pjl=off")
		off.PowerOff()
		h.add(ctx, name+"-off", text, text, dead)
		h.add(ctx, name, text, text, "tray:"+filepath.ToSlash(filepath.Join(h.Dir, []string{"\u202etray", "מגש"}[i]))+"?delay=10s")
		printing, waiting := h.submitAs(ctx, name, text, text, letter(60)), h.submitAs(ctx, name+"-off", text, text, letter(2))
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/hold", h.submitAs(ctx, name, text, text, letter(2))), api.Cause{For: text, Why: text}, nil)
		h.must(ctx, http.MethodPost, "/v1/printers/payslips/describe", api.Description{Info: &text, Location: &text}, nil)
		doubtful := h.submitInDoubt(ctx, text)
		for _, page := range [][2]string{
			{"#/", "Printing now"},
			{"#/jobs", "Submitted"},
			{fmt.Sprint("#/jobs/", printing), "sent it"},
			{"#/doubt", "lies on top"},
			{"#/printers/" + name, "Settings"},
			{"#/printers/" + name + "-off", "Settings"},
			{"#/servers", "administrator held"},
			{"#/log", "administrator held"},
			{"#/release/" + name + "-off", "Does not answer"},
			{"#/sign/" + name, "Scan the code"},
			{"#/wall", "Printing now"},
			{"#/print", "Drop a file here"},
		} {
			b.open(page[0])
			b.reads(page[1])
			b.inOrder(page[0])
		}
		b.printAt(name + "-off")
		b.drop(text, "Dear patient")
		b.reads("Sheet 1 of 1")
		b.inOrder("a file's name")
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", doubtful), api.Cause{}, nil)

		b.open(fmt.Sprint("#/jobs/", waiting))
		b.reads("does not answer")
		b.press("Hold")
		b.reads(" is held.")
		b.inOrder("what was done")
		b.press("Move")
		b.reads("to another printer")
		b.inOrder("a dialog")
		b.choose("Go back")

		b.open("#/jobs?find")
		b.run(chromedp.SendKeys(chromedp.CSS("input[type=search]"), "\u202exש"))
		b.reads("No job matches")
		b.inOrder("a search")
		b.open("#/")
		b.press("Add a printer")
		b.sees("dialog[open]")
		b.run(chromedp.SendKeys(chromedp.CSS("[name=info]"), "new"), chromedp.SendKeys(chromedp.CSS("[name=address]"), "\u202eמגש:x y\r"))
		b.reads("Not added.")
		b.reads("the port must be") // so nothing was looked up
		b.inOrder("an error")
		b.choose("Go back")
	}
}

// A name with a number in it reads as its writer meant it, and is saved as it was typed.
func TestConsoleHebrewName(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	ward := "מחלקה 4"
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/describe", api.Description{Info: &ward}, nil)
	b.open("#/printers/kitchen")
	b.reads(ward)
	if !evaluate[bool](b, `{
		const text = document.querySelector("h1").firstChild, range = new Range();
		const left = (letter) => (range.setStart(text, text.data.indexOf(letter)), range.collapse(true), range.getBoundingClientRect().left);
		left("4") < left("ח");
	}`) {
		t.Error("the number is not to the left of the word")
	}
	b.choose("Change: Name and location")
	b.sees("dialog[open]")
	if got := evaluate[string](b, `document.querySelector("[name=info]").value`); got != ward {
		t.Errorf("the field has %+q, want %+q", got, ward)
	}
	b.fill("Location", "Roof")
	b.reads("The name and location are saved")
	p := new(api.Printer)
	if h.must(ctx, http.MethodGet, "/v1/printers/kitchen", nil, p); p.Info != ward {
		t.Errorf("the name became %+q", p.Info)
	}
}

// Names from a directory are shown in place of ids, in their own case and in order. They go back to the servers as they came.
func TestConsoleDirectoryNames(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	d := ldaptest.Start(t)
	h := openHospital(ctx, t, d.Flags()...)
	h.Printer(ctx, "office", "")
	const group = "אחיות"
	h.must(ctx, http.MethodPost, "/v1/groups/roles", map[string]string{"group": group, "role": "submit"}, nil)
	d.AddPerson("berg", "van der \u202eBerg", "password", group)
	session := new(api.Session)
	h.must(ctx, http.MethodPost, "/v1/sign-in", api.SignIn{Name: "berg", Password: "password"}, session)
	id := h.submitWith(ctx, session.Pass, "office", "Rota", "", letter(1))

	b.run(chromedp.EmulateViewport(1280, 844), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/?sign-in="+h.password))
	b.reads("Print a file")
	for _, page := range [][2]string{{"#/jobs", "Berg (berg)"}, {fmt.Sprint("#/jobs/", id), "Berg (berg) sent it"}, {"#/servers", "Berg (berg) sent Rota"}, {"#/people", "Berg"}} {
		b.open(page[0])
		b.reads(page[1])
		b.inOrder(page[0])
		if text := b.text(); !strings.Contains(text, "van der") || strings.Contains(text, "person:") || strings.Contains(text, "verified") {
			t.Errorf("%s says:\n%s", page[0], text)
		}
	}
	b.choose("Remove: \u2068" + group + "\u2069")
	b.choose("Remove")
	b.reads("is removed")
	groups := new(api.Groups)
	if h.must(ctx, http.MethodGet, "/v1/groups", nil, groups); len(groups.Groups) > 0 {
		t.Errorf("the groups are %+v", groups.Groups)
	}
}

// inOrder fails the test if a line of the page is misplaced.
func (b *browser) inOrder(where string) {
	b.t.Helper()
	for _, text := range evaluate[[]string](b, misplaced) {
		b.t.Errorf("%s: this is out of order: %+q", where, text)
	}
}

// submitInDoubt returns a job with this name and user, whose printer was switched off and on in the middle of a page.
func (h *hospital) submitInDoubt(ctx context.Context, text string) uint64 {
	h.T.Helper()
	h.payslips.PaperOut()
	id := h.submitAs(ctx, "payslips", text, text, cheques(20).Text())
	h.cutPowerMidPage(ctx, id)
	return id
}
