package console

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestConsoleWards uses the board and the printer picker of a hospital with ten printers in each ward. There are 24 wards, and 60
// with PRINTQ_LONG or PRINTQ_SHOTS.
func TestConsoleWards(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	w := &wards{b: openBrowser(ctx, t), h: openHospital(ctx, t, "--poll", "1s"), count: 24}
	if testsize.Long() || os.Getenv("PRINTQ_SHOTS") != "" {
		w.count = 60
	}
	w.furnish(ctx)
	w.signIn(w.h.password)
	for _, step := range []struct {
		name string
		run  func(context.Context)
	}{
		{"the rules of the search", w.rules},
		{"the board", w.board},
		{"searching", w.searching},
		{"low supplies", w.supplies},
		{"a printer that has never answered", w.wrongKind},
		{"reprinting and aliases", w.elsewhere},
		{"a picker that unfolds", w.unfolding},
		{"moving", w.moving},
		{"a ward's doubt", w.doubt},
	} {
		if !t.Run(step.name, func(t *testing.T) { w.b.t, w.h.T = t, t; step.run(ctx); w.b.clean(step.name) }) {
			break
		}
	}
	w.b.t, w.h.T = t, t
}

type wards struct {
	b       *browser
	h       *hospital
	count   int
	address string // of the office printer of Ward 7
}

var uses = []string{"Charts", "Desk", "Labels", "Letters", "Office", "Pharmacy", "Reception", "Station", "Théâtre", "Wristbands"}

// furnish adds the printers. Ward 4 is on floor 5, and Ward 3 on floor 4. Those that no test prints on have no device, which saves time.
func (w *wards) furnish(ctx context.Context) {
	t, off := w.h.T, emulator.NewJetDirect(emulator.Options{})
	devices := map[string]string{"ward4-wristbands": socketOf(t, w.h.payslips, "?pjl=off"), "ward2-labels": strings.Replace(socketOf(t, off, "/ipp/print"), "socket:", "ipp:", 1)}
	off.PowerOff()
	for _, name := range []string{"ward4-charts", "ward4-office", "ward4-station", "ward5-office"} {
		devices[name] = "tray:" + filepath.ToSlash(filepath.Join(w.h.Dir, name))
	}
	for ward := 7; ward <= 12; ward++ {
		p := emulator.NewIPP(emulator.IPPOptions{Describe: func(attrs goipp.Attributes) goipp.Attributes {
			attrs = slices.DeleteFunc(attrs, func(a goipp.Attribute) bool { return a.Name == "printer-make-and-model" })
			return append(attrs, goipp.MakeAttr("printer-make-and-model", goipp.TagText, goipp.String(fmt.Sprint("Acme Laser M", ward*101))),
				goipp.MakeAttr("marker-names", goipp.TagName, goipp.String("Black <b>cartridge</b>")), goipp.MakeAttr("marker-levels", goipp.TagInteger, goipp.Integer(min(14-ward, 5)/5*5)))
		}})
		uri, err := p.Start()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { p.Close() })
		devices[fmt.Sprintf("ward%d-office", ward)] = uri
	}
	w.address = strings.Split(devices["ward7-office"], "/")[2]
	group, adding := errgroup.WithContext(ctx)
	group.SetLimit(32)
	for i := range w.count * len(uses) {
		ward, use := i/len(uses)+1, uses[i%len(uses)]
		name := fmt.Sprintf("ward%d-%s", ward, strings.NewReplacer("é", "e", "â", "a").Replace(strings.ToLower(use)))
		settings := api.PrinterSettings{Device: devices[name]}
		if settings.Device == "" {
			settings.HoldForRelease = "1h"
		}
		described := api.Description{Info: new(fmt.Sprintf("%s, Ward %d", use, ward)), Location: new(fmt.Sprintf("Ward %d, floor %d", ward, ward%6+1))}
		group.Go(func() error {
			if err := w.h.Call(adding, http.MethodPut, "/v1/printers/"+name, settings, nil); err != nil {
				return err
			}
			return w.h.Call(adding, http.MethodPost, "/v1/printers/"+name+"/describe", described, nil)
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
}

func (w *wards) signIn(token string) {
	w.b.run(chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+w.h.Members[0].Addr+"/console/#/?sign-in="+token))
	w.b.sees("main input[type=search]")
}

func (w *wards) token(ctx context.Context, name string, roles ...string) string {
	made := new(api.AccessToken)
	w.h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: name, Roles: roles}, made)
	return made.Token
}

// texts returns the texts of the elements that a selector matches.
func (b *browser) texts(selector string) []string {
	b.t.Helper()
	return evaluate[[]string](b, fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.textContent.trim())`, selector))
}

// lists waits until the elements that a selector matches have these texts.
func (b *browser) lists(selector string, want ...string) {
	b.t.Helper()
	var got []string
	defer func() {
		if !slices.Equal(got, want) {
			b.t.Logf("it has %q", got)
		}
	}()
	harness.Until(b.ctx, b.t, fmt.Sprintf("%s has %q", selector, want), func() bool { got = b.texts(selector); return slices.Equal(got, want) })
}

// retype replaces the text of a field.
func (b *browser) retype(selector, text string) {
	b.t.Helper()
	b.sees(selector)
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		const field = document.querySelector(%q);
		field.focus();
		field.value = %q;
		field.dispatchEvent(new Event("input", {bubbles: true}));
	}`, selector, text)))
}

