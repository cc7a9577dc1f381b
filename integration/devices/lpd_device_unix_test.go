//go:build unix

package devices

import (
	"context"
	"io"
	"net"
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
)

// serveTCP hands each connection to serve, as inetd does, and returns the address.
func serveTCP(t *testing.T, serve func(*net.TCPConn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serve(conn.(*net.TCPConn))
			conn.Close()
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String()
}

// printText submits a text, and returns its job once that has ended or is held.
func printText(ctx context.Context, c *harness.Cluster, d *harness.Document) *api.Job {
	c.T.Helper()
	if _, err := d.Send(ctx, c.Client); err != nil {
		c.T.Fatal(err)
	}
	j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
	if err != nil {
		c.T.Fatal(err)
	}
	return j
}

func TestLPDDeviceAtCUPS(t *testing.T) {
	t.Parallel()
	const daemon = "/usr/lib/cups/daemon/cups-lpd"
	program, err := cups.Find()
	if _, missing := os.Stat(daemon); err != nil || missing != nil {
		harness.CUPSMissing(t, "cupsd or cups-lpd")
	}
	ctx := harness.Within(t, 2*time.Minute)
	scheduler, err := cups.New(ctx, program)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { scheduler.End() })
	paper := emulator.NewJetDirect(emulator.Options{})
	if _, err := scheduler.Tool(ctx, "lpadmin", "-p", "q", "-E", "-v", "socket://"+start(t, paper)+"/?snmp=false"); err != nil {
		t.Fatal(err)
	}
	server := serveTCP(t, func(conn *net.TCPConn) {
		socket, _ := conn.File()
		defer socket.Close()
		lpd := exec.CommandContext(ctx, daemon, "-n", "-h", scheduler.Addr, "-o", "job-sheets=none")
		lpd.Stdin, lpd.Stdout, lpd.Env = socket, socket, append(os.Environ(), "TMPDIR="+filepath.Join(scheduler.Dir, "tmp"))
		lpd.Run()
	})
	c := harness.StartCluster(ctx, t, "--poll", "1s")
	setDevice(ctx, c, "old", "lpd://"+server+"/q")
	setDevice(ctx, c, "typo", "lpd://"+server+"/nowhere")
	awaitPolled(ctx, c, "old", "idle connect")
	d := harness.TextOf("old", "letter", 3, 2)
	d.Name = "Müller"
	if j := printText(ctx, c, d); j.State != "completed" {
		t.Fatalf("%+v", j)
	}
	pages, err := paper.Wait(ctx, func(pages []emulator.Page) bool { return len(pages) >= 6 })
	if err != nil || len(pages) != 6 {
		t.Fatalf("%d pages, %v", len(pages), err)
	}
	for i, page := range pages {
		if err := harness.CompareBodies(d.Pages[i%3], harness.InMemory(append(page.Data, '\f'))); err != nil {
			t.Errorf("page %d: %v", i+1, err)
		}
	}
	if jobs, _ := filepath.Glob(filepath.Join(scheduler.Dir, "spool", "c*")); len(jobs) > 1 {
		t.Errorf("CUPS has the jobs %q", jobs)
	}
	harness.Until(ctx, t, "the printer with a wrong queue has stopped", func() bool {
		var p api.Printer
		return c.Call(ctx, "GET", "/v1/printers/typo", nil, &p) == nil && p.Reason == "other"
	})
}

// One printq prints on the LPD port of another. If the last acknowledgement is lost, the job is in doubt, and not sent again.
func TestLPDDeviceAtPrintq(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	far, port := harness.NewCluster(t), harness.FreeAddrs(t, 1)[0]
	far.Members[0].Args = []string{"--lpd", port}
	far.Start(far.Members...)
	far.Ready(ctx, far.Members...)
	paper := emulator.NewJetDirect(emulator.Options{})
	setDevice(ctx, far, "q", "socket://"+start(t, paper)+"?pjl=auto")
	lossy := serveTCP(t, func(conn *net.TCPConn) {
		if server, err := net.Dial("tcp", port); err == nil {
			defer server.Close()
			go func() {
				io.Copy(server, conn)
				server.(*net.TCPConn).CloseWrite()
			}()
			io.CopyN(conn, server, 4)
			server.Read(make([]byte, 1))
		}
	})
	c := harness.StartCluster(ctx, t)
	setDevice(ctx, c, "direct", "lpd://"+port+"/q")
	setDevice(ctx, c, "lossy", "lpd://"+lossy+"/q")
	if j := printText(ctx, c, harness.TextOf("direct", "first", 2, 1)); j.State != "completed" {
		t.Errorf("%+v", j)
	}
	if j := printText(ctx, c, harness.TextOf("lossy", "second", 3, 1)); j.Reason != "in-doubt" || j.Printed != 0 {
		t.Errorf("%+v", j)
	}
	if pages, err := paper.Wait(ctx, func(pages []emulator.Page) bool { return len(pages) >= 5 }); err != nil || len(pages) != 5 {
		t.Errorf("%d pages, %v", len(pages), err)
	}
}
