//go:build unix

package devices

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A checkup is printq printer check at an emulated printer, with a person who reads its output and sees the paper.
type checkup struct {
	*testing.T
	ctx     context.Context
	cluster *harness.Cluster
	printer string
	jet     *emulator.Engine
	record  string

	cmd      *exec.Cmd
	keyboard io.Writer
	screen   *bufio.Scanner
	heard    strings.Builder
	stdout   bytes.Buffer
	read     int // pages that the person has looked at
}

// startCheckup adds a printer, and starts its check through a follower.
func startCheckup(ctx context.Context, t *testing.T, c *harness.Cluster, name, options string, o emulator.Options) *checkup {
	p, jet := press.JetDirect(t, name, options, press.Small(o, 20*time.Millisecond), false)
	p.Make(ctx, c)
	return checkupOf(ctx, t, c, name, &jet.Engine)
}

// checkupOf starts the check of a printer that exists.
func checkupOf(ctx context.Context, t *testing.T, c *harness.Cluster, name string, jet *emulator.Engine) *checkup {
	x := &checkup{T: t, ctx: ctx, cluster: c, printer: name, jet: jet, record: filepath.Join(t.TempDir(), "record.json")}
	follower := c.Others(c.Leader(ctx))[0]
	x.cmd = exec.CommandContext(ctx, harness.Program(), "--server", follower.Addr, "printer", "check", name, "--record", x.record)
	x.cmd.Stdout = &x.stdout
	x.keyboard, _ = x.cmd.StdinPipe() // these fail only after Start
	screen, _ := x.cmd.StderrPipe()
	x.screen = bufio.NewScanner(screen)
	if err := x.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { x.cmd.Process.Kill(); x.cmd.Wait() })
	return x
}

// question returns the text up to the next prompt; "" if the command has ended.
func (x *checkup) question() (text string) {
	for x.screen.Scan() {
		line := x.screen.Text()
		fmt.Fprintln(&x.heard, line)
		if text += line + "\n"; strings.HasPrefix(line, "[") {
			return text
		}
	}
	return ""
}

var (
	sheetNumber = regexp.MustCompile(`number (\d+)`)
	twoSheets   = regexp.MustCompile(`two pages|two labels|label is printed twice`)
)

// obey answers a question truthfully, and skips the steps that may be skipped.
func (x *checkup) obey(question string) {
	answer := ""
	switch {
	case strings.Contains(question, "Which numbers"):
		due := x.read + 1 + len(twoSheets.FindAllString(question, 1))
		paper, _ := x.jet.Wait(x.ctx, func(paper []emulator.Page) bool { return len(paper) >= due })
		for _, page := range paper[x.read:] {
			for _, m := range sheetNumber.FindAllSubmatch(page.Data, -1) {
				answer += string(m[1]) + " "
			}
		}
		x.read = len(paper)
	case strings.Contains(question, "Turn the printer on, load"):
		answer = "all"
	case strings.Contains(question, "yes or no"):
		answer = "no"
	case strings.Contains(question, "skip"):
		answer = "skip"
	}
	fmt.Fprintf(x.keyboard, "%s\r\n", answer)
}

// untilPaper goes on until a sheet has come out. Then it submits a job, which has to wait, and returns that and the check.
func (x *checkup) untilPaper() (waiting, check uint64) {
	for q := x.question(); !strings.Contains(q, "Which numbers"); q = x.question() {
		if q == "" {
			x.Fatalf("the command has ended:\n%s", &x.heard)
		}
		x.obey(q)
	}
	x.jet.Wait(x.ctx, func(paper []emulator.Page) bool { return len(paper) > 0 })
	d := harness.TextOf(x.printer, "waiting", 1, 1)
	job, err := d.Send(x.ctx, x.cluster.Client)
	if err != nil {
		x.Fatal(err)
	}
	_, hint, _ := strings.Cut(job.Waits, "printq job cancel ")
	if _, err := fmt.Sscan(hint, &check); err != nil || job.State != "pending" {
		x.Fatalf("a job behind the check is %s: %s", job.State, job.Waits)
	}
	return job.ID, check
}

// ends waits for the command, and checks its exit code and that it has said something.
func (x *checkup) ends(code int, says ...string) {
	x.Helper()
	for q := x.question(); q != ""; q = x.question() {
		if code == 0 {
			x.obey(q)
		}
	}
	x.cmd.Wait()
	all := x.heard.String() + x.stdout.String()
	if x.cmd.ProcessState.ExitCode() != code || slices.ContainsFunc(says, func(s string) bool { return !strings.Contains(all, s) }) {
		x.Errorf("exit code %d, want %d and %q:\n%s", x.cmd.ProcessState.ExitCode(), code, says, all)
	}
}

