package windows

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
	"printq/printer/codec/escpos"
)

// A checkout is a cluster with a site whose printer is on a serial line.
type checkout struct {
	*harness.Cluster
	line *serialLine
}

func (c checkout) addPrinter(ctx context.Context, name, address string) harness.Outcome {
	return harness.Command(ctx, c.T, "printer", "add", name, address, "--site", "shop", "--server", c.Leader(ctx).Addr)
}

func (c checkout) mustAddPrinter(ctx context.Context, name, address string) {
	c.T.Helper()
	if out := c.addPrinter(ctx, name, address); out.Code != 0 {
		c.T.Fatalf("add %s: %+v", address, out)
	}
}

type sale struct {
	job     uint64
	receipt []byte
}

// sell submits a unique receipt with images of 18 KiB each.
func (c checkout) sell(ctx context.Context, printer string, images int) sale {
	c.T.Helper()
	receipt := []byte(escpos.Reset + rand.Text() + "\n")
	for range images {
		receipt = append(receipt, "\x1dv0\x00\x48\x00\x00\x01"...)
		for i := range 72 * 256 {
			receipt = append(receipt, byte(i%257))
		}
	}
	receipt = append(receipt, escpos.Cut...)
	d := &harness.Document{Printer: printer, Name: "receipt", Key: rand.Text(), Copies: 1, Data: harness.InMemory(receipt)}
	d.Pages = []harness.Body{d.Data}
	c.MustSubmit(ctx, c.Client, d)
	return sale{d.Job, receipt}
}

func (c checkout) await(ctx context.Context, s sale, wanted func(*api.Job) bool) *api.Job {
	c.T.Helper()
	job, err := c.WaitJob(ctx, s.job, wanted)
	if err != nil {
		c.T.Fatalf("%v: %+v", err, job)
	}
	return job
}

func (c checkout) awaitReason(ctx context.Context, s sale, reason string) {
	c.T.Helper()
	c.T.Log(c.await(ctx, s, func(j *api.Job) bool { return strings.Contains(j.Waits, reason) }).Waits)
}

// wantReceipt waits until a receipt is confirmed as the nth on the roll, and the port is free for other programs.
func (c checkout) wantReceipt(ctx context.Context, s sale, n int) {
	c.T.Helper()
	job, roll := c.await(ctx, s, harness.Ended), c.line.Pages()
	if job.Output != "confirmed" || len(roll) != n || !bytes.Equal(roll[n-1].Data, s.receipt) {
		c.T.Fatalf("want this job as receipt %d, got %d receipts: %+v", n, len(roll), job)
	}
	harness.Until(ctx, c.T, "the port is released", c.line.released)
}

func (c checkout) cancel(ctx context.Context, s sale) {
	c.T.Helper()
	c.Post(ctx, fmt.Sprintf("/v1/jobs/%d/cancel", s.job))
	if job := c.await(ctx, s, harness.Ended); job.State != "canceled" || job.Output == "confirmed" {
		c.T.Fatalf("after the cancel: %+v", job)
	}
}

func TestCOMPort(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	unplug := till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "com40:?status=escpos&baud=115200&flow=rtscts")
	harness.WantFailure(t, c.addPrinter(ctx, "twin", `\\.\COM40`), 5, "printer till")
	c.wantReceipt(ctx, c.sell(ctx, "till", 0), 1)

	t.Log("a second URI for the port")
	c.mustAddPrinter(ctx, "twin", "file:/com40?status=escpos")
	refused := c.sell(ctx, "twin", 0)
	c.awaitReason(ctx, refused, "of printer till")
	c.awaitReason(ctx, refused, "printq printer rm twin")
	c.cancel(ctx, refused)

	t.Log("no paper")
	c.line.PaperOut()
	s := c.sell(ctx, "till", 0)
	c.awaitReason(ctx, s, "paper")
	c.line.PaperIn()
	c.wantReceipt(ctx, s, 2)

	t.Log("a large job at a printer that stops reading")
	c.line.limit.Store(c.line.received.Load() + 5000)
	s = c.sell(ctx, "till", 16)
	c.awaitReason(ctx, s, "taken no data")
	if line, err := unix.IoctlGetTermios(c.line.fd, unix.TCGETS); err != nil || line.Cflag&(unix.CBAUD|unix.CRTSCTS) != unix.B115200|unix.CRTSCTS {
		t.Errorf("baud or flow is wrong: %+v, %v", line, err)
	}
	c.line.limit.Store(noLimit)
	c.wantReceipt(ctx, s, 3)

	t.Log("unplugged")
	unplug()
	s = c.sell(ctx, "till", 0)
	c.awaitReason(ctx, s, "unplugged")
	c.cancel(ctx, s)
	unplug = till.Plug("COM40", c.line.path)
	c.wantReceipt(ctx, c.sell(ctx, "till", 0), 4)

	t.Log("busy") // Wine lets programs share a terminal, but refuses a folder with the error of a busy port.
	unplug()
	unplug = till.Plug("COM40", t.TempDir())
	s = c.sell(ctx, "till", 0)
	c.awaitReason(ctx, s, "another program is using it")
	harness.Until(ctx, t, "the alarm is raised", func() bool {
		stopped, _ := c.Metric(ctx, "printq_printers_stopped_with_jobs")
		return stopped == 1
	})
	unplug()
	unplug = till.Plug("COM40", c.line.path)
	c.wantReceipt(ctx, s, 5)

	t.Log("unplugged during a job")
	limit := c.line.received.Load() + 20_000
	c.line.limit.Store(limit)
	s = c.sell(ctx, "till", 8)
	harness.Until(ctx, t, "the printer has a part", func() bool { return c.line.received.Load() >= limit })
	unplug()
	c.line.terminal.Close()
	if job := c.await(ctx, s, func(j *api.Job) bool { return j.InDoubt != nil || strings.Contains(j.Waits, "unplugged") }); job.Printed != 0 {
		t.Errorf("the torn receipt counts as printed: %+v", job)
	}
}

