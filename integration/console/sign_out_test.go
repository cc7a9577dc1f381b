package console

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// newTab opens another tab of the same browser.
func (b *browser) newTab() *browser {
	ctx, end := chromedp.NewContext(b.ctx)
	b.t.Cleanup(end)
	return &browser{t: b.t, ctx: ctx, axe: b.axe}
}

func (b *browser) signOut() {
	b.t.Helper()
	b.run(chromedp.Click(`//header//button[.="Sign out"]`))
}

// lacks fails the test if any of the texts is in the page, its address or the browser's storage, seen or not.
func (b *browser) lacks(texts ...string) {
	b.t.Helper()
	all := evaluate[string](b, `[document.documentElement.outerHTML, location.hash, JSON.stringify(localStorage), JSON.stringify(sessionStorage),
		...[...document.querySelectorAll("input")].map((field) => field.value)].join("\n")`)
	for _, text := range texts {
		if strings.Contains(all, text) {
			b.t.Errorf("%q is left in the browser:\n%s", text, b.text())
		}
	}
}

// pass returns what the page shows to the members.
func (b *browser) pass() (pass string) {
	b.t.Helper()
	harness.Until(b.ctx, b.t, "the page has a pass", func() bool {
		pass = evaluate[string](b, `import("./lib/server.js").then(({ session }) => session.value?.pass ?? "")`)
		return pass != ""
	})
	return pass
}

// statusWith returns the status with which a member answers a request with a pass.
func (h *hospital) statusWith(ctx context.Context, pass string, m *harness.Member, method, path string) int {
	h.T.Helper()
	r, err := http.NewRequestWithContext(ctx, method, "http://"+m.Addr+path, nil)
	if err != nil {
		h.T.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+pass)
	answer, err := h.HTTP.Do(r)
	if err != nil {
		h.T.Fatal(err)
	}
	answer.Body.Close()
	return answer.StatusCode
}

// She signs out while the member that has her cookie is dead. Her other tab follows, and the next user is nobody.
func TestSignOutAtAnotherServer(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	job := h.holdFor(ctx, "Discharge letter")[0]
	home := "http://" + h.Members[0].Addr + "/console/"
	b.run(chromedp.Navigate(home + "#/?sign-in=" + h.password))
	b.reads("Letters, Ward 4")
	b.usableAtAnyWidth("signed-in")
	second := b.newTab()
	second.run(chromedp.Navigate(fmt.Sprintf("%s#/jobs/%d", home, job)))
	second.press("Print it now")
	second.sees("dialog[open]")
	pass := second.pass()

	h.Kill(h.Members[0])
	b.reads("This page now uses server")
	b.signOut()
	b.reads("You are signed out")
	for _, m := range h.Members[1:] {
		if status := h.statusWith(ctx, pass, m, http.MethodGet, fmt.Sprintf("/v1/jobs/%d/document", job)); status != http.StatusUnauthorized {
			t.Errorf("member %d answers her other tab with %d", m.ID, status)
		}
	}
	second.reads("You are signed out")
	second.lacks("Ana", "Discharge letter", "<dialog", "#/jobs")
	b.usableAtAnyWidth("signed-out")

	b.run(chromedp.Navigate("about:blank"))
	second.run(chromedp.Navigate("about:blank"))
	h.Start(h.Members[0])
	h.Ready(ctx, h.Members[0])
	b.run(chromedp.Navigate(home))
	b.sees(`a[href^="#/sign-in"]`)
	if who := b.whoAmI(); who.Name != "" {
		t.Errorf("the next user is %s", who.Name)
	}

	// A session that ends elsewhere ends its stream, and the page follows that.
	b.signIn(h.password)
	b.open("#/servers")
	b.reads("Ana signed out")
	h.statusWith(ctx, b.pass(), h.Members[1], http.MethodDelete, "/v1/session")
	b.reads("Your session has ended")
	b.lacks("Ana")
}

