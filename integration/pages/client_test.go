package pages

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/chromium"
	"printq/integration/internal/harness"
)

// Eight tabs are more than the six connections that a browser opens to one member.
func TestManualExampleInEightTabs(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	browser := chromium.Start(ctx, t)
	shop, routes := newShop(t)
	shop.Start()
	c := harness.StartCluster(ctx, t, "--allow-origin", shop.URL)
	token := addLabels(ctx, c)
	leader := c.Leader(ctx)
	others := c.Others(leader)
	ours := strings.NewReplacer("print-1,print-2,print-3", addresses(leader, others[0], others[1]), "TOKEN", token)
	page := ours.Replace(harness.ManualCode(t, "printing/web-pages.md", "html", "page"))
	routes.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, page) })

	var tabs []shopTab
	for range 8 {
		tabCtx, closeTab := chromedp.NewContext(browser)
		t.Cleanup(closeTab)
		tab := shopTab{t, tabCtx}
		tab.visit(shop.URL)
		tab.shows("printer", "idle")
		tabs = append(tabs, tab)
	}

	// The jobs wait at a paused printer, so that every tab is waiting or submitting when its member dies.
	c.Post(ctx, "/v1/printers/labels/pause")
	var want []string
	for n, tab := range tabs {
		if n == 7 {
			harness.Until(ctx, t, "seven jobs wait", func() bool {
				var printer api.Printer
				err := c.Call(ctx, http.MethodGet, "/v1/printers/labels", nil, &printer)
				return err == nil && printer.Pending == 7
			})
			c.Kill(leader)
		}
		tab.run(`document.getElementById("order").value = %d; document.getElementById("print").click()`, n)
		want = append(want, fmt.Sprintf("^XA^CI28^FO50,50^A0N,40^FDOrder %d^FS^XZ", n))
	}
	for _, tab := range tabs {
		tab.shows("printer", "stopped")
	}
	c.Post(ctx, "/v1/printers/labels/resume")
	for _, tab := range tabs {
		tab.shows("result", "is completed confirmed")
		tab.shows("printer", "idle")
	}
	got := printedOn(c, "labels")
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("printed %q, want %q", got, want)
	}

	c.Kill(others...)
	tabs[0].shows("printer", "unreachable")
	tabs[0].shows("printer", leader.Addr+": the member is down;")
	c.Start(others...)
	tabs[0].shows("printer", "idle")
}

func TestDocumentsFromPage(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	tab := shopTab{t, chromium.Start(ctx, t)}
	shop, _ := newShop(t)
	shop.Start()
	c := harness.StartSingle(ctx, t, "--allow-origin", shop.URL, "--max-document", fmt.Sprint(25<<20))
	token := addLabels(ctx, c)
	tab.visit(shop.URL + "/empty")
	tab.run(`
		globalThis.client = new Client(%q, %q);
		globalThis.label = (size) => new Blob(["^XA^FX", "x".repeat(size), "^FS^XZ"]);`, addresses(c.Members...), token)

	var want []string
	for _, document := range []struct {
		code string
		size int
	}{
		{`await label(13000).text()`, 13000},
		{`await label(200000).arrayBuffer()`, 200000},
		{`new DataView(await new Blob(["ab", label(10), "cd"]).arrayBuffer(), 2, 22)`, 10},
		{`label(24 << 20)`, 24 << 20}, // too large for jobs:json
	} {
		got := tab.run(`
			const fields = { key: "größe-%d", name: "Łódź & Co", priority: 7, ttl: undefined, options: { "job-account-id": "a b" } };
			const job = await client.wait(await client.submit("labels", %s, fields));
			return [job.state, job.key, job.name, job.priority, job.options["job-account-id"]];`, document.size, document.code)
		wantText(t, got, fmt.Sprintf("completed,größe-%d,Łódź & Co,7,a b", document.size))
		want = append(want, "^XA^FX"+strings.Repeat("x", document.size)+"^FS^XZ")
	}
	got := printedOn(c, "labels")
	if !slices.Equal(got, want) {
		t.Errorf("printed %.40q, want %.40q", got, want)
	}

	// The member refuses these without reading the whole body.
	wantText(t, tab.run(`await client.submit("labels", label(40 << 20), { key: "too-large" })`), "(status 413)")
	wantText(t, tab.run(`await client.submit("office", label(24 << 20), { key: "unknown" })`), "(status 404)")
	wantText(t, tab.run(`await new Client(%q, "none").submit("labels", label(24 << 20), { key: "k" })`, addresses(c.Members...)), "(status 401)")

	// Firefox loses such a response, and reports a network error.
	tab.run(`
		const send = fetch;
		globalThis.fetch = (url, request) => request.body?.size > 1 << 20 ? Promise.reject(new TypeError("NetworkError")) : send(url, request);
		globalThis.upload = (token, printer, key) => new Client([%q], token, { timeout: 1 }).submit(printer, label(2 << 20), { key });`, c.Members[0].Addr)
	wantText(t, tab.run(`await upload("none", "labels", "k")`), "(status 401)")
	wantText(t, tab.run(`await upload(%q, "office", "k")`, token), "(status 404)")
	// These uploads are not refused, because their keys may have made a job.
	anywhere := new(api.AccessToken)
	err := c.Call(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "till", Roles: []string{"submit"}}, anywhere)
	if err != nil {
		t.Fatal(err)
	}
	tab.run(`await new Client(%q, %q).submit("labels", label(10), { key: "used" })`, c.Members[0].Addr, anywhere.Token)
	wantText(t, tab.run(`await upload(%q, "office", "used")`, anywhere.Token), "the upload was cut off")
	wantText(t, tab.run(`await upload(%q, "labels", "k")`, token), "the upload was cut off")

	wantText(t, tab.run(`await client.submit("labels", "^XA^XZ")`), "needs an idempotency key")
	wantText(t, tab.run(`await client.wait(1)`), "wait needs a job")
	wantText(t, tab.run(`await client.wait(Promise.resolve({ id: 1 }))`), "wait needs a job")
	wantText(t, tab.run(`await client.submit("labels", {}, { key: "k" })`), "a document is a string, a Blob")
	wantText(t, tab.run(`await client.watch("office").next()`), "(status 404)")
	wantText(t, tab.run(`
		const leaving = new AbortController();
		const printers = client.watch("labels", { signal: leaving.signal });
		const { value } = await printers.next();
		const next = printers.next();
		leaving.abort();
		return [value.name, (await next).done];`), "labels,true")
}

