package console

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
)

// Each ward has a printer called Wristbands, and the number of a floor is also that of another ward.
func TestConsoleAlikePrinters(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	for _, p := range [][3]string{
		{"ward4-wristbands", "Wristbands", "Ward 4, floor 5"},
		{"ward5-wristbands", "Wristbands", "Ward 5, floor 6"},
		{"ward4-left", "Charts", "Ward 4, floor 5"},
		{"ward4-right", "Charts", "Ward 4, floor 5"},
	} {
		h.add(ctx, p[0], p[1], p[2], "tray:"+filepath.ToSlash(filepath.Join(h.Dir, p[0])))
	}
	b.lists(".ready a[href*=ward]", "Charts (ward4-left)", "Charts (ward4-right)", "Wristbands, Ward 4, floor 5", "Wristbands, Ward 5, floor 6")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4-right/describe", api.Description{Info: new("Letters")}, nil)
	b.lists(".ready a[href*=ward]", "Charts", "Letters", "Wristbands, Ward 4, floor 5", "Wristbands, Ward 5, floor 6")

	h.must(ctx, http.MethodPost, "/v1/printers/ward4-left/default", api.Cause{}, nil)
	nurse := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Nora", Roles: []string{"submit:ward4-*"}}, nurse)
	b.run(chromedp.EmulateViewport(1280, 900), chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/print?sign-in="+nurse.Token))
	b.sees(".readiness") // of the default printer
	b.drop("band.txt", "Ana")
	b.reads("Sheet 1 of 1")
	for typed, offered := range map[string]int{"ward 5 wristbands": 1, "ward b wristbands": 0, "wrist 5": 1} {
		b.retype("[role=combobox]", typed)
		b.lists("[role=option] b", slices.Repeat([]string{"Wristbands"}, offered)...)
		b.lists("[role=option] mark", slices.Repeat([]string{"No exact match"}, offered)...)
		b.lists("[aria-selected=true], .readiness")
		b.press("Print")
		b.sees("[role=combobox]:invalid:focus")
	}
	b.usableAtAnyWidth("loose-match")

	// Choosing the printer adds lines above the button. That must not happen between pressing it and letting go.
	b.run(chromedp.EmulateViewport(1280, 900))
	b.retype("[role=combobox]", "ward 4 wristbands")
	b.lists("[aria-selected=true] b", "Wristbands")
	box := evaluate[struct{ X, Y float64 }](b, `document.querySelector(".send button").getBoundingClientRect().toJSON()`)
	b.run(chromedp.MouseEvent("mousePressed", box.X+20, box.Y+4, chromedp.ButtonLeft, chromedp.ClickCount(1)),
		chromedp.MouseEvent("mouseReleased", box.X+20, box.Y+4, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	b.reads("Nora sent it")
	b.lists(`.head a[href="#/printers/ward4-wristbands"]`, "Wristbands, Ward 4, floor 5")
	h.wantJobs(ctx, 1)
}

// Pages that stay open read nobody's document. The page that asks about a doubt does.
func TestConsoleBoardReadsNothing(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	zebra := emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})
	h.add(ctx, "samples", "Samples", "Laboratory", socketOf(t, zebra, "?status=zpl"))
	zebra.DuringPage(1, zebra.Reset)
	id := h.submitAs(ctx, "samples", "Tubes", "Ruth", []byte(strings.Repeat("^XA^FD0042^FS^XZ", 3)))
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch;
		window.readOn = new Set();
		window.fetch = (url, options) => (/\/pages\//.test(url) && readOn.add(location.hash), real(url, options));
	}`))
	blank := func() {
		t.Helper()
		for _, page := range []string{"#/wall", "#/"} {
			b.open(page)
			b.lists(".bay[data-state=doubt] .sheet text", "1")
		}
	}
	blank()
	asks := fmt.Sprint("#/doubt/", id)
	b.open(asks)
	b.sees("figure [data-state=doubt] image")
	b.lists("figcaption .texts", "0042", "0042")
	b.lists(".others button", "Do not print the rest", "Let the others go first") // no label is earlier than the first
	blank()
	if got := evaluate[string](b, `[...readOn].join()`); got != asks {
		t.Errorf("the document was read on %s, want only %s", got, asks)
	}
}
