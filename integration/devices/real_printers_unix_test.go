//go:build unix

package devices

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/cups"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/render/rendertest"
)

// missing skips a test, unless the environment says that what it needs has to be there.
func missing(t *testing.T, what string) {
	t.Helper()
	if os.Getenv("PRINTQ_CUPS") == "required" {
		t.Fatal(what)
	}
	t.Skip(what)
}

// TestCUPSPrints has CUPS's own scheduler as the printer, with an emulated printer behind it, whose paper is the witness. The leader is
// killed in the middle of a job; the job is found again at the scheduler, and printed once.
func TestCUPSPrints(t *testing.T) {
	t.Parallel()
	program, err := cups.Find()
	if err != nil {
		missing(t, err.Error())
	}
	ctx := harness.Within(t, 60*time.Second)
	p := press.Socket(t, "behind", "", press.Small(emulator.Options{PJL: emulator.PJLSkipped}, 30*time.Millisecond), false)
	daemon, err := cups.New(ctx, program)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if log, err := os.ReadFile(filepath.Join(daemon.Dir, "error_log")); err == nil && t.Failed() {
			t.Logf("cupsd: %s", log)
		}
		if err := daemon.End(); err != nil {
			t.Error(err)
		}
	})
	if _, err := daemon.Tool(ctx, "lpadmin", "-p", "q", "-E", "-v", p.URI); err != nil {
		t.Fatal(err)
	}
	c := harness.StartCluster(ctx, t)
	p.Name, p.URI = "cups", "ipp://"+daemon.Addr+"/printers/q"
	p.Make(ctx, c)
	for _, pages := range []int{3, 40, 5} {
		p.Submit(ctx, c, pages)
	}
	if _, err := c.WaitJob(ctx, p.Jobs[1], func(j *api.Job) bool { return len(j.Attempts) > 0 && j.Attempts[0].Remote != "" }); err != nil {
		t.Fatal(err)
	}
	for len(p.Pages()) < 10 && ctx.Err() == nil {
		harness.Sleep(ctx, 5*time.Millisecond)
	}
	leader := c.Leader(ctx)
	killed := time.Now()
	c.Kill(leader)
	held := p.Settle(ctx, c)
	t.Logf("member %d led and was killed with some 10 of 48 pages out; all jobs were over after %v", leader.ID, harness.Since(killed))
	if len(held) > 0 {
		t.Errorf("jobs are held, the first with %+v", held[0].InDoubt)
	}
	tally, wrong := p.Verdict(p.Pages())
	if !tally.Perfect() {
		wrong = append(wrong, tally.String())
	}
	for _, w := range wrong {
		t.Error(w)
	}
	c.Start(leader)
	c.Ready(ctx, leader)
	c.CompareLogs(ctx)

	// The raw queue reports one impression for a file, whatever its pages.
	before, d := len(p.Pages()), harness.TextOf(p.Name, "three", 1, 1)
	d.Data = harness.InMemory(rendertest.PDF("", "", ""))
	if _, err := d.Send(ctx, c.Client); err != nil {
		t.Fatal(err)
	}
	j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return harness.Ended(j) || j.InDoubt != nil })
	if err != nil || j.State != "completed" || j.Output != "sent" || j.InDoubt != nil || len(p.Pages()) != before+1 {
		t.Errorf("a PDF of three pages: %+v, %v, %d documents at the printer", j, err, len(p.Pages())-before)
	}
}

