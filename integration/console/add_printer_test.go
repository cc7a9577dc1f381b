package console

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// The dialog does not overwrite a printer that the page has not heard of yet.
func TestConsoleAddsNoPrinterTwice(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	tray := func(name string) string { return "tray:" + filepath.ToSlash(filepath.Join(h.Dir, name)) }
	b.press("Add a printer")
	b.sees("dialog[open] [name=address]")
	b.run(chromedp.SendKeys(chromedp.CSS("[name=info]"), "Lab"), chromedp.SendKeys(chromedp.CSS("[name=address]"), tray("mine")))
	// The other request is synchronous, so the page cannot learn of it before it sends its own.
	if status := evaluate[int](b, fmt.Sprintf(`{
		const other = new XMLHttpRequest();
		other.open("PUT", "/v1/printers/lab", false);
		other.setRequestHeader("Authorization", %q);
		other.send(JSON.stringify({ devices: [%q] }));
		document.querySelector("dialog form").requestSubmit();
		other.status;
	}`, "Bearer "+h.password, tray("theirs"))); status >= http.StatusMultipleChoices {
		t.Fatalf("the other request got %d", status)
	}
	b.reads("Not added. There is already a printer with the queue name lab: choose another one")
	var p api.Printer
	if h.must(ctx, http.MethodGet, "/v1/printers/lab", nil, &p); p.Device != tray("theirs") || p.Info != "" {
		t.Errorf("the printer became %s, %q", p.Device, p.Info)
	}
}

// The dialog says what is at an address before it adds a printer.
func TestConsoleAddsByAddress(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	lookFor := func(name, address string) {
		b.t.Helper()
		b.sees("body:not(:has(dialog[open]))") // the last dialog closes only when its response has arrived
		b.open("#/")
		b.sees(".call button")
		b.run(chromedp.Evaluate[chromedp.Void](`document.querySelector(".call button").click()`)) // it moves when the headline changes
		b.sees("dialog[open] [name=address]")
		b.run(chromedp.KeyEvent(name))
		b.fill("Address", address)
	}
	added := func(name string) string {
		b.t.Helper()
		b.reads("Connect a computer")
		var p api.Printer
		h.must(ctx, http.MethodGet, "/v1/printers/"+name, nil, &p)
		return p.Device
	}

	mute := emulator.NewJetDirect(emulator.Options{HostStatus: true})
	uri := socketOf(t, mute, "")
	address := strings.TrimPrefix(uri, "socket://")
	lookFor("Wristbands", "127.0.0.999")
	b.reads("Not added.")
	b.tabTo("Location") // coming back selects the address
	b.fill("Address", address)
	b.reads("It does not report its printer language")
	b.choose("Go back") // with all that was typed
	b.sees("dialog[open] [name=address]")
	b.usableAtAnyWidth("add-address")
	b.choose("Find printer")
	b.reads("It does not report its printer language")
	var all api.Printers
	h.must(ctx, http.MethodGet, "/v1/printers", nil, &all)
	if slices.ContainsFunc(all.Printers, func(p api.Printer) bool { return p.Name == "wristbands" }) || mute.PageCount() > 0 {
		t.Errorf("looking has added the printer, or printed %d pages", mute.PageCount())
	}
	b.run(chromedp.KeyEvent("Zebra"))
	b.sees("[name=paper]")
	b.usableAtAnyWidth("add-unknown")
	b.fill("Label size", "25 x 280 mm")
	if got := added("wristbands"); got != uri+"?status=zpl&media=25x280mm" {
		t.Errorf("the label printer is %s", got)
	}

	lookFor("Second", address)
	b.reads("prints there already")
	b.choose("Go back")

	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "nurses", Roles: []string{"submit:ward4-*"}}, nil)
	b.open("#/")
	b.press("Add a printer")
	b.retype("[name=info]", "Größe Büro")
	b.reads("May print there: Ana. Roles for ward4-* do not cover this name.")
	if got := evaluate[string](b, `document.querySelector("[name=name]").value`); got != "grosse-buro" {
		t.Errorf("the queue name is %s", got)
	}
	b.usableAtAnyWidth("add-roles")
	b.retype("[name=name]", "ward4-labels")
	b.reads("May print there: Ana, nurses.\n")
	b.choose("Go back")

	lookFor("Spare", "127.0.0.1:1")
	b.reads("No printer answers at 127.0.0.1:1")
	b.usableAtAnyWidth("add-off")
	b.choose("Go back")
	b.sees("dialog[open] [name=address]")
	b.fill("Address", socketOf(t, emulator.NewJetDirect(emulator.Options{}), "?pjl=off&poll=off"))
	added("spare")
	b.reads("Not checked")

	// The form of a device has the same kinds: a ZPL clone must get no query there, either.
	clone := socketOf(t, emulator.NewJetDirect(emulator.Options{}), "")
	b.choose("Change: Connection")
	b.sees("dialog[open] [name=kind]")
	if offered := evaluate[string](b, `document.querySelector("dialog[open] [name=kind]").textContent`); !strings.Contains(offered, "Other label printer, with ZPL") {
		t.Fatalf("no kind fits a ZPL clone: %s", offered)
	}
	b.pick("Type", "Other label printer, with ZPL")
	b.fill("Address", strings.TrimPrefix(clone, "socket://"))
	harness.Until(ctx, t, "the device is changed", func() bool { return strings.HasPrefix(added("spare"), clone+"?") })
	if got := added("spare"); got != clone+"?speaks=zpl&poll=off" {
		t.Errorf("the ZPL clone is %s", got)
	}

	for name, want := range map[string]string{"payslips": "Only sent", "kitchen": "Confirmed by the printer"} {
		id := h.submitAs(ctx, name, "Letter", "Ana", []byte("Hello\n"))
		harness.Until(ctx, t, "the job is printed", func() bool { return h.job(ctx, id).State == "completed" })
		b.open(fmt.Sprintf("#/jobs/%d", id))
		b.reads(want)
	}
	b.open("#/printers/payslips")
	b.reads("PDFs, images and text can be held")
	b.reads("Pages are only sent, and after a failure the last ones are in doubt.")
	b.usableAtAnyWidth("no-language")
	b.choose("Choose its language")
	b.sees("dialog[open]")
	b.pick("Language", "ZPL")
	b.choose("Save")
	harness.Until(ctx, t, "the language is saved", func() bool { return strings.Contains(added("payslips"), "speaks=zpl") })
	if got := added("payslips"); !strings.HasSuffix(got, "speaks=zpl&poll=off") {
		t.Errorf("%s may be a clone that prints each poll", got)
	}

	office := emulator.NewIPP(emulator.IPPOptions{})
	if err := office.StartAt("127.43.13.1:631"); err != nil {
		t.Skipf("the rest needs the port of IPP: %v", err)
	}
	defer office.Close()
	lookFor("Letters, Ward 5", "http://127.43.13.1/")
	b.reads("A printer answers at 127.43.13.1")
	b.reads("Whole jobs are confirmed")
	b.reads("Notes\n")
	b.usableAtAnyWidth("add-printer")
	b.choose("Add")
	if got := added("letters-ward-5"); !strings.HasPrefix(got, "ipp://127.43.13.1") || office.PageCount() > 0 {
		t.Errorf("the office printer is %s, and has printed %d pages", got, office.PageCount())
	}
}
