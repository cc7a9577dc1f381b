//go:build unix

package devices

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/reach"
	"printq/printer/site"
	"printq/printer/site/tunnel"
)

// A shopLine leads from a site to each member.
type shopLine struct {
	addresses []string

	mu    sync.Mutex // guards conns
	conns []net.Conn
}

func (l *shopLine) leadTo(t *testing.T, member string) {
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { port.Close() })
	l.addresses = append(l.addresses, port.Addr().String())
	go func() {
		for {
			in, err := port.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", member)
			if err != nil {
				in.Close()
				continue
			}
			l.mu.Lock()
			l.conns = append(l.conns, in, out)
			l.mu.Unlock()
			go func() { io.Copy(in, out); in.Close() }()
			go func() { io.Copy(out, in); out.Close() }()
		}
	}()
}

// cut breaks the connections. New ones work at once.
func (l *shopLine) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		c.Close()
	}
}

// openShop adds the site shop, and runs its agent until the test ends.
func openShop(ctx context.Context, t *testing.T, c *harness.Cluster) *shopLine {
	line := new(shopLine)
	for _, m := range c.Members {
		line.leadTo(t, m.Addr)
	}
	var added api.SiteCode
	if err := c.Call(ctx, http.MethodPost, "/v1/sites", api.NewSite{Name: "shop", SiteCodeRequest: api.SiteCodeRequest{Addresses: line.addresses}}, &added); err != nil {
		t.Fatal(err)
	}
	o := site.Options{Dir: t.TempDir(), Reach: reach.Options{Nets: []string{"127.0.0.1"}}}
	code, err := tunnel.ParseCode(added.Code)
	if err == nil {
		err = site.Join(ctx, o, code)
	}
	if err != nil {
		t.Fatal(err)
	}
	a, err := site.New(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { a.Run(ctx) })
	t.Cleanup(func() { stop(); running.Wait() })
	harness.Until(ctx, t, "the agent has its tunnels", func() bool { return a.Status().Connected == harness.ClusterSize })
	return line
}

// hasSiteRecord checks that the record says that the printer is at a site, but not where.
func (x *checkup) hasSiteRecord() {
	x.Helper()
	x.hasRecord(true)
	if record, _ := os.ReadFile(x.record); strings.Contains(string(record), "shop") || strings.Contains(string(record), "127.0") || !strings.Contains(string(record), `"at_site":true`) {
		x.Errorf("the record is\n%s", record)
	}
}

func TestDetectionAndCheckAtASite(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 4*time.Minute)
	c := harness.StartCluster(ctx, t)
	line := openShop(ctx, t, c)
	const aborted = 9 // the exit code

	// start adds a printer with the URI that the agent proposes, and starts its check.
	start := func(t *testing.T, name string) *checkup {
		p, jet := press.JetDirect(t, name, "", press.Small(emulator.Options{}, 20*time.Millisecond), false)
		ask := api.Detect{Address: strings.TrimPrefix(p.URI, "socket://"), Site: "shop"}
		var found api.Detection
		harness.Until(ctx, t, "the address is examined", func() bool { return c.Call(ctx, http.MethodPost, "/v1/printers:detect", ask, &found) == nil })
		if len(found.Candidates) != 1 || found.Candidates[0].Device != p.URI+"?pjl=off&site=shop" || found.Candidates[0].Promise != "relayed" {
			t.Fatalf("found %+v", found)
		}
		p.URI = found.Candidates[0].Device + "&pjl=on"
		p.Make(ctx, c)
		if err := c.Call(ctx, http.MethodPost, "/v1/printers:detect", ask, &found); err != nil || found.UsedBy != name {
			t.Fatalf("then found %+v, %v", found, err)
		}
		return checkupOf(ctx, t, c, name, &jet.Engine)
	}

	t.Run("to the end", func(t *testing.T) {
		x := start(t, "whole")
		waiting, check := x.untilPaper()
		x.obey("Which numbers")
		x.ends(0, "serves one connection at a time", "The printer answers printq's questions")
		x.frees(c.Client, waiting, check, "completed", "job-completed-successfully")
		x.hasSiteRecord()
	})
	t.Run("over IPP", func(t *testing.T) {
		p := press.IPP(t, "office", emulator.IPPOptions{}, false)
		p.URI += "?site=shop"
		p.Make(ctx, c)
		x := checkupOf(ctx, t, c, "office", &p.Printer.(*emulator.IPP).Engine)
		waiting, _ := x.untilPaper()
		x.obey("Which numbers")
		x.ends(0, "prints each sheet once")
		if j, err := c.WaitJob(ctx, waiting, harness.Ended); err != nil || j.State != "completed" || len(p.Pages()) != 2 {
			t.Fatalf("the next job is %+v, %v", j, err)
		}
		x.hasSiteRecord()
	})
	t.Run("Ctrl-C", func(t *testing.T) {
		x := start(t, "canceled")
		waiting, check := x.untilPaper()
		x.cmd.Process.Signal(os.Interrupt)
		x.ends(aborted, "the check was interrupted")
		x.frees(c.Client, waiting, check, "canceled", "job-canceled-by-user")
	})
	t.Run("line is cut", func(t *testing.T) {
		x := start(t, "cut")
		waiting, check := x.untilPaper()
		line.cut()
		x.ends(aborted, "the line to the site was cut", "says nothing about the printer")
		x.frees(c.Client, waiting, check, "aborted", "check-failed")
	})
	t.Run("leader hangs", func(t *testing.T) {
		x := start(t, "hung")
		waiting, check := x.untilPaper()
		leader := c.Leader(ctx)
		leader.Process.Pause(t)
		defer leader.Process.Wake() // only afterwards: the head takes the printer from it
		x.ends(aborted, "the leader")
		x.frees(c.ClientOf(c.Others(leader)...), waiting, check, "aborted", "check-interrupted")
	})
}
