package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A ward's phone scans the QR code on the administrator's screen, answers a question, and reprints the job.
func TestConsolePhone(t *testing.T) {
	t.Parallel()
	_, err := exec.LookPath("zbarimg")
	if err != nil {
		harness.Missing(t, "PRINTQ_BROWSER", "zbarimg is not installed (Debian: apt-get install zbar-tools)")
	}
	ctx, desk, h := singleConsole(t)
	home := "http://" + h.Members[0].Addr
	r := h.addRoll(ctx, "ward4")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"reprint_by": "operators"}, nil)
	r.failAt(2)
	job := h.submitAs(ctx, "ward4", "Wristbands", "Admissions", []byte(formats("ABC", "")))
	harness.Until(ctx, t, "the job is in doubt", func() bool { return h.job(ctx, job).Reason == "in-doubt" })
	token := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ward4-phone", Roles: []string{"operate:ward4"}}, token)

	desk.choose("Light or dark theme")
	desk.open("#/people")
	desk.reads("ward4-phone")
	desk.readable("phone-people")
	link := desk.showCode(home)
	phone := openBrowser(ctx, t)
	sent := phone.recordAddresses()
	phone.run(chromedp.EmulateViewport(360, 640), chromedp.Navigate(link))
	phone.reads("Sign this phone in as")
	phone.readable("phone-offer")
	phone.press("Sign in")
	phone.reads("Is label 2 complete?")
	phone.wantNoCodeInHistory()
	desk.reads("A phone has signed in with this code")
	desk.gets("401")
	if log, err := os.ReadFile(h.Members[0].Output); err != nil || strings.Contains(string(log), "sign-in failed") {
		t.Errorf("a successful sign-in has left a warning (%v):\n%s", err, log)
	}
	desk.confirm()
	phone.wantLastingCookie()

	phone.run(chromedp.Navigate("about:blank"), chromedp.Navigate(home+"/console/")) // only the cookie is left
	phone.reads("Is label 2 complete?")
	phone.press("Answer")
	phone.answerTruthfully(r, "")
	harness.Until(ctx, t, "each band is out once", func() bool { return r.beds() == "ABC" && h.job(ctx, job).State == "completed" })
	phone.open(fmt.Sprint("#/jobs/", job))
	phone.press("Reprint")
	phone.reads("3 labels will print.")
	phone.run(chromedp.Click(chromedp.CSS("dialog .btn.ink")))
	harness.Until(ctx, t, "each band is out twice", func() bool { return r.beds() == "ABCABC" })
	phone.usable("the signed-in phone")
	phone.lacks("signed out")

	other := openBrowser(ctx, t)
	other.run(chromedp.Navigate("about:blank"))
	other.prefer("de")
	other.run(chromedp.Navigate(link))
	other.refuses("Dieser Code wurde bereits verwendet")
	other.readable("phone-used-de")
	unused := h.linkFor(ctx, token.ID, home)
	_, page, _ := strings.Cut(unused, "/console/")
	other.open(page)
	other.reads("Dieses Telefon bis")
	other.readable("phone-offer-de")
	phone.open(page) // in a tab that is open already
	phone.reads("This replaces the current sign-in")
	phone.press("Go to the start page")
	phone.reads("Sign out")
	phone.wantNoCodeInHistory()

	h.must(ctx, http.MethodDelete, fmt.Sprint("/v1/tokens/", token.ID), nil, nil)
	other.press("Anmelden")
	other.refuses("Dieser Code ist ungültig")
	phone.reads("Cannot sign in?")
	addresses := sent()
	if !strings.Contains(addresses, "/v1/sign-in/code/check") {
		t.Errorf("the phone's requests were not recorded:\n%s", addresses)
	}
	for _, secret := range []string{link, unused} {
		_, code, _ := strings.Cut(secret, "code=")
		if strings.Contains(addresses, code) {
			t.Errorf("a URL or a header contains the code %s", code)
		}
	}
	desk.open("#/log")
	desk.reads("A phone signed in as ward4-phone")

	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ward5-phone", Roles: []string{"operate"}}, token)
	desk.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf("location.assign(%q)", h.linkFor(ctx, token.ID, home))))
	desk.reads("This replaces the current sign-in")
	desk.press("Sign in")
	desk.reads("Nothing is printing")
	name := desk.whoAmI().Name
	if name != "ward5-phone" {
		t.Errorf("after the administrator, %q is signed in", name)
	}
}