// No member answers when she signs out. The page says so, and her session ends when they are back: with the page open, or closed.
func TestSignOutUnconfirmed(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.holdFor(ctx, "Discharge letter")
	jobs := "http://" + h.Members[0].Addr + "/console/#/jobs"
	b.run(chromedp.Navigate(jobs + "?sign-in=" + h.password))
	b.reads("Discharge letter")
	pass := b.pass()
	wake := h.hang(ctx, h.Members...)
	b.signOut()
	b.lacks("Ana", "Discharge letter")
	b.reads("No server has confirmed your sign-out")
	b.usableAtAnyWidth("sign-out-unconfirmed")
	wake()
	b.reads("You are signed out")
	if status := h.statusWith(ctx, pass, h.Members[1], http.MethodPost, "/v1/session"); status != http.StatusUnauthorized {
		t.Errorf("renewing her session gives %d", status)
	}

	b.signIn(h.password)
	pass = b.pass()
	for _, m := range h.Members { // a member that only hangs would find the request when it wakes
		h.Kill(m)
	}
	b.signOut()
	b.reads("No server has confirmed your sign-out")
	b.run(chromedp.Navigate("about:blank"))
	h.Start(h.Members...)
	h.Ready(ctx, h.Members...)
	b.run(chromedp.Navigate(jobs))
	b.sees(`a[href^="#/sign-in"]`)
	b.lacks("Ana")
	harness.Until(ctx, t, "her session has ended", func() bool {
		return h.statusWith(ctx, pass, h.Members[1], http.MethodGet, "/v1/whoami") == http.StatusUnauthorized
	})
}

// The next user finds neither the printer nor the file of the last one, and a printer that he may no longer use is not chosen for him.
func TestNextUserStartsAfresh(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	ben := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ben", Roles: []string{"submit:kitchen"}}, ben)
	b.open("#/print")
	b.printAt("Payslips")
	b.drop("rota.txt", string(letter(1)))
	b.reads("rota.txt")
	b.press("Print")
	b.reads("Ana sent it")
	b.open("#/print")
	b.reads(". Finance.")
	b.drop("diagnosis.txt", string(letter(1)))
	b.reads("diagnosis.txt")
	b.signOut()
	b.reads("You are signed out")
	b.lacks("Ana", "payslips", "diagnosis", "#/print")

	b.signIn(ben.Token)
	b.run(chromedp.Evaluate[chromedp.Void](`import("./lib/frame.js").then(({ keepPrinter }) => keepPrinter("payslips"))`, chromedp.EvalAwaitPromise))
	b.open("#/print")
	b.reads("Drop a file here")
	b.reads(". Basement.")
	b.drop("menu.txt", string(letter(1)))
	b.reads("menu.txt")
	b.press("Print")
	b.reads("Ben sent it")
}

// Back and a reload keep a user's searches, and Back does not show them to the next one. A link works across signing in.
func TestNextUserSeesNoSearches(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	back := func(want string) {
		t.Helper()
		got := evaluate[string](b, `new Promise((gone) => { addEventListener("hashchange", () => gone(location.hash)); history.back(); })`)
		if got != want {
			t.Fatalf("Back leads to %s, want %s", got, want)
		}
	}
	b.open("#/log?person=nurse")
	b.open("#/jobs")
	b.run(chromedp.SendKeys(chromedp.CSS("input[type=search]"), "muller"))
	b.reads("No job matches")
	b.open("#/servers")
	back("#/jobs?find=muller")
	b.run(chromedp.Reload())
	b.reads("No job matches")
	b.open("#/servers")
	b.signOut()
	b.reads("You are signed out")
	back("#/jobs")

	b.run(chromedp.Reload())
	b.sees("input[type=search]")
	b.lacks("muller")
	back("#/log")
	b.open("#/jobs?find=pasted")
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`import("./lib/session.js").then(({ signIn }) => signIn(%q))`, h.tokenFor(ctx, "Ben")), chromedp.EvalAwaitPromise))
	b.reads("Ben")
	b.reads("pasted")
}

// An answer that could still be taken back is sent when she signs out, as when she leaves the page.
func TestSignOutSendsAnswer(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.payslips.PaperOut()
	job := h.submitAs(ctx, "payslips", "Cheques", "Finance", cheques(24).Text())
	h.loseFirstPage(ctx, job)
	b.open("#/doubt")
	b.press("None")
	b.sees(".answer")
	b.run(chromedp.Evaluate[chromedp.Void](`document.querySelector(".answer").click(); document.querySelector(".tools > :last-child").click()`))
	b.reads("You are signed out")
	if doubt := h.job(ctx, job).InDoubt; doubt != nil {
		t.Errorf("the job is still in doubt: %+v", doubt)
	}
}