func TestPageReusesPreflights(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	tab := shopTab{t, chromium.Start(ctx, t)}
	shop, _ := newShop(t)
	shop.Start()
	c := harness.StartSingle(ctx, t, "--allow-origin", shop.URL)
	token := addLabels(ctx, c)
	var preflights, reads atomic.Int32
	member := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		switch r.SetURL(&url.URL{Scheme: "http", Host: c.Members[0].Addr}); r.In.Method {
		case http.MethodOptions:
			preflights.Add(1)
		case http.MethodGet:
			reads.Add(1)
		}
	}}
	counter := httptest.NewServer(member)
	t.Cleanup(counter.Close)
	tab.visit(shop.URL + "/empty")
	wantText(t, tab.run(`
		const client = new Client(%q, %q);
		for (let i = 0; i < 5; i++) {
			await client.submit("labels", new Blob(["^XA^XZ"]), { key: "k" + i, name: "order " + i });
			await client.call("GET", "/v1/printers/labels");
		}
		return "done";`, counter.URL, token), "done")
	if preflights.Load() != 2 || reads.Load() != 5 {
		t.Errorf("%d preflights and %d reads, want one preflight for each of two routes, and no read from the cache", preflights.Load(), reads.Load())
	}
}

// The time that the document may take to upload is far longer than the client's timeout.
func TestPageLeavesFrozenMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	tab := shopTab{t, chromium.Start(ctx, t)}
	shop, _ := newShop(t)
	shop.Start()
	c := harness.StartCluster(ctx, t, "--allow-origin", shop.URL)
	token := addLabels(ctx, c)
	leader := c.Leader(ctx)
	frozen := c.Others(leader)[0]
	frozen.Process.Pause(t)
	defer frozen.Process.Wake()
	tab.visit(shop.URL + "/empty")
	wantText(t, tab.run(`
		const client = new Client(%q, %q);
		const label = new Blob(["^XA^FX", "x".repeat(4 << 20), "^FS^XZ"]);
		return (await client.wait(await client.submit("labels", label, { key: "k" }))).state;`, addresses(frozen, leader), token), "completed")
}

// The upload takes longer than a page waits for a silent member.
func TestPageUploadsOverSlowLine(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	tab := shopTab{t, chromium.Start(ctx, t)}
	shop, routes := newShop(t)
	var uploads atomic.Int32
	routes.HandleFunc("/v1/", func(w http.ResponseWriter, r *http.Request) {
		uploads.Add(1)
		harness.Sleep(ctx, 5*time.Second)
		io.Copy(io.Discard, r.Body)
		io.WriteString(w, `{"id":1,"state":"pending"}`)
	})
	shop.Start()
	tab.visit(shop.URL + "/empty")
	wantText(t, tab.run(`return (await new Client(origin).submit("labels", new ArrayBuffer(2 << 20), { key: "k" })).state`), "pending")
	if uploads.Load() != 1 {
		t.Errorf("the document was sent %d times", uploads.Load())
	}
}

// printedOn returns the pages that a printer has printed.
func printedOn(c *harness.Cluster, printer string) (pages []string) {
	c.T.Helper()
	for _, sheet := range c.Papers()[printer] {
		var page strings.Builder
		err := harness.CopyTo(&page, sheet.Data)
		if err != nil {
			c.T.Fatal(err)
		}
		pages = append(pages, page.String())
	}
	return pages
}
