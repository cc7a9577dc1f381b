package sites

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/cups"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// TestIPPAtSite prints on CUPS's sample printer, at an address to which the members have no route.
func TestIPPAtSite(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s, dir := d.newShop(), t.TempDir()
	bus := filepath.Join(dir, "bus") // ippeveprinter does not start without one
	s.devices.daemon("dbus-daemon", "--session", "--nofork", "--address=unix:path="+bus)
	harness.Until(ctx, t, "D-Bus listens", func() bool { return s.devices.reaches("unix", bus) })
	engine, jam := filepath.Join(dir, "engine"), filepath.Join(dir, "jam")
	d.host.must(d.host.sh(`printf '#!/bin/sh\nwhile [ -e %s ]; do touch %[1]s.seen; sleep 0.1; done\n' >%s; chmod +x %[2]s`, jam, engine))
	s.devices.daemon("env", "DBUS_SYSTEM_BUS_ADDRESS=unix:path="+bus, s.devices.find("ippeveprinter"),
		"-r", "off", "-p", "631", "-k", "-d", dir, "-f", "text/plain", "-c", engine, "office")
	harness.Until(ctx, t, "ippeveprinter listens", func() bool { return s.computer.reaches("tcp", "192.168.1.50:631") })

	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	p := a.Serve(ctx, &press.Press{Name: "office", URI: "ipp://192.168.1.50/ipp/print", Rests: func() bool { return true }})
	p.Pages = func() (pages []emulator.Page) {
		files, _ := filepath.Glob(filepath.Join(dir, "[0-9]*.dat")) // a valid pattern
		for _, path := range files {
			text, err := os.ReadFile(path)
			a.on.must(err)
			for page := range bytes.SplitSeq(bytes.TrimSuffix(text, []byte("\f")), []byte("\f")) {
				pages = append(pages, emulator.Page{Data: page})
			}
		}
		return pages
	}
	printTwoJobs(ctx, a, p)

	// The agent dies while the printer has a job. That is not the printer's fault.
	d.host.must(os.WriteFile(jam, nil, 0o600))
	p.Submit(ctx, a.c, 1)
	harness.Until(ctx, t, "the printer has the job", func() bool { _, err := os.Stat(jam + ".seen"); return err == nil })
	a.Kill()
	awaitWaiting(ctx, a.c, p)
	if site := call[api.Site](ctx, a.c, http.MethodGet, "/v1/sites/north", nil); site.State != "connecting" {
		t.Errorf("the printer was blamed until its site was %s", site.State)
	}
}

// TestLPDAtSite prints on a queue of cups-lpd, at an address to which the members have no route.
func TestLPDAtSite(t *testing.T) {
	t.Parallel()
	const daemon = harness.CUPSBinaries + "/daemon/cups-lpd"
	program, err := cups.Find()
	if _, missing := os.Stat(daemon); err != nil || missing != nil {
		harness.CUPSMissing(t, "cupsd or cups-lpd")
	}
	ctx := harness.Within(t, 30*time.Second)
	d := newDataCenter(ctx, t)
	s, p := d.newShop(), press.Socket(t, "old", "", emulator.Options{}, false)
	scheduler, err := cups.New(ctx, program)
	d.host.must(err)
	t.Cleanup(func() { scheduler.End() })
	_, err = scheduler.Tool(ctx, "lpadmin", "-p", "q", "-E", "-v", p.URI+"/?snmp=false")
	d.host.must(err)

	var inetd sync.WaitGroup
	t.Cleanup(inetd.Wait)
	l := s.devices.listen("192.168.1.51:515")
	inetd.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			socket, _ := conn.(*net.TCPConn).File()
			lpd := exec.CommandContext(ctx, daemon, "-n", "-h", scheduler.Addr, "-o", "job-sheets=none")
			lpd.Stdin, lpd.Stdout, lpd.Env = socket, socket, append(os.Environ(), "TMPDIR="+filepath.Join(scheduler.Dir, "tmp"))
			_ = lpd.Run() // the paper tells
			socket.Close()
			conn.Close()
		}
	})
	p.URI = "lpd://192.168.1.51/q"
	a := newAgent(d.Cluster, s.computer, "north").enroll(ctx)
	printTwoJobs(ctx, a, a.Serve(ctx, p))
}

func printTwoJobs(ctx context.Context, a *agentProcess, p *press.Press) {
	t := a.c.T
	t.Helper()
	p.Submit(ctx, a.c, 3)
	p.Submit(ctx, a.c, 2)
	if held := p.Settle(ctx, a.c); len(held) > 0 {
		t.Fatalf("a job is held: %+v", held[0])
	}
	harness.Until(ctx, t, "five pages are out", func() bool { return len(p.Pages()) >= 5 })
	checkPaper(ctx, t, p)
	awaitErased(ctx, t, a.Dir, p)
}
