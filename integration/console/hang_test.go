package console

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// hang stops members with SIGSTOP, as a frozen machine or a pulled cable would. wake lets them go on, and waits until they work.
func (h *hospital) hang(ctx context.Context, members ...*harness.Member) (wake func()) {
	resume := func() {
		for _, m := range members {
			m.Process.Wake()
		}
	}
	h.T.Cleanup(resume)
	for _, m := range members {
		m.Process.Pause(h.T)
	}
	return func() {
		h.T.Helper()
		resume()
		h.Ready(ctx, h.Members...)
	}
}

// holdFor adds the printer ward4, which holds jobs for release, and sends it letters of one page from Ana.
func (h *hospital) holdFor(ctx context.Context, names ...string) (jobs []uint64) {
	h.T.Helper()
	h.Printer(ctx, "ward4", "")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"info": "Letters, Ward 4", "hold_for_release": "8h"}, nil)
	for _, name := range names {
		jobs = append(jobs, h.sendWith(ctx, "ana", h.password, "ward4", name, 1))
	}
	return jobs
}

// wantJobs makes each member commit a change, behind what it had been sent before, and then counts the jobs.
func (h *hospital) wantJobs(ctx context.Context, want int) {
	h.T.Helper()
	for _, m := range h.Members {
		if err := h.ClientOf(m).Call(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: fmt.Sprint("after-", m.ID), Roles: []string{"submit"}, Rotate: true}, nil); err != nil {
			h.T.Fatal(err)
		}
	}
	list := new(api.Jobs)
	if h.must(ctx, http.MethodGet, "/v1/jobs", nil, list); len(list.Jobs) != want {
		h.T.Errorf("there are %d jobs, want %d", len(list.Jobs), want)
	}
}

// inUse returns the member that the page talks to.
func (b *browser) inUse(h *hospital) *harness.Member {
	b.t.Helper()
	origin := evaluate[string](b, `import("./lib/server.js").then(({ server }) => server.value)`)
	for _, m := range h.Members {
		if origin == "http://"+m.Addr {
			return m
		}
	}
	b.t.Fatalf("the page uses %s", origin)
	return nil
}

// shiftClock makes the clock of all later pages wrong.
func (b *browser) shiftClock(by time.Duration) {
	b.t.Helper()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: fmt.Sprintf(`
			Date = class extends Date {
				constructor(...given) { super(...(given.length ? given : [Date.now()])); }
				static now() { return super.now() + %d; }
			}`, by.Milliseconds())})
		return err
	}))
}

