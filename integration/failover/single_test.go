package failover

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A cluster's only member is restarted while every kind of printer is in the middle of its work. Nothing may be in doubt.
func TestSingleMemberRestart(t *testing.T) {
	t.Parallel()
	const pages, pageTime = 10, 400 * time.Millisecond
	ctx := harness.Within(t, 3*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartSingle(ctx, t, "--device-secrets", head.File)
	m := c.Members[0]

	socket := func(name, options string, model emulator.Options) *press.Press {
		return press.Socket(t, name, options, press.Small(model, pageTime), false)
	}
	zebra := func(name, options string) *press.Press {
		return socket(name, "?status=zpl"+options, emulator.ZebraZT410).WithLabels()
	}
	large := func(p *press.Press) *press.Press { p.Size = 16 << 10; return p } // a window does not fit into the printer's buffer
	slow := press.Socket(t, "slow", "?status=zpl&count=off&window=auto", press.Small(emulator.ZebraZT410, 4*pageTime), false).WithLabels()
	textOnly := emulator.IPPOptions{PageTime: pageTime, Formats: []string{"text/plain"}}
	ipp := press.IPP(t, "ipp", textOnly, false)
	ippJobs := press.IPP(t, "ipp-jobs", textOnly, false)
	laser := large(socket("laser", "", emulator.Options{}))
	presses := []*press.Press{
		slow, ipp, ippJobs, laser,
		zebra("labels", "&count=off"), zebra("auto", "&count=off&window=auto"), zebra("auto-jobs", "&count=off&window=auto"),
		zebra("counted", "&count=on"), zebra("counted-jobs", "&count=on"),
		socket("receipt-jobs", "?status=escpos", emulator.EpsonTMT88V).WithReceipts(),
		socket("uncounted", "", emulator.Options{NoPageCount: true}),
		large(socket("one-way", "?pjl=off&window=8", emulator.Options{})),
		head.Press(c, zebra("", "&window=auto")),
		atSite(ctx, c, zebra("site", "&window=auto&site=shop")),
	}
	for _, p := range presses {
		p.Size = cmp.Or(p.Size, 200)
		p.Make(ctx, c)
		c.Post(ctx, "/v1/printers/"+p.Name+"/pause")
		each := pages
		if strings.HasSuffix(p.Name, "-jobs") {
			each = 1
		}
		for range pages / each {
			p.Submit(ctx, c, each)
		}
	}
	for _, p := range presses {
		c.Post(ctx, "/v1/printers/"+p.Name+"/resume")
	}
	for _, p := range presses {
		harness.Until(ctx, t, p.Name+" prints", func() bool { return len(p.Pages()) > 0 })
	}

	began := time.Now()
	m.Terminate(syscall.SIGTERM)
	harness.Until(ctx, t, "the member has exited", func() bool { return !m.Process.Running() })
	t.Logf("it stopped after %v", harness.Since(began))
	if said := harness.TailOf(m.Output, 40); m.Process.Err != nil || strings.Contains(said, "stopping while pages are printing") {
		t.Errorf("the member did not stop cleanly: %v", m.Process.Err)
	}
	for _, p := range []*press.Press{slow, ipp, ippJobs, laser} { // they are switched off overnight, too
		p.Printer.PowerOff()
		if err := p.Printer.PowerOn(); err != nil {
			t.Fatal(err)
		}
	}
	c.Start(m)
	c.Ready(ctx, m)
	press.Reckon(ctx, c, presses)
	for _, p := range presses {
		if p.Doubts > 0 {
			t.Errorf("%s: %d jobs were in doubt", p.Name, p.Doubts)
		}
	}
}

// atSite adds the site "shop", and starts its agent for one printer. It returns p.
func atSite(ctx context.Context, c *harness.Cluster, p *press.Press) *press.Press {
	t, dir := c.T, filepath.Join(c.Dir, "agent")
	site := api.NewSite{Name: "shop"}
	site.Addresses = []string{c.Members[0].Addr}
	var invitation struct{ Code string }
	if err := c.Call(ctx, http.MethodPost, "/v1/sites", site, &invitation); err != nil {
		t.Fatal(err)
	}
	if out := harness.Command(ctx, t, "site", "join", invitation.Code, "--data", dir); out.Code != 0 {
		t.Fatalf("site join: %+v", out)
	}
	device, err := url.Parse(p.URI)
	if err != nil {
		t.Fatal(err)
	}
	agent, err := c.Launcher.Start(harness.Program(), filepath.Join(t.ArtifactDir(), "agent.log"), "site", "run", "--data", dir, "--device-net", device.Host)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(agent.Kill)
	return p
}
