package sites

import (
	"context"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/queue"
)

// awaitWaiting waits until a printer says that it waits for its site.
func awaitWaiting(ctx context.Context, c *harness.Cluster, p *press.Press) {
	c.T.Helper()
	awaitPrinterSays(ctx, c, p.Name, queue.WaitsForSite)
}

// awaitPrinterSays waits until the description of a printer has a text.
func awaitPrinterSays(ctx context.Context, c *harness.Cluster, name, text string) {
	c.T.Helper()
	var said []byte
	defer func() {
		if c.T.Failed() {
			c.T.Logf("%s", said)
		}
	}()
	harness.Until(ctx, c.T, name+" says "+text, func() bool {
		if _, b, err := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/printers/" + name}); err == nil {
			said = b
		}
		return strings.Contains(string(said), text)
	})
}

func TestRefusedCodes(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 20*time.Second)
	c, here := harness.StartCluster(ctx, t), thisHost(t)
	used, brief := siteagent.AddSite(ctx, c, "north", api.SiteCodeRequest{}), siteagent.AddSite(ctx, c, "south", api.SiteCodeRequest{ExpiresIn: "1s"})
	newAgent(c, here, "north").MustJoin(ctx, used.Code)
	harness.WantFailure(t, newAgent(c, here, "north").Join(ctx, used.Code), 4, "used")
	harness.Until(ctx, t, "the code has expired", func() bool { return time.Now().After(brief.Expires.Add(time.Second)) })
	harness.WantFailure(t, newAgent(c, here, "south").Join(ctx, brief.Code), 4, "expired")
	siteagent.AwaitSite(ctx, c, "south", "invited")
}

// TestRemovedSite removes a site in the middle of a job. It gets no further page, and its neighbor is not affected.
func TestRemovedSite(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.StartCluster(ctx, t)
	north, south := newKiosk(ctx, c, "north"), newKiosk(ctx, c, "south")
	north.till.URI += "&window=1" // or the printer may have the whole job
	north.till.Make(ctx, c)
	goOn := north.stallInJob(ctx)
	south.print(ctx, 3)
	if len(filesWithPages(north.Dir, north.till)) == 0 {
		t.Error("the search for documents does not find the page that is printing")
	}
	if files := filesWithPages(north.Dir, south.till); len(files) > 0 {
		t.Errorf("pages of another site are in %q", files)
	}
	north.on.must(c.Call(ctx, http.MethodDelete, "/v1/sites/north", nil, nil))
	goOn()
	north.AwaitSaid(ctx, "the site was removed")
	awaitWaiting(ctx, c, north.till)
	south.print(ctx, 3)
	checkPaper(ctx, t, south.till)
	if n := len(north.till.Pages()); n < 3 || n > 5 { // the agent may hold two more
		t.Errorf("the site has printed %d pages, and was removed during the third", n)
	}
	awaitErased(ctx, t, north.Dir, north.till, south.till)
	awaitErased(ctx, t, south.Dir, north.till, south.till)
}

func TestReconnectingWritesNothing(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	k := newKiosk(ctx, harness.StartCluster(ctx, t), "north")
	k.print(ctx, 1)
	const restarts = 3
	// Members write entries of their own now and then, as after an election. So one of several tries must be quiet.
	harness.Until(ctx, t, "the agent has restarted three times without an entry in the log", func() bool {
		before := k.c.Applied(ctx, nil)
		for range restarts {
			since := siteagent.AwaitSite(ctx, k.c, k.Site, "connected").ConnectedSince
			k.Kill()
			siteagent.AwaitSite(ctx, k.c, k.Site, "connecting")
			k.on.must(k.Start())
			if s := siteagent.AwaitSite(ctx, k.c, k.Site, "connected"); s.ConnectedSince.Before(since) {
				t.Fatalf("the new tunnel is older than the old one: %+v", s)
			}
		}
		return k.c.Applied(ctx, nil) == before
	})
	k.print(ctx, 1)
	checkPaper(ctx, t, k.till)
}

// TestAgentsOwnList gives an agent with the default list devices that are not on it. The members' list has the file.
func TestAgentsOwnList(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s := d.newShop()
	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	file, drive := filepath.Join(d.Dir, "not-a-printer"), ""
	if onWindows(t) {
		drive = "/Z:"
	}
	listeners := []net.Listener{s.devices.listen("192.168.1.50:8080"), s.computer.listen("127.0.0.1:9100"), s.computer.listen("192.168.1.10:631")}
	refused := []struct{ name, uri, flag string }{
		{"port", "socket://192.168.1.50:8080", "--device-net"},
		{"forwarded-port", "ipp://192.168.1.50:8080/ipp/print", "--device-net"},
		{"loopback", "socket://127.0.0.1", "--device-net"},
		{"own-host", "ipp://192.168.1.10/ipp/print", "--device-net"},
		{"file", "file:" + drive + file, "--device-path"},
	}
	for _, r := range refused {
		a.Serve(ctx, &press.Press{Name: r.name, URI: r.uri}).Submit(ctx, d.Cluster, 1)
	}
	for _, r := range refused {
		awaitPrinterSays(ctx, d.Cluster, r.name, r.flag)
	}
	for _, l := range listeners {
		a.on.must(l.(*net.TCPListener).SetDeadline(time.Now().Add(100 * time.Millisecond)))
		if c, err := l.Accept(); err == nil {
			c.Close()
			t.Errorf("the agent has connected to %s", l.Addr())
		}
	}
	if _, err := os.Stat(file); err == nil {
		t.Error("the agent has created the file")
	}
}
