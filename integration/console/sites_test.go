package console

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/testsize"
)

// noPrinter is the device of a printer that is never reached. It is on loopback in case it is dialed all the same.
const noPrinter = "socket://127.0.0.1:1"

// Many sites fold into one line on the board, and are found on their page and in the picker.
func TestConsoleManySites(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	sites := 120
	if testsize.Long() {
		sites = 2000
	}
	h.addSites(ctx, sites)
	for _, n := range []int{1, 2, 10, 11, 117} {
		h.add(ctx, fmt.Sprintf("till-%d", n), fmt.Sprintf("Till %d", n), "", fmt.Sprintf("%s?site=shop-%d&speaks=escpos", noPrinter, n))
	}
	b.lists("main mark", "Five sites", "Five sites have not joined yet")
	b.reads("shop-1, shop-2, shop-10 and 2 more")
	b.usableAtAnyWidth("sites-folded")

	b.press("Five sites have not joined yet")
	b.reads("more. Find them by their name")
	if names := b.texts(".sites > li > b"); len(names) != 100 || names[9] != "shop-10" {
		t.Errorf("the list has %q", names)
	}
	b.retype("[type=search]", "shop 11")
	b.lists(".sites > li > b", "shop-11")
	b.retype("[type=search]", "till")
	b.lists(".sites > li > b", "shop-1", "shop-2", "shop-10", "shop-11", "shop-117")
	b.usableAtAnyWidth("sites-found")

	b.editsDeviceAtSite(ctx, h)
	b.addsAtSiteThatIsOut(ctx, h)
}

func (h *hospital) addSites(ctx context.Context, count int) {
	h.T.Helper()
	const atOnce = 20
	var adders sync.WaitGroup
	for first := range atOnce {
		adders.Go(func() {
			for n := first + 1; n <= count; n += atOnce {
				if err := h.Call(ctx, http.MethodPost, "/v1/sites", api.NewSite{Name: fmt.Sprintf("shop-%d", n)}, nil); err != nil {
					h.T.Error(err)
					return
				}
			}
		})
	}
	adders.Wait()
}

func (h *hospital) hasDevices(ctx context.Context, printer string, want ...string) {
	h.T.Helper()
	var p api.Printer
	if h.must(ctx, http.MethodGet, "/v1/printers/"+printer, nil, &p); !slices.Equal(p.Devices, want) {
		h.T.Errorf("%s prints on %q, want %q", printer, p.Devices, want)
	}
}

// pickSite types into the site's picker, and leaves it.
func (b *browser) pickSite(text string) {
	b.t.Helper()
	b.retype("dialog [role=combobox]", text)
	b.sees("[role=combobox][aria-activedescendant]")
	b.run(chromedp.KeyEvent(kb.Tab))
}

func (b *browser) editsDeviceAtSite(ctx context.Context, h *hospital) {
	b.t.Helper()
	b.open("#/printers/till-11")
	b.reads("Raw TCP at shop-11")
	change := func(edit func(), want string) {
		b.t.Helper()
		b.choose("Change: Connection")
		b.sees("dialog[open] [role=combobox]")
		edit()
		b.choose("Save")
		b.lists("dialog[open]")
		h.hasDevices(ctx, "till-11", want)
	}
	change(func() { b.usableAtAnyWidth("site-device") }, noPrinter+"?site=shop-11&speaks=escpos")
	change(func() { b.retype("[name=address]", "127.0.0.1:2") }, "socket://127.0.0.1:2?speaks=escpos&site=shop-11")
	b.reads("Address\n127.0.0.1:2")
	change(func() { b.pickSite("shop-117") }, "socket://127.0.0.1:2?speaks=escpos&site=shop-117")
	b.reads("Raw TCP at shop-117")
	change(func() { b.pickSite("no site") }, "socket://127.0.0.1:2?speaks=escpos")
}

// A mistyped site must not add the printer at the servers' own network, where another one may have its address.
func (b *browser) addsAtSiteThatIsOut(ctx context.Context, h *hospital) {
	b.t.Helper()
	b.open("#/")
	b.press("Add a printer")
	b.sees("dialog[open] [role=combobox]")
	b.retype("[name=info]", "Scales")
	b.retype("[name=address]", strings.TrimPrefix(noPrinter, "socket://"))
	b.retype("dialog [role=combobox]", "shpo-5")
	b.reads("No site found")
	b.choose("Find printer")
	b.sees("dialog [role=combobox]:invalid")
	b.pickSite("shop-5")
	b.choose("Find printer")
	b.reads("If you know what the printer is, add it now")
	b.savePicture("site-not-connected")
	b.run(chromedp.KeyEvent("Receipt"))
	b.choose("Add")
	b.reads("shop-5 has not joined yet")
	b.sees("body:not(:has(dialog[open]))") // the dialog says so, too
	h.hasDevices(ctx, "scales", noPrinter+"?speaks=escpos&dpi=180&site=shop-5")

	b.open("#/")
	b.press("Add a printer")
	b.sees("dialog[open] [role=combobox]")
	b.retype("[name=info]", "Serial")
	b.retype("[name=address]", "com3:")
	b.pickSite("shop-5")
	b.choose("Next")
	b.reads("cannot detect a printer on this port")
	b.run(chromedp.KeyEvent("Receipt"))
	b.choose("Add")
	b.reads("may complete although the printer is off")
	b.choose("Continue")
	b.reads("shop-5 has not joined yet")
	b.sees("body:not(:has(dialog[open]))")
	h.hasDevices(ctx, "serial", "file:/COM3?speaks=escpos&dpi=180&site=shop-5")
}
