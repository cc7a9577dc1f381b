package windows

import (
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

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
	"printq/integration/testsize"
)

// submitUnknown submits a document in a language that printq does not know.
func (c checkout) submitUnknown(ctx context.Context, size int) sale {
	c.T.Helper()
	return c.submitUnknownTo(ctx, "till", size)
}

func (c checkout) submitUnknownTo(ctx context.Context, printer string, size int) sale {
	c.T.Helper()
	data := []byte(strings.Repeat("\x01\x00\x02\x00", size/4))
	d := &harness.Document{Printer: printer, Name: "unknown", Key: rand.Text(), Copies: 1, Data: harness.InMemory(data)}
	d.Pages = []harness.Body{d.Data}
	c.MustSubmit(ctx, c.Client, d)
	return sale{d.Job, data}
}

// cutOffUnknown cancels such a document while the printer reads it slowly.
func (c checkout) cutOffUnknown(ctx context.Context, beforeCancel ...func()) {
	c.T.Helper()
	c.line.limit.Store(1)
	s := c.submitUnknown(ctx, 300_000) // printq finishes a document of up to 256 KiB
	harness.Until(ctx, c.T, "the printer has a part", func() bool { return c.line.received.Load() > 0 })
	go func() {
		for ; c.T.Context().Err() == nil; time.Sleep(time.Second) {
			c.line.limit.Add(4000)
		}
	}()
	for _, step := range beforeCancel {
		step()
	}
	c.cancel(ctx, s)
	c.line.limit.Store(noLimit)
	harness.Until(ctx, c.T, "the port is released", c.line.released)
	if c.line.received.Load() > 230_000 {
		c.T.Fatal("the canceled document was finished")
	}
}

func (c checkout) run(ctx context.Context, args ...string) string {
	c.T.Helper()
	out := harness.Command(ctx, c.T, append(args, "--server", c.Leader(ctx).Addr)...)
	if out.Code != 0 {
		c.T.Fatalf("%s: %+v", args, out)
	}
	return out.Stdout
}

// confirmRestart runs the command that printq printer show suggests.
func (c checkout) confirmRestart(ctx context.Context) string {
	c.T.Helper()
	shown := c.run(ctx, "printer", "show", "till")
	command := regexp.MustCompile(`printer resume till --restarted \d+`).FindString(shown)
	if command == "" {
		c.T.Fatalf("no command confirms the restart:\n%s", shown)
	}
	return c.run(ctx, strings.Fields(command)...)
}

func (c checkout) wantCompleted(ctx context.Context, s sale) {
	c.T.Helper()
	if job := c.await(ctx, s, harness.Ended); job.State != "completed" {
		c.T.Fatalf("%+v", job)
	}
}

func TestUnknownLanguageNeedsARestart(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 3*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	till.Plug("COM40", c.line.path)
	if out := c.addPrinter(ctx, "till", "LPT1:"); out.Code == 0 || !strings.Contains(out.Stderr, "Parallel ports") {
		t.Errorf("add a parallel port: %+v", out)
	}
	c.mustAddPrinter(ctx, "till", "file:COM40")
	c.cutOffUnknown(ctx)
	next := c.submitUnknown(ctx, 400)
	c.awaitReason(ctx, next, "printq printer resume till")
	harness.Until(ctx, t, "the alarm is raised", func() bool {
		stopped, _ := c.Metric(ctx, "printq_printers_stopped_with_jobs")
		return stopped == 1
	})
	t.Log(c.run(ctx, "printer", "show", "till"))
	c.confirmRestart(ctx)
	c.wantCompleted(ctx, next)
}

