package ipp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"printq/internal/connect"
	"printq/printer/device"
	"printq/printer/reach"
	"printq/queue"
)

// notInstalled skips a test, or fails it if PRINTQ_CUPS=required.
func notInstalled(t *testing.T, what string) {
	t.Helper()
	if os.Getenv("PRINTQ_CUPS") == "required" {
		t.Fatal(what)
	}
	t.Skip(what)
}

// startIPPEvePrinter starts CUPS's sample printer and returns a device for it, and the folder in which it keeps
// documents.
func startIPPEvePrinter(t *testing.T, arguments ...string) (p *Printer, spool string) {
	t.Helper()
	program, err := exec.LookPath("ippeveprinter")
	if err != nil {
		notInstalled(t, "ippeveprinter is not installed (Debian: cups-ipp-utils)")
	}
	if _, err := os.Stat("/run/avahi-daemon/socket"); err != nil {
		t.Skip("ippeveprinter needs avahi-daemon, which is not running")
	}
	port := netip.MustParseAddrPort(connect.PortsForTest(t, 1)[0]).Port()
	spool = t.TempDir()
	c := exec.Command(program, append(arguments, "-k", "-v", "-r", "off", "-n", "localhost", "-d", spool,
		"-f", "application/pdf,image/pwg-raster", "-p", fmt.Sprint(port), filepath.Base(spool)+fmt.Sprint(port))...)
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
		if t.Failed() {
			t.Log(out.String())
		}
	})
	a, err := Parse(fmt.Sprintf("ipp://localhost:%d/ipp/print", port))
	if err != nil {
		t.Fatal(err)
	}
	p = New(a, reach.Unlimited(), Options{PollMin: 20 * time.Millisecond, PollMax: 200 * time.Millisecond})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	for {
		_, err := p.Open(ctx, device.Opening{})
		if err == nil {
			return p, spool
		}
		if ctx.Err() != nil {
			t.Fatal(err)
		}
	}
}

// printCommand writes a command for ippeveprinter that reports one page after another, with a pause after each.
func printCommand(t *testing.T, pages int) string {
	t.Helper()
	command := "#!/bin/sh\n"
	for page := range pages {
		command += fmt.Sprintf("echo 'ATTR: job-impressions-completed=%d' >&2\nsleep 0.3\n", page+1)
	}
	name := filepath.Join(t.TempDir(), "print")
	if err := os.WriteFile(name, []byte(command), 0o700); err != nil {
		t.Fatal(err)
	}
	return name
}

// received returns the document that the printer keeps, or the empty string.
func received(t *testing.T, spool string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(spool, "*.pwg"))
	if err != nil || len(files) > 1 {
		t.Fatalf("documents %q, %v", files, err)
	}
	if len(files) == 0 {
		return ""
	}
	document, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(document)
}

func TestIPPEvePrinter(t *testing.T) {
	t.Parallel()
	p, spool := startIPPEvePrinter(t, "-c", printCommand(t, 3))
	s := opened(t, p)
	if s.Class != queue.WholeJob || !strings.HasPrefix(s.Identity, "urn:uuid:") || len(s.Capabilities) == 0 || s.Copies < 2 {
		t.Errorf("state %+v", s)
	}
	j := aJob()
	j.Options = map[string]string{"sides": "one-sided", "media": "iso_a4_210x297mm", "print-quality": "4"}
	id := created(t, p, j)
	if again := created(t, New(p.address, p.policy, p.options), j); again != id {
		t.Errorf("created job %s, then %s", id, again)
	}
	told := device.Sent{}
	sh := remoteJob(j, id)
	sh.Progress = func(s device.Sent) { told = s }
	if o := followed(t, p, sh); o.End != device.Completed || !o.Known || o.Out != 3 {
		t.Errorf("%+v", o)
	}
	if told.Whole != 3 || told.Out == 0 {
		t.Errorf("reported %+v", told)
	}
	if received(t, spool) != threePages {
		t.Error("the printer received a different document")
	}
	// The next leader finds the job at the printer.
	if o := followed(t, New(p.address, p.policy, p.options), remoteJob(j, id)); o.End != device.Completed || o.Known || o.Out != 2 { // it has seen no acknowledgement
		t.Errorf("followed by another member: %+v", o)
	}
	if o := followed(t, p, remoteJob(j, "77")); o.End != device.Gone {
		t.Errorf("unknown job: %+v", o)
	}
	// After a restore, the printer lists the job for the cluster that sent it, and for no other.
	for cluster, want := range map[string][]device.Trace{j.Cluster: {{Job: j.ID, Attempt: j.Attempt, Sides: 3}}, "other": nil} {
		s, err := p.Open(t.Context(), device.Opening{Cluster: "new", Recall: &queue.Recall{Cluster: cluster, Job: j.ID}})
		if err != nil || s.AllTraces || !slices.Equal(s.Traces, want) {
			t.Errorf("the traces of cluster %s: %+v, all %v: %v", cluster, s.Traces, s.AllTraces, err)
		}
	}
}

// ippeveprinter lets its print command finish before it reports the job as canceled.
func TestIPPEvePrinterCancels(t *testing.T) {
	t.Parallel()
	p, _ := startIPPEvePrinter(t, "-c", printCommand(t, 6))
	j := aJob()
	j.Units, j.Pages = 6, 6
	id := created(t, p, j)
	stop, sh := make(chan struct{}), remoteJob(j, id)
	sh.Stop = stop
	sh.Progress = func(s device.Sent) {
		if s.Out == 2 {
			close(stop)
		}
	}
	if o := followed(t, p, sh); o.End != device.Open {
		t.Errorf("stopped: %+v", o)
	}
	if o, err := p.Cancel(t.Context(), remoteJob(j, id)); err != nil || o.End != device.Canceled || o.Out < 2 {
		t.Errorf("canceled: %+v, %v", o, err)
	}
}

// ippeveprinter prints the part of a document that it received as if it were the whole. That job is never known to be
// complete.
func TestIPPEvePrinterTruncatedDocument(t *testing.T) {
	t.Parallel()
	for _, another := range []bool{false, true} {
		p, spool := startIPPEvePrinter(t, "-c", printCommand(t, 2))
		j := aJob()
		id := created(t, p, j)
		sh := remoteJob(j, id)
		sh.Document = func(context.Context) (device.Piece, int, error) {
			return device.Piece{Size: 4 << 20, Body: io.MultiReader(io.LimitReader(zeros{}, 2<<20), iotest.ErrReader(io.ErrUnexpectedEOF))}, 1, nil
		}
		if another {
			first := New(p.address, p.policy, p.options)
			w, err := first.monitor(t.Context(), sh)
			if err != nil {
				t.Fatal(err)
			}
			if err := w.sendDocument(t.Context()); err != nil {
				t.Fatal(err)
			}
			<-w.transfer.done
			w.close()
			p, sh = New(p.address, p.policy, p.options), remoteJob(j, id)
		} else if _, err := p.Follow(t.Context(), sh); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Error(err)
		}
		o := followed(t, p, sh)
		t.Logf("%+v, the printer has %d bytes", o, len(received(t, spool)))
		if o.End == device.Completed && o.Known {
			t.Errorf("%+v", o)
		}
	}
}