func (w *wards) rules(context.Context) {
	cases, err := os.ReadFile("../../node/audit/testdata/cases.json")
	if err != nil || !json.Valid(cases) || len(cases) < 1000 {
		w.b.t.Fatalf("the table of cases has %d bytes: %v", len(cases), err)
	}
	wrong := evaluate[[]string](w.b, fmt.Sprintf(`import("/console/lib/search.js").then(({search, searchText}) =>
		%s.filter((c) => (Object.values(search([c.fields], c.query, searchText)).flat().length === 1) !== c.match).map((c) => c.name))`, cases))
	if len(wrong) > 0 {
		w.b.t.Errorf("the console and the servers disagree about %q", wrong)
	}
}

func (w *wards) board(context.Context) {
	b := w.b
	b.lists(".off a", "Labels, Ward 2")
	b.lists(".low .bar .note", "6 printers")
	b.reads("more. Find them")
	b.lists(".call button", "Add a printer")
	shown := map[string]int{}
	for _, name := range b.texts(".bays h2, .ready a") {
		_, ward, _ := strings.Cut(name, ", ")
		shown[ward]++
	}
	for ward, n := range shown {
		if n != len(uses) {
			b.t.Errorf("the board shows %d printers of %s", n, ward)
		}
	}
	if len(shown) != 21 {
		b.t.Errorf("the board shows %d wards, want the 21 that have the first 200 ready printers", len(shown))
	}
}

func (w *wards) searching(context.Context) {
	b := w.b
	finds := func(typed string, want ...string) {
		b.t.Helper()
		b.retype("input[type=search]", "no such printer")
		b.reads("No printer found")
		b.retype("input[type=search]", typed)
		b.lists(".ready a", want...)
	}
	var ward4 []string
	for _, use := range uses {
		ward4 = append(ward4, use+", Ward 4")
	}
	finds("ward4", ward4...)
	finds("4 WARD", ward4...)
	finds("ward 4 wristbands", "Wristbands, Ward 4")
	finds("theatre ward 14", "Théâtre, Ward 14")
	finds(w.address, "Office, Ward 7")
	finds("acme m808", "Office, Ward 8")
	finds("Ward 4", ward4...)
	b.press("Show ")
	b.reads("Office, Ward 3") // on floor 4
	b.retype("input[type=search]", "")

	b.open("#/printers/50%")
	b.reads("There is no printer 50%")
	b.open("#/")
}

func (w *wards) supplies(context.Context) {
	b := w.b
	emptiestFirst := []string{"Office, Ward 10", "Office, Ward 11", "Office, Ward 12", "Office, Ward 7", "Office, Ward 8", "Office, Ward 9"}
	b.lists(".low a", emptiestFirst[:5]...)
	b.retype("input[type=search]", "toner")
	b.lists(".low a", emptiestFirst...)
	b.reads("6 found")
	b.reads("Black <b>cartridge</b>: 5\u00a0% left")
	b.retype("input[type=search]", "")
	b.press("Show all 6")
	b.lists(".low a", emptiestFirst...)
	b.press("Office, Ward 7")
	b.lists(".facts mark", "5\u00a0%")
}

func (w *wards) wrongKind(context.Context) {
	b := w.b
	b.open("#/")
	b.reads("Has never answered")
	b.open("#/printers/ward2-labels")
	b.reads("It has never answered. Check its power and its cable. Check its address and its type.")
	b.reads("It is set up as “Office printer (IPP, AirPrint)”. If it is another type, change Connection")
	b.usable("a printer that has never answered")
}

func (w *wards) elsewhere(ctx context.Context) {
	b, h := w.b, w.h
	id := h.submitWith(ctx, h.password, "ward4-office", "Rota", "", letter(1))
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("All of it is printed")
	b.press("Reprint elsewhere")
	b.lists("[role=option]:nth-child(-n+2) b", "Charts, Ward 4", "Desk, Ward 4")
	b.usableAtAnyWidth("wards-picker")
	b.pickPrinter("ward 5 office")
	b.choose("Print it again")
	b.sees(`.head a[href="#/printers/ward5-office"]`)
	if job := h.job(ctx, id+1); job.Of != id || job.Printer != "ward5-office" {
		b.t.Errorf("the reprint: %+v", job)
	}

	h.must(ctx, http.MethodPut, "/v1/printers/bands", api.PrinterSettings{AliasOf: "ward4-office"}, nil)
	h.must(ctx, http.MethodPut, "/v1/printers/files", api.PrinterSettings{AliasOf: "ward4-charts"}, nil)
	for _, name := range []string{"files", "ward4-charts"} { // and back
		b.open("#/printers/" + name)
		b.choose("Make this primary: Primary name")
		b.choose("Save")
		b.reads(name + " is the primary name now.")
		b.reads("ward4-charts\nChange\nConnection")
	}
	b.open("#/printers/bands")
	h.must(ctx, http.MethodDelete, "/v1/printers/files", nil, nil)
	b.choose("Change: Alias of")
	b.pickPrinter("ward4-wrist")
	b.choose("Save")
	b.sees(`.neighbours a[href="#/printers/ward4-wristbands"]`)
}

