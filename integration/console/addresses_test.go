package console

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// printsBed prints a label from the print page, and waits until it is the last one on a roll.
func (b *browser) printsBed(r roll, bed string) {
	b.t.Helper()
	b.open("#/print")
	b.sees("form.submit")
	b.drop("band.zpl", formats(bed, ""))
	b.reads("1 label")
	b.choose("Print")
	b.reads("Job details")
	harness.Until(b.ctx, b.t, "the label has printed", func() bool { return strings.HasSuffix(r.beds(), bed) })
}

// A page that came over TLS, with the cluster's own certificate, continues at another member.
func TestConsoleOverTLS(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	r := h.addRoll(ctx, "ward4")
	b.run(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error { // as if its authority were installed
		_, err := cdp.Call(ctx, target, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
		return err
	}))
	b.run(chromedp.Navigate("https://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.printsBed(r, "A")
	h.Kill(h.Members[0])
	b.reads("This page now uses server")
	b.printsBed(r, "B")
	if at := evaluate[string](b, `import("./lib/server.js").then(({ server }) => server.value)`); !strings.HasPrefix(at, "https://") || r.beds() != "AB" {
		t.Errorf("the page uses %s, and has printed %s", at, r.beds())
	}
}

// shareAddress passes each connection to the first member that accepts it, as an address does that moves among them.
func shareAddress(t *testing.T, members []*harness.Member) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	pass := func(from, to net.Conn) {
		_, _ = io.Copy(to, from)
		to.Close()
	}
	go func() {
		for in, err := ln.Accept(); err == nil; in, err = ln.Accept() {
			for _, m := range members {
				if out, err := net.Dial("tcp", m.Addr); err == nil {
					go pass(in, out)
					go pass(out, in)
					break
				}
			}
		}
	}()
	return ln.Addr().String()
}

// Behind one address for all servers, the user stays signed in after the first has died, also in a page that is loaded anew.
func TestConsoleAtSharedAddress(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	r, shared := h.addRoll(ctx, "ward4"), "http://"+shareAddress(t, h.Members)
	b.run(chromedp.Navigate(shared))
	b.signIn(h.password)
	b.printsBed(r, "A")
	h.Kill(h.Members[0])
	b.printsBed(r, "B")
	b.run(chromedp.Navigate("about:blank"), chromedp.Navigate(shared))
	b.reads("2 of 3 servers online")
	b.reads("Sign out")
	b.printsBed(r, "C")
	if r.beds() != "ABC" {
		t.Errorf("%s has printed", r.beds())
	}
}

// A phone that is not on the server's machine sees nothing more once its token is revoked.
func TestConsoleRevokesDistantPhone(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := hospitalOn(ctx, t, harness.StartSingle(ctx, t))
	h.addRoll(ctx, "ward4")
	h.submitAs(ctx, "ward4", "Erika Mustermann", "Admissions", []byte(formats("A", "")))
	proxy := httptest.NewServer(&httputil.ReverseProxy{FlushInterval: -1, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: h.Members[0].Addr})
		r.Out.Host = r.In.Host
		r.Out.Header.Set("X-Forwarded-For", "192.0.2.4") // so it has none of a local program's rights
	}})
	t.Cleanup(func() { proxy.CloseClientConnections(); proxy.Close() })
	token := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ward4-phone", Roles: []string{"operate:ward4"}}, token)
	b.run(chromedp.Navigate(h.linkFor(ctx, token.ID, proxy.URL)))
	b.reads("Sign this phone in as")
	b.press("Sign in")
	b.reads("Sign out")
	b.open("#/jobs")
	b.reads("Erika Mustermann")
	h.must(ctx, http.MethodDelete, fmt.Sprint("/v1/tokens/", token.ID), nil, nil)
	b.reads("Your session has ended")
	b.lacks("Erika", "Labels ward4", "Continue without signing in")
	b.run(chromedp.Navigate("about:blank"))
}

// The console adds printers that SNMP and IPP describe.
func TestConsoleAddsDescribedPrinters(t *testing.T) {
	t.Parallel()
	zebraHost, officeHost := fmt.Sprintf("127.92.%d.1", rand.N(256)), fmt.Sprintf("127.92.%d.2", rand.N(256))
	zebra, office := emulator.NewJetDirect(emulator.ZebraZT410), emulator.NewIPP(emulator.IPPOptions{})
	t.Cleanup(func() { zebra.Close(); office.Close() })
	ln, err := net.Listen("tcp", officeHost+":631")
	if err != nil {
		t.Skipf("the standard ports are not available: %v", err)
	}
	go office.Serve(ln)
	if err := zebra.StartAt(zebraHost + ":9100"); err != nil {
		t.Fatal(err)
	}
	if _, err := zebra.StartSNMP(zebraHost + ":161"); err != nil {
		t.Fatal(err)
	}
	ctx, b, h := singleConsole(t)
	for _, c := range []struct {
		name, host, model string
		engine            *emulator.Engine
	}{{"labels", zebraHost, "ZT410", &zebra.Engine}, {"office", officeHost, "printq emulator", &office.Engine}} {
		b.open("#/")
		b.press("Add a printer")
		b.retype("dialog [name=info]", c.name)
		b.fill("Address", c.host)
		b.reads(c.model)
		b.choose("Add")
		b.reads("Connect a computer")
		b.choose("Print a test page")
		harness.Until(ctx, t, c.name+" has confirmed the test page", func() bool {
			last := h.printer(ctx, c.name).LastJob
			return last != nil && h.job(ctx, last.ID).Output == "confirmed" && len(c.engine.Pages()) == 1
		})
	}
}