// delay keeps a copy of the page's next request to a path. arrive delivers it, and returns the status. A member that wakes finds
// an aborted request's connection closed, but behind a proxy or a pulled cable it would not.
func (b *browser) delay(path string) (arrive func() int) {
	b.t.Helper()
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		const real = fetch;
		window.fetch = (url, options) => {
			if (url.endsWith(%q)) window.arrive ??= () => real(url, { ...options, signal: null }).then((answer) => answer.status);
			return real(url, options);
		};
	}`, path)))
	return func() int { return evaluate[int](b, "arrive()") }
}

// Whichever member the page uses hangs: as she signs in, releases a job, prints it again, and changes a setting. Each is done at another one, once.
func TestConsoleHungServer(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	rota := h.holdFor(ctx, "Rota")[0]
	b.shiftClock(-3 * time.Hour) // by which every deadline would have passed
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/release/ward4"))
	b.hasFocus("Access token")
	harness.Until(ctx, t, "the page asks for its other modules", func() bool {
		return evaluate[bool](b, `performance.getEntriesByType("resource").some(({ name }) => name.endsWith("/pages.js"))`)
	})
	evaluate[bool](b, `import("./pages.js").then(Boolean)`)
	wake := h.hang(ctx, h.Members[0])
	b.run(chromedp.KeyEvent(h.password + "\r"))
	b.reads("One job is waiting for you")
	b.reads("Server 1 does not answer. This page now uses server")
	wake()
	// The page asks its own member for the cookie in the background. That member answers 503 until it reaches a leader.
	harness.Until(ctx, t, "member 1 has set the cookie", func() bool { return b.whoAmI().Name == "Ana" })
	b.excuse("503 (Service Unavailable) http://" + h.Members[0].Addr + "/v1/session")

	wake = h.hang(ctx, b.inUse(h))
	b.press("Print")
	b.reads("Sending")
	b.reads("Your pages are printed")
	wake()

	b.open(fmt.Sprintf("#/jobs/%d", rota))
	b.reads("All of it is printed")
	wake = h.hang(ctx, b.inUse(h))
	b.press("Reprint")
	b.reads("Waiting for printq")
	b.press("Reprint") // she is impatient
	b.reads("Waiting for you")
	wake()

	b.open("#/printers/ward4")
	b.choose("Change: Name and location")
	b.run(chromedp.SendKeys(chromedp.CSS("dialog [name=location]"), "Beside the lift"))
	wake = h.hang(ctx, b.inUse(h))
	b.run(chromedp.KeyEvent("\r"))
	b.sees(`dialog .ink[aria-disabled="true"]`)
	b.reads("Letters, Ward 4, Beside the lift")
	wake()
	h.wantJobs(ctx, 2)
	if sheets := h.Papers()["ward4"]; len(sheets) != 1 {
		t.Errorf("%d sheets came out, want 1", len(sheets))
	}
	b.clean("the whole visit")
}

// All members hang. The pages give up a release, a print and a sign-in, and none of them happens when the members wake.
func TestConsoleGivesUp(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	releasing, signingIn := openBrowser(ctx, t), openBrowser(ctx, t)
	h := openHospital(ctx, t)
	jobs := h.holdFor(ctx, "Rota", "Menu")
	home := "http://" + h.Leader(ctx).Addr + "/console/" // which could append what it finds when it wakes
	releasing.shiftClock(3 * time.Hour)                  // by which no deadline would pass
	releasing.run(chromedp.Navigate(home + "#/release/ward4?sign-in=" + h.password))
	releasing.reads("Two jobs are waiting for you")
	printing := releasing.newTab()
	printing.run(chromedp.Navigate(home + "#/print"))
	printing.reads("Drop a file here")
	printing.drop("letter.txt", string(letter(1)))
	printing.reads("Sheet 1 of 1")
	signingIn.run(chromedp.Navigate(home + "#/sign-in"))
	signingIn.hasFocus("Access token")

	releaseArrives, signInArrives := releasing.delay(":release"), signingIn.delay("/v1/session")
	wake := h.hang(ctx, h.Members...)
	releasing.press("Print both")
	printing.press("Print")
	signingIn.run(chromedp.KeyEvent(h.password + "\r"))
	releasing.reads("Not known whether it was printed")
	printing.reads("Not known whether it was sent")
	signingIn.reads("No server answers, so you are not signed in")
	if left := evaluate[string](signingIn, `document.querySelector("[name=password]").value`); left != "" {
		t.Error("the password is still in its field")
	}
	releasing.usableAtAnyWidth("release-given-up")
	signingIn.usableAtAnyWidth("sign-in-given-up")

	wake()
	h.Leader(ctx)
	if release, signIn := releaseArrives(), signInArrives(); release != http.StatusConflict || signIn != http.StatusConflict {
		t.Errorf("a late release gets %d, and a late sign-in %d; want 409", release, signIn)
	}
	releasing.reads("Not printed. Press Print again.")
	printing.reads("Not sent. Press Print again.")
	h.wantJobs(ctx, len(jobs))
	h.wantHeld(ctx, jobs...)
	if who := signingIn.whoAmI(); who.Name != "" {
		t.Errorf("the browser that gave up is signed in as %s", who.Name)
	}
	releasing.press("Print both")
	releasing.reads("Your pages are printed")
	printing.press("Print")
	printing.reads("Ana sent it")
}

// A reprint is done, but all its responses are lost until the page has given up. Then the page finds out.
func TestConsoleFindsOut(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.holdFor(ctx, "Rota")
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/release/ward4?sign-in=" + h.password))
	b.reads("One job is waiting for you")
	b.press("Print")
	b.reads("Your pages are printed")
	b.open("#/jobs/1")
	b.reads("All of it is printed")
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch;
		window.lossy = true;
		window.fetch = (url, options) => real(url, options).then((answer) => (lossy && url.endsWith("/reprint") ? Promise.reject(new TypeError()) : answer));
	}`))
	b.press("Reprint")
	b.reads("Not known whether it was sent")
	b.run(chromedp.Evaluate[chromedp.Void](`window.lossy = false`))
	b.reads("It was sent")
	h.wantJobs(ctx, 2)
}

// limitUpload slows the uploads of the page to so many bytes a second.
func (b *browser) limitUpload(rate float64) {
	b.t.Helper()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		if _, err := cdp.Call(ctx, t, network.Enable, network.EnableParams{}); err != nil {
			return err
		}
		_, err := cdp.Call(ctx, t, network.EmulateNetworkConditionsByRule, network.EmulateNetworkConditionsByRuleParams{
			MatchedNetworkConditions: []*network.Conditions{{UploadThroughput: rate, DownloadThroughput: -1}},
		})
		return err
	}))
}

// An upload that takes longer than a request may is not given up while it makes progress.
func TestConsoleSlowUpload(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	const rate, seconds = 20_000, 24
	file := filepath.Join(t.TempDir(), "long.txt")
	if err := os.WriteFile(file, []byte(strings.Repeat("Dear patient, again\n", rate*seconds/20)), 0o600); err != nil {
		t.Fatal(err)
	}
	b.open("#/print")
	b.reads("Drop a file here")
	b.printAt("Kitchen")
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
	b.reads("Sheet 1 of")
	b.run(chromedp.Click(chromedp.CSS("input[name=hold]")))
	b.sees(`.preview[aria-busy="false"]`)
	b.limitUpload(rate)
	began := time.Now()
	b.press("Print")
	b.reads("Ana sent it")
	if took := time.Since(began); took < seconds*time.Second {
		t.Errorf("the upload took only %v", took)
	}
	h.wantJobs(ctx, 1)
}