func TestCancelAtAStalledCOMPort(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1", "--device-path", "com40:").Enroll(ctx)
	till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "file:COM40?status=escpos")
	c.line.limit.Store(5000)
	s := c.sell(ctx, "till", 8)
	c.awaitReason(ctx, s, "taken no data")
	c.cancel(ctx, s)
	harness.Until(ctx, t, "the port is released", c.line.released)
	c.line.limit.Store(noLimit)
	c.wantReceipt(ctx, c.sell(ctx, "till", 0), 2)
	if size := len(c.line.Pages()[0].Data); size > len(s.receipt)/2 {
		t.Errorf("the canceled receipt has %d bytes on the roll", size)
	}
}

func TestCheckAtACOMPort(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 2*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "COM40?speaks=escpos")
	check := exec.CommandContext(ctx, harness.Program(), "printer", "check", "till", "--server", c.Leader(ctx).Addr, "--record", filepath.Join(t.TempDir(), "record"))
	keyboard, _ := check.StdinPipe() // these fail only after Start
	screen, _ := check.StderrPipe()
	var report strings.Builder
	check.Stdout = &report
	if err := check.Start(); err != nil {
		t.Fatal(err)
	}
	person := owner{printer: c.line.JetDirect}
	for lines, question := bufio.NewScanner(screen), ""; lines.Scan(); {
		t.Log(lines.Text())
		if question += lines.Text(); strings.HasPrefix(lines.Text(), "[") {
			fmt.Fprintln(keyboard, person.answer(ctx, question))
			question = ""
		}
	}
	if err := check.Wait(); err != nil || !strings.Contains(report.String(), "status=escpos") {
		t.Errorf("%v:\n%s", err, &report)
	}
	harness.Until(ctx, t, "the port is released", c.line.released)
}

// An owner stands at the printer during a check, and skips the optional steps.
type owner struct {
	printer *emulator.JetDirect
	taken   int // receipts
}

func (o *owner) answer(ctx context.Context, question string) (numbers string) {
	switch {
	case strings.Contains(question, "Which numbers"):
		due := o.taken + 1 + strings.Count(question, "two receipts")
		roll, _ := o.printer.Wait(ctx, func(roll []emulator.Page) bool { return len(roll) >= due })
		for ; o.taken < len(roll); o.taken++ {
			numbers += strings.TrimPrefix(regexp.MustCompile(`number \d+`).FindString(string(roll[o.taken].Data)), "number")
		}
		return numbers
	case strings.Contains(question, "yes or no"):
		return "no"
	case strings.Contains(question, "skip"):
		return "skip"
	}
	return ""
}

func TestDevicePaths(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	c := checkout{Cluster: harness.StartSingle(ctx, t)}
	if err := os.Mkdir(till.DriveC("my out"), 0o700); err != nil {
		t.Fatal(err)
	}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1", "--device-path", `c:\MY OUT`, "--device-path", `\\.\COM41`, "--device-path", "/usb").Enroll(ctx)
	for i, test := range []struct{ address, reason string }{
		{"COM41", "unplugged"},
		{"file:/usb/0000-0000", "unplugged"},
		{"COM410", `add "COM410" to device-path in site.toml`},
		{`C:\my out\..\roll`, `add "C:/roll" to device-path in site.toml`},
		{`C:\my out\NUL`, "--device-path"},
		{"/dev/usb/lp40", "runs Windows"},
	} {
		c.mustAddPrinter(ctx, fmt.Sprint("p", i), test.address+"?speaks=escpos")
		c.awaitReason(ctx, c.sell(ctx, fmt.Sprint("p", i), 0), test.reason)
	}
	c.mustAddPrinter(ctx, "file", `C:\my out\roll?speaks=escpos`)
	s := c.sell(ctx, "file", 0)
	c.await(ctx, s, harness.Ended)
	if got, err := os.ReadFile(till.DriveC("my out", "roll")); !bytes.Equal(got, s.receipt) {
		t.Errorf("the file has %q, %v", got, err)
	}
}

func TestListPorts(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, time.Minute)
	till.Run(till.Command(ctx, "reg", "add", `HKLM\HARDWARE\DEVICEMAP\SERIALCOMM`, "/v", `\Device\VCP0`, "/d", "COM40", "/f"))
	out := till.Run(till.Printq(ctx, "site", "ports"))
	if out.Code != 0 || !strings.Contains(out.Stdout, "file:/COM40") || !strings.Contains(out.Stderr, "USB Printing Support") {
		t.Errorf("%+v", out)
	}
}