// Activity in one tab keeps both signed in. Without any, both warn and end, although they go on talking to the members.
func TestIdleSession(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t, "--session-idle", "40s") // the warning lasts half as long, and a busy machine needs that time for the click
	h.holdFor(ctx, "Discharge letter")
	home := "http://" + h.Members[0].Addr + "/console/"
	second := b.newTab()
	second.run(chromedp.Navigate(home + "#/release/ward4"))
	second.hasFocus("Access token")
	b.shiftClock(3 * time.Hour)
	b.run(chromedp.Navigate(home + "#/jobs?sign-in=" + h.password))
	second.reads("One job is waiting for you")
	second.run(chromedp.Evaluate[chromedp.Void](`document.querySelector("main").dataset.first = ""`))
	second.reads("Are you still there?")
	b.run(chromedp.Click(chromedp.CSS(".expiry button")))
	active := time.Now()
	harness.Until(ctx, t, "the other tab's warning has gone", func() bool { return !strings.Contains(second.text(), "Are you still there?") })
	if !evaluate[bool](second, `document.querySelector("main[data-first]") !== null`) {
		t.Error("the other tab was signed out meanwhile")
	}
	b.reads("Are you still there?")
	b.usableAtAnyWidth("idle-warning")
	for _, tab := range []*browser{second, b} {
		tab.reads("not used for 40 seconds")
		tab.lacks("Ana", "Discharge letter")
	}
	if idle := time.Since(active); idle < 34*time.Second {
		t.Errorf("she was signed out %v after her last click", idle)
	}
	if who := b.whoAmI(); who.Name != "" {
		t.Errorf("the next user is %s", who.Name)
	}
}

// An upload outlasts the idle time. Without a majority, no activity helps, and the page does not blame the user.
func TestActiveSession(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t, "--session-idle", "10s")
	h.holdFor(ctx)
	activeUntil := func(text string) {
		harness.Until(ctx, t, "the page says "+text, func() bool {
			b.run(chromedp.KeyEvent(kb.Shift))
			return strings.Contains(b.text(), text)
		})
	}
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/print?sign-in=" + h.password))
	activeUntil("Drop a file here")
	const rate, seconds = 20_000, 12
	b.drop("long.txt", strings.Repeat("Dear patient, again\n", rate*seconds/20))
	activeUntil("Sheet 1 of")
	b.limitUpload(rate)
	b.press("Print")
	b.reads("Ana sent it")

	h.Kill(h.Members[1])
	h.Kill(h.Members[2])
	activeUntil("printq could not renew your session")
}

// No activity makes a session last longer than --session-time.
func TestSessionTime(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t, "--session-time", "8s")
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/?sign-in=" + h.password))
	b.reads("Your session ends in less than a minute")
	harness.Until(ctx, t, "the page says why she is signed out", func() bool {
		b.run(chromedp.KeyEvent(kb.Shift))
		return strings.Contains(b.text(), "had reached its time limit")
	})
	b.lacks("Ana")
}

// Her tabs are at two members of one host, so they share cookies but no channel. She signs out in one while no member answers,
// and closes it. The other one ends her session. The next user's, which begins while her cookie is abandoned, goes on.
func TestSignOutReachesOtherOrigin(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.holdFor(ctx, "Discharge letter")
	ben := h.tokenFor(ctx, "Ben")
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/?sign-in=" + h.password))
	pass := b.pass()
	second, home := b.newTab(), "http://"+h.Members[1].Addr+"/console/"
	second.run(chromedp.Navigate(home + "#/release/ward4"))
	second.reads("Discharge letter")
	second.pass()

	for _, m := range h.Members {
		h.Kill(m)
	}
	b.signOut()
	b.run(chromedp.Navigate("about:blank"))
	second.reads("No server has confirmed your sign-out")
	second.lacks("Ana", "Discharge letter")
	h.Start(h.Members[0], h.Members[2])
	second.reads("You are signed out")
	if status := h.statusWith(ctx, pass, h.Members[0], http.MethodPost, "/v1/session"); status != http.StatusUnauthorized {
		t.Errorf("renewing her session gives %d", status)
	}

	// He signs in while the page's own member is down, and gets his cookie when it is back.
	second.hasFocus("Access token")
	second.run(chromedp.KeyEvent(ben + "\r"))
	second.reads("No jobs are waiting for you")
	h.Start(h.Members[1])
	h.Ready(ctx, h.Members[1])
	harness.Until(ctx, t, "the cookie is his", func() bool { return second.whoAmI().Name == "Ben" })
	b.run(chromedp.Navigate(home))
	b.reads("Ben")
	second.reads("No jobs are waiting for you")
}