func (w *wards) unfolding(context.Context) {
	b := w.b
	b.open("#/people")
	b.press("New access token")
	b.retype("[role=combobox]", "Ward 4")
	b.lists("[role=option]:is(:nth-child(11), :nth-child(12)) b", "Wristbands, Ward 4", "Charts, Ward 3")
	b.usableAtAnyWidth("wards-roles")
	b.run(chromedp.KeyEvent(kb.Escape))
	b.sees("dialog[open] [role=combobox][aria-expanded=false]:placeholder-shown")
	b.retype("[role=combobox]", "bands") // also a part of each ward's wristbands
	b.lists("[role=option]:first-child[aria-selected=true] b", "bands")
	b.retype("[role=combobox]", "ward4-*")
	b.lists("[role=option]:first-child[aria-selected=true] b", "ward4-*, also later ones")
	b.choose("Go back")
}

func (w *wards) moving(ctx context.Context) {
	b, h := w.b, w.h
	h.must(ctx, http.MethodPost, "/v1/printers/ward4-office/pause", api.Cause{}, nil)
	h.must(ctx, http.MethodPost, "/v1/printers/ward4-station/redirect", api.Redirect{To: "ward5-office", Force: true}, nil)
	id := h.submitAs(ctx, "ward4-office", "Letter", "Ruth", letter(1))
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/hold", id), api.Cause{}, nil)
	w.signIn(w.token(ctx, "Olga", "operate:ward4-*", "operate:ward1-office", "submit"))
	b.open("#/printers/ward4-office")
	b.reads("Paused, and one job is held.")
	b.open(fmt.Sprint("#/jobs/", id))
	b.press("Move")
	var permitted []string
	for _, use := range uses {
		if use != "Office" {
			permitted = append(permitted, use+", Ward 4")
		}
	}
	b.lists("[role=option] b", append(permitted, "Office, Ward 1")...)
	b.reads("Ward 4, floor 5 · Comes out at Office, Ward 5")
	for _, typed := range []string{"", "ward 4"} { // neither names one printer
		b.retype("[role=combobox]", typed)
		b.choose("Move it")
		b.sees("dialog[open] [role=combobox]:invalid:focus")
		b.lists("[aria-selected=true]")
	}
	b.run(chromedp.KeyEvent(kb.ArrowUp), chromedp.KeyEvent(kb.ArrowUp), chromedp.KeyEvent(kb.ArrowUp), chromedp.KeyEvent(kb.ArrowUp), chromedp.KeyEvent(kb.ArrowDown))
	b.lists("[aria-selected=true] b", "Station, Ward 4")
	if !evaluate[bool](b, `document.activeElement.getAttribute("aria-activedescendant") === document.querySelector("[aria-selected=true]").id`) {
		b.t.Error("screen readers are not told of the option")
	}
	b.run(chromedp.Click(chromedp.CSS("[aria-selected=true]")))
	b.choose("Move it")
	b.reads("Letter is moved, and stays held until somebody releases it. Then it prints on Office, Ward 5, Ward 5, floor 6 (Station, Ward 4 is redirected).")
}

// doubt brings a nurse's job into doubt, which she has sent to an alias. Another printer is redirected to the same one.
func (w *wards) doubt(ctx context.Context) {
	b, h := w.b, w.h
	nurse := w.token(ctx, "Nora", "submit:ward4-*", "submit:bands")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4-charts/redirect", api.Redirect{To: "ward4-wristbands", Force: true}, nil)
	w.signIn(nurse)
	b.reads("One of your printers is paused")
	b.lists(".bays h2")
	h.payslips.PaperOut()
	id := h.submitWith(ctx, nurse, "bands", "Wristbands", "", cheques(20).Text())
	h.cutPowerMidPage(ctx, id)
	b.sees(".bay[data-state=doubt]")
	b.lists(".bays h2", "Wristbands, Ward 4")
	b.lists(".call h1", "One of your printers needs attention")
	b.lists(".nav .count", "1 to answer")
	b.reads("Other printers")
	b.usableAtAnyWidth("wards-nurse")

	w.signIn(w.token(ctx, "Otto", "operate:ward2-*"))
	b.sees(".ready [data-state=doubt]")
	b.lists(".bays h2, .off a", "Labels, Ward 2")
	b.reads("and nothing is in doubt")
	b.lists(".nav .count")
	b.open("#/printers/ward4-wristbands")
	b.reads(fmt.Sprintf("Waiting for job %d, and one job of another printer is waiting.", id))
	b.reads("Ask its sender, or your administrator.")

	w.signIn(h.password)
	b.lists(".bays h2, .off a", "Wristbands, Ward 4", "Labels, Ward 2")
	b.lists(".call h1", "One printer needs attention")
}