// A member's own port follows the same rule. Its device stays stopped while the rest of the pool prints.
func TestRestartInAPool(t *testing.T) {
	testsize.NeedFull(t, "the cancel takes ten seconds")
	t.Parallel()
	ctx := harness.Within(t, 3*time.Minute)
	line, spare := newSerialLine(t), filepath.Join(t.TempDir(), "spare")
	c := checkout{harness.StartSingle(ctx, t, "--device-path", line.path, "--device-path", spare), line}
	c.run(ctx, "printer", "add", "till", "file:"+line.path)
	c.cutOffUnknown(ctx)
	next := c.submitUnknown(ctx, 400)
	c.awaitReason(ctx, next, "printq printer resume till")
	c.run(ctx, "printer", "edit", "till", "--device", "file:"+line.path, "--device", "file:"+spare)
	c.wantCompleted(ctx, next)
	for range 20 {
		if shown := c.run(ctx, "printer", "show", "till"); !strings.Contains(shown, "restart-needed") {
			t.Fatalf("the device has lost its reason:\n%s", shown)
		}
		time.Sleep(200 * time.Millisecond)
	}
	t.Log(c.run(ctx, "printer", "show", "till"))
	before := line.received.Load()
	c.confirmRestart(ctx)
	harness.Until(ctx, t, "the port prints again", func() bool {
		c.wantCompleted(ctx, c.submitUnknown(ctx, 400))
		return line.received.Load() > before
	})
}

func TestInterruptedJobKeepsItsTurn(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 3*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	agent := siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "file:COM40")
	c.line.limit.Store(1)
	first, second := c.submitUnknown(ctx, 100_000), c.submitUnknown(ctx, 400)
	c.awaitReason(ctx, first, "taken no data")
	agent.Kill()
	c.line.limit.Store(noLimit)
	agent.Start()
	c.awaitReason(ctx, second, "needs a restart")
	c.run(ctx, "job", "resolve", fmt.Sprint(first.job), "--came-out", "0")
	c.await(ctx, first, func(j *api.Job) bool { return j.State == "stopped" })
	if answer := c.confirmRestart(ctx); strings.Contains(answer, "restart") {
		t.Errorf("the answer asks for another restart: %s", answer)
	}
	c.wantCompleted(ctx, second)
	if job := c.await(ctx, first, func(*api.Job) bool { return true }); job.State != "completed" {
		t.Errorf("the first job was overtaken: %+v", job)
	}
}

// A pseudo-terminal hides its queue, as a serial adapter may.
func TestCancelKeepsSentJobsInThePort(t *testing.T) {
	t.Parallel()
	till := wine.New(t)
	ctx := harness.Within(t, 3*time.Minute)
	c := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}
	siteagent.New(c.Cluster, till, "shop", "--device-net", "127.0.0.1").Enroll(ctx)
	c.line.limit.Store(0)
	till.Plug("COM40", c.line.path)
	c.mustAddPrinter(ctx, "till", "file:COM40")
	const size = 10_000
	c.wantCompleted(ctx, c.submitUnknown(ctx, size))
	blocked := c.submitUnknown(ctx, 100_000)
	c.awaitReason(ctx, blocked, "taken no data")
	c.cancel(ctx, blocked)
	harness.Until(ctx, t, "the port is released", c.line.released)
	c.line.limit.Store(noLimit)
	harness.Until(ctx, t, "the first job has arrived", func() bool { return c.line.received.Load() >= size })
}

// At a Linux site, two printers may take turns at one port.
func TestLinkToATornPortNeedsARestart(t *testing.T) {
	testsize.NeedFull(t, "the cancel takes ten seconds")
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c, link := checkout{harness.StartSingle(ctx, t), newSerialLine(t)}, filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(c.line.path, link); err != nil {
		t.Fatal(err)
	}
	siteagent.New(c.Cluster, linuxComputer{harness.NewLauncher(t)}, "shop", "--device-net", "127.0.0.1", "--device-path", c.line.path, "--device-path", link).Enroll(ctx)
	c.mustAddPrinter(ctx, "till", "file:"+c.line.path)
	c.mustAddPrinter(ctx, "link", "file:"+link)
	c.line.limit.Store(noLimit)
	c.wantCompleted(ctx, c.submitUnknownTo(ctx, "link", 400))
	harness.Until(ctx, t, "the printer has that job", func() bool { return c.line.received.CompareAndSwap(400, 0) })
	var next sale
	c.cutOffUnknown(ctx, func() { next = c.submitUnknownTo(ctx, "link", 400) })
	job := c.await(ctx, next, func(j *api.Job) bool { return harness.Ended(j) || strings.Contains(j.Waits, "needs a restart") })
	if job.State == "completed" {
		t.Error("the job followed the one that was cut off")
	}
}

type linuxComputer struct{ harness.Launcher }

func (linuxComputer) Path(path string) string { return path }

func (linuxComputer) Printq(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, harness.Program(), args...)
}