// eveningPrinter is ippeveprinter, CUPS's sample of a printer, and the folder where it keeps what it got. It needs so long for each job.
func eveningPrinter(ctx context.Context, t *testing.T, takes time.Duration, formats string, impressions int) (uri, kept string) {
	t.Helper()
	program, err := exec.LookPath("ippeveprinter")
	if err != nil {
		missing(t, "ippeveprinter is not installed (Debian: cups-ipp-utils)")
	}
	if _, err := os.Stat("/run/avahi-daemon/socket"); err != nil {
		missing(t, "ippeveprinter does not start without avahi-daemon, and that not without dbus-daemon: neither is running")
	}
	kept = t.TempDir()
	command := filepath.Join(t.TempDir(), "print")
	script := fmt.Sprintf("#!/bin/sh\nsleep %.1f\necho 'ATTR: job-impressions-completed=%d' >&2\n", takes.Seconds(), impressions)
	if err := os.WriteFile(command, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	addr := harness.FreeAddrs(t, 1)[0]
	_, port, _ := net.SplitHostPort(addr)
	eve := exec.Command(program, "-c", command, "-k", "-r", "off", "-n", "localhost", "-d", kept,
		"-f", formats, "-p", port, "printq "+port)
	var said bytes.Buffer
	eve.Stdout, eve.Stderr = &said, &said
	if err := eve.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = eve.Process.Kill()
		_ = eve.Wait()
		if t.Failed() {
			t.Log(said.String())
		}
	})
	harness.Until(ctx, t, "ippeveprinter listens", func() bool {
		conn, err := net.Dial("tcp", "localhost:"+port)
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
	return "ipp://localhost:" + port + "/ipp/print", kept
}

// TestEvePrints prints a PDF and a raster on CUPS's sample printer. The leader dies while it prints; what the printer keeps is each
// document, once.
func TestEvePrints(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	uri, kept := eveningPrinter(ctx, t, 2*time.Second, "application/pdf,image/pwg-raster", 1)
	c := harness.StartCluster(ctx, t)
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/eve", api.PrinterSettings{Device: uri}, nil); err != nil {
		t.Fatal(err)
	}
	documents := map[string]*harness.Document{".pdf": onePagePDF("eve"), ".pwg": onePageRaster("eve")}
	for _, ext := range []string{".pdf", ".pwg"} {
		d := documents[ext]
		if _, err := d.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
		harness.Until(ctx, t, "the printer has the document", func() bool {
			names, _ := filepath.Glob(filepath.Join(kept, "*"+ext))
			return len(names) == 1
		})
		harness.Until(ctx, t, "the log says so, or the job would be in doubt", func() bool {
			_, events, err := c.Do(ctx, &harness.Request{Method: http.MethodGet, Path: fmt.Sprintf("/v1/jobs/%d/events", d.Job)})
			return err == nil && bytes.Contains(events, []byte(`"sent":`))
		})
		leader := c.Leader(ctx)
		c.Kill(leader)
		if j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" }); err != nil || j.State != "completed" {
			t.Errorf("%s: %+v, %v", ext, j, err)
		}
		c.Start(leader)
		c.Ready(ctx, leader)
	}
	for ext, d := range documents {
		names, err := filepath.Glob(filepath.Join(kept, "*"+ext))
		if err != nil || len(names) != 1 {
			t.Errorf("the printer kept %q, %v", names, err)
			continue
		}
		if err := harness.CompareBodies(d.Data, harness.InFile(names[0], d.Data.Size)); err != nil {
			t.Errorf("%s: %v", names[0], err)
		}
	}
	c.CompareLogs(ctx)
}

func whole(printer, name string, data []byte) *harness.Document {
	d := harness.PDFLike(printer, name, 0, 0)
	d.Data = harness.InMemory(data)
	d.Pages = []harness.Body{d.Data}
	return d
}

// onePagePDF is a page that is blank.
func onePagePDF(printer string) *harness.Document {
	var b strings.Builder
	b.WriteString("%PDF-1.4\n")
	var at []int
	for i, object := range []string{
		"<</Type/Catalog/Pages 2 0 R>>", "<</Type/Pages/Kids[3 0 R]/Count 1>>", "<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]>>",
	} {
		at = append(at, b.Len())
		fmt.Fprintf(&b, "%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	xref := b.Len()
	b.WriteString("xref\n0 4\n0000000000 65535 f \n")
	for _, n := range at {
		fmt.Fprintf(&b, "%010d 00000 n \n", n)
	}
	fmt.Fprintf(&b, "trailer<</Size 4/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", xref)
	return whole(printer, "a page", []byte(b.String()))
}

// onePageRaster is a page of PWG raster.
func onePageRaster(printer string) *harness.Document {
	return whole(printer, "a picture", slices.Concat([]byte("RaS2"), harness.RasterPage(8, 8)))
}
