package console

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/internal/harness"
)

// openWard starts servers behind one address, at which nurses may print on ward4-*.
func openWard(ctx context.Context, t *testing.T, b *browser, p *provider, args ...string) *hospital {
	t.Helper()
	h := openHospital(ctx, t, append(p.flags(), args...)...)
	p.balance(h.Members)
	h.add(ctx, "ward4-desk", "Desk, Ward 4", "Ward 4", "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray")))
	h.must(ctx, http.MethodPost, "/v1/groups/roles", api.ChangeGroupRole{Group: "nurses", Role: "submit:ward4-*"}, nil)
	b.run(chromedp.EmulateViewport(390, 844), chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
		return err
	}))
	return h
}

// A nurse scans the sign at a printer and signs in at the provider, while servers and the provider come and go.
func TestSignInAtProvider(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b, p := openBrowser(ctx, t), newProvider(t)
	h := openWard(ctx, t, b, p) // before the provider runs
	const sign = "/console/#/release/ward4-desk"
	b.run(chromedp.Navigate("http://" + h.Members[2].Addr + sign)) // not the shared address
	b.reads("Hospital ID does not answer")
	b.usableAtAnyWidth("sign-in-down")
	p.start(ctx)
	b.reads("Signing in works again")

	b.answerProvider("", nil)
	b.reads("canceled or refused")
	b.answerProvider("zoe", func() { h.Kill(h.Members[0]) })
	b.reads("Desk, Ward 4")
	if at, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string](`location.href`)); at != p.origin+sign {
		t.Errorf("she has arrived at %s", at)
	}
	zoe := b.whoAmI()
	if zoe.FullName != "Zoë O'Brien" || !slices.Equal(zoe.Roles, []string{"submit:ward4-*"}) {
		t.Errorf("she is %+v", zoe)
	}

	h.Start(h.Members[0])
	h.Ready(ctx, h.Members[0])
	h.Kill(h.Members[1]) // which has made her session
	p.process.Kill()
	b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(p.origin+"/console/#/print"))
	harness.Until(ctx, t, "her printer is offered", func() bool {
		return strings.Contains(evaluate[string](b, `document.querySelector(".options [role=combobox]")?.value ?? ""`), "Desk, Ward 4")
	})
	if now := b.whoAmI(); now.Name != zoe.Name {
		t.Errorf("without her server and the provider, she is %+v", now)
	}
	b.clean("the whole visit")
}

// With a link, a password and the provider lead to the same person. Signing out lets the next one in.
func TestSignInAtSharedComputer(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b, p, d := openBrowser(ctx, t), newProvider(t), ldaptest.Start(t)
	const password = " ends in spaces "
	d.AddPerson("zoe", "Zoë Martin", password, "nurses")
	d.AddPerson("visitor", "Vic Visitor", password, "canteen")
	p.start(ctx)
	h := openWard(ctx, t, b, p, append(d.Flags(), "--oidc-link", "preferred_username=uid")...)
	check := new(api.SignInCheck)
	if h.must(ctx, http.MethodPost, "/v1/sign-in/check", api.CheckSignIn{}, check); !check.OK {
		t.Errorf("the check says %+v", check.Steps)
	}

	b.run(chromedp.Navigate(p.origin + "/console/#/release/ward4-desk"))
	b.hasFocus("Sign in with Hospital ID")
	b.usableAtAnyWidth("sign-in-account")
	b.run(chromedp.KeyEvent(kb.Tab + "zoe" + kb.Tab + strings.TrimSpace(password) + kb.Enter))
	b.reads("The user name or the password is wrong")
	b.gets("401")
	b.usable("a wrong password")
	b.hasFocus("Password")
	b.run(chromedp.KeyEvent(password + kb.Enter)) // replaces the wrong one
	b.reads("Desk, Ward 4")
	byPassword := b.whoAmI()

	b.signOut()
	b.answerProvider("zoe", nil)
	b.reads("Desk, Ward 4")
	if byProvider := b.whoAmI(); byProvider.Name != byPassword.Name || byProvider.Name == "" {
		t.Errorf("she is %+v by her password, and %+v at the provider", byPassword, byProvider)
	}

	b.signOut()
	b.answerProvider("visitor", nil) // the provider still has her session, and asks anyway
	b.reads("may not use the printers yet")

	d.Stop()
	b.run(chromedp.Click(chromedp.CSS("input[name=name]")), chromedp.KeyEvent("bystander"+kb.Tab+"x"+kb.Enter))
	b.reads("The staff directory does not answer")
	b.gets("503")
	b.sees(`.door form button[aria-disabled="false"]`) // the refusal has put the focus back on the password
	b.run(chromedp.KeyEvent(kb.Tab + kb.Tab))
	b.hasFocus("Use an access token")
	b.run(chromedp.KeyEvent(kb.Enter))
	b.hasFocus("Access token")
	b.run(chromedp.KeyEvent(h.password + kb.Enter))
	b.reads("Desk, Ward 4")
	b.clean("the whole day")
}

// The page itself says that a password is wrong, or that a session has ended. The browser's own prompt would block it.
func TestNoLoginPrompt(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr + "/console/#/sign-in"))
	b.hasFocus("Access token")
	b.run(chromedp.KeyEvent("pässword€" + kb.Enter))
	b.reads("This access token is not valid")
	b.gets("401")
	b.signIn(h.password)

	// A page that has gone on at another server signs out there, too.
	b.sees(".live i")
	h.Kill(h.Members[0])
	b.reads("This page now uses server")
	b.signOut()
	b.press("Continue without signing in")
	b.sees(`a[href^="#/sign-in"]`)
}

// answerProvider goes to the provider by keyboard and gives it a user name. meanwhile, unless nil, runs while it asks.
func (b *browser) answerProvider(who string, meanwhile func()) {
	b.t.Helper()
	b.hasFocus("Sign in with Hospital ID")
	b.run(chromedp.KeyEvent(kb.Enter))
	b.reads("Who are you?")
	if meanwhile != nil {
		meanwhile()
	}
	b.run(chromedp.KeyEvent(kb.Tab + who + kb.Enter))
}

// hasFocus waits until the page has given a control the focus.
func (b *browser) hasFocus(name string) {
	b.t.Helper()
	b.sees(".door form .btn")
	harness.Until(b.ctx, b.t, name+" has the focus", func() bool {
		at, _ := b.focus()
		return at == name
	})
}

// gets waits until the browser has reported a response with a status, and takes that for no mistake.
func (b *browser) gets(status string) {
	b.t.Helper()
	harness.Until(b.ctx, b.t, "the browser reports the status "+status, func() bool { return b.excuse(status) })
}

// excuse forgets the responses with a status that the browser has reported so far, and reports whether there were any.
func (b *browser) excuse(status string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := len(b.mistakes)
	b.mistakes = slices.DeleteFunc(b.mistakes, func(text string) bool { return strings.Contains(text, "status of "+status) })
	return len(b.mistakes) < before
}

func (b *browser) whoAmI() api.Caller {
	b.t.Helper()
	who, err := chromedp.Run(b.ctx, chromedp.Evaluate[api.Caller](`fetch("/v1/whoami").then((answer) => answer.json())`, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatal(err)
	}
	return who
}