// A token that was just created offers a QR code too. The code disappears when it expires.
func TestConsolePhoneCodeExpires(t *testing.T) {
	t.Parallel()
	_, b, _ := singleConsole(t)
	b.open("#/people")
	b.choose("New access token")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("ward5-phone"))
	b.tabTo("Manage all jobs")
	b.run(chromedp.KeyEvent(" "))
	b.choose("Create token")
	b.reads("pq1_")
	b.run(chromedp.Click(`//dialog//button[.="Sign in a phone"]`))
	b.reads("Stay signed in for")
	b.confirm()
	b.sees(".phone-code svg")
	// Each response sets the page's clock again, so every reading jumps ahead by the lifetime of a code.
	b.run(chromedp.Evaluate[chromedp.Void](`{ let time = Date.now(); Date.now = () => (time += 300_000); }`))
	b.reads("This code has expired")
	if evaluate[bool](b, `document.querySelector(".phone-code svg") !== null`) {
		t.Error("the expired code is still shown")
	}
}

// showCode creates a QR code for 90 days, and returns the link that ZBar reads from the screen.
func (b *browser) showCode(server string) string {
	b.t.Helper()
	b.choose("Sign in a phone: ward4-phone")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("90"))
	b.readable("phone-choose")
	b.fill("Address that phones use", server)
	b.reads("Phones cannot open this address")
	b.reads("until " + evaluate[string](b, `new Date(Date.now() + 90 * 86400e3).toLocaleDateString("en-GB", { dateStyle: "medium" })`))
	b.readable("phone-code")
	picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	if err != nil {
		b.t.Fatal(err)
	}
	file := filepath.Join(b.t.TempDir(), "screen.png")
	err = os.WriteFile(file, picture, 0o666)
	if err != nil {
		b.t.Fatal(err)
	}
	link, err := exec.CommandContext(b.ctx, "zbarimg", "--quiet", "--nodbus", "--raw", file).Output()
	if err != nil || !strings.HasPrefix(string(link), server+"/") {
		b.t.Fatalf("the QR code says %q: %v", link, err)
	}
	return strings.TrimSpace(string(link))
}

func (h *hospital) linkFor(ctx context.Context, token uint64, server string) string {
	h.T.Helper()
	code := new(api.SignInCode)
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/tokens/%d/codes", token), api.NewSignInCode{Server: server}, code)
	return code.URL
}

// refuses waits for the refusal of a code, and checks that nobody is signed in.
func (b *browser) refuses(text string) {
	b.t.Helper()
	b.reads(text)
	b.gets("401")
	name := b.whoAmI().Name
	if name != "" {
		b.t.Errorf("%s, but %s is signed in", text, name)
	}
}

// wantLastingCookie checks that the session's cookie outlasts the browser, for 90 days.
func (b *browser) wantLastingCookie() {
	b.t.Helper()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		jar, err := cdp.Call(ctx, t, network.GetCookies, network.GetCookiesParams{})
		if err != nil {
			return err
		}
		for _, cookie := range jar.Cookies {
			if cookie.HTTPOnly && int64(cookie.Expires) > time.Now().AddDate(0, 0, 89).Unix() {
				return nil
			}
		}
		return errors.New("no session cookie lasts for 90 days")
	}))
}

func (b *browser) wantNoCodeInHistory() {
	b.t.Helper()
	history := evaluate[string](b, `navigation.entries().map((entry) => entry.url).join(" ")`)
	if strings.Contains(history, "code=") {
		b.t.Errorf("the tab's history has the code: %s", history)
	}
}

// recordAddresses returns a function that lists the URLs and headers of all requests so far.
func (b *browser) recordAddresses() func() string {
	var (
		mu       sync.Mutex
		all      strings.Builder // guarded by mu
		listener sync.WaitGroup
	)
	ctx, stop := context.WithCancel(b.ctx)
	b.t.Cleanup(listener.Wait)
	b.t.Cleanup(stop)
	requests := chromedp.Events(ctx, network.RequestWillBeSent)
	listener.Go(func() {
		for event, err := range requests {
			if err != nil {
				return
			}
			mu.Lock()
			fmt.Fprintln(&all, event.Request.URL, event.Request.Headers)
			mu.Unlock()
		}
	})
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		return all.String()
	}
}