// frees checks how the check's job has ended, and that the job behind it has printed once, after all sheets of the check.
func (x *checkup) frees(via *harness.Client, waiting, check uint64, state, reason string) {
	x.Helper()
	j, err := via.WaitJob(x.ctx, check, harness.Ended)
	if err != nil || j.State != state || j.Reason != reason || j.InDoubt != nil || len(j.Attempts) != 1 {
		x.Fatalf("the check is %+v, %v", j, err)
	}
	if j, err := via.WaitJob(x.ctx, waiting, func(j *api.Job) bool { return harness.Ended(j) || j.State == "held" }); err != nil || j.State != "completed" {
		x.Fatalf("the next job is %+v, %v", j, err)
	}
	isJob := func(p emulator.Page) bool { return bytes.Contains(p.Data, []byte("waiting")) }
	paper, _ := x.jet.Wait(x.ctx, func(paper []emulator.Page) bool { return slices.ContainsFunc(paper, isJob) })
	if at := slices.IndexFunc(paper, isJob); at < 1 || at != len(paper)-1 {
		x.Errorf("the job is sheet %d of %d", at+1, len(paper))
	}
}

func (x *checkup) hasRecord(want bool) {
	x.Helper()
	if _, err := os.Stat(x.record); (err == nil) != want {
		x.Fatalf("the record: %v", err)
	}
	if out := harness.Command(x.ctx, x.T, "printer", "check", "--replay", x.record); want && (out.Code != 0 || !regexp.MustCompile(`(?m)^(verdict|promise) `).MatchString(out.Stdout)) {
		x.Errorf("replay: %+v", out)
	}
}

func TestPrinterCheck(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 4*time.Minute)
	c := harness.StartCluster(ctx, t)
	const aborted = 9 // the exit code

	// This one takes half a minute, so the others run meanwhile.
	abandoned := startCheckup(ctx, t, c, "abandoned", "", emulator.Options{})
	behindAbandoned, abandonedCheck := abandoned.untilPaper()
	abandoned.cmd.Process.Kill()

	t.Run("to the end", func(t *testing.T) {
		x := startCheckup(ctx, t, c, "whole", "", emulator.Options{})
		waiting, check := x.untilPaper()
		x.obey("Which numbers")
		x.ends(0, "serves one connection at a time")
		x.frees(c.Client, waiting, check, "completed", "job-completed-successfully")
		x.hasRecord(true)
		harness.WantFailure(t, harness.Command(ctx, t, "--server", c.Members[0].Addr, "printer", "check", "whole", "--record", x.record), 1, "exists")
	})
	t.Run("over IPP", func(t *testing.T) {
		p := press.IPP(t, "office", emulator.IPPOptions{}, false)
		p.Make(ctx, c)
		shows := func(want string) {
			out := harness.Command(ctx, t, "--server", c.Members[0].Addr, "printer", "show", "office")
			if !regexp.MustCompile(`checked +` + want).MatchString(out.Stdout) {
				t.Errorf("want %q, got %+v", want, out)
			}
		}
		shows("never")
		x := checkupOf(ctx, t, c, "office", &p.Printer.(*emulator.IPP).Engine)
		waiting, _ := x.untilPaper()
		x.obey("Which numbers")
		x.ends(0, "prints each sheet once", "A rendered page was not checked")
		if j, err := c.WaitJob(ctx, waiting, harness.Ended); err != nil || j.State != "completed" || len(p.Pages()) != 2 { // its text is rendered
			t.Fatalf("the next job is %+v, %v", j, err)
		}
		x.hasRecord(true)
		harness.Command(ctx, t, "--server", c.Members[0].Addr, "printer", "edit", "office", "--device", p.URI+"?jobs=1")
		shows(`\d{4}-.*, incomplete`)
	})
	t.Run("Ctrl-C", func(t *testing.T) {
		x := startCheckup(ctx, t, c, "canceled", "", emulator.Options{})
		waiting, check := x.untilPaper()
		x.cmd.Process.Signal(os.Interrupt)
		x.ends(aborted, "printq: the check was interrupted", "put that right", "may still come out")
		x.frees(c.Client, waiting, check, "canceled", "job-canceled-by-user")
		x.hasRecord(true)
	})
	abandoned.frees(c.Client, behindAbandoned, abandonedCheck, "aborted", "check-failed")

	t.Run("leader hangs", func(t *testing.T) {
		x := startCheckup(ctx, t, c, "hung", "", emulator.Options{})
		waiting, check := x.untilPaper()
		leader := c.Leader(ctx)
		leader.Process.Pause(t)
		x.ends(aborted, "the leader", "put that right", "may still come out", "No record was saved")
		leader.Process.Wake() // until then it keeps the printer's only connection
		x.frees(c.Client, waiting, check, "aborted", "check-interrupted")
		x.hasRecord(false)
	})
	t.Run("leader is killed", func(t *testing.T) {
		x := startCheckup(ctx, t, c, "killed", "", emulator.Options{})
		waiting, check := x.untilPaper()
		leader := c.Leader(ctx)
		c.Kill(leader)
		x.ends(aborted, "the leader")
		x.frees(c.ClientOf(c.Others(leader)...), waiting, check, "aborted", "check-interrupted")
	})
}
