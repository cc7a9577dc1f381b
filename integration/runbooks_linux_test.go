package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// A site is the cluster of "Start" with a printer, at which one job waits.
type site struct {
	*walk
	members map[string]*harness.Process
	printer *emulator.IPP
}

func newSite(ctx context.Context, t *testing.T) *site {
	const printer = "10.0.0.9"
	s := &site{printer: emulator.NewIPP(emulator.IPPOptions{PageTime: time.Millisecond})}
	s.walk, s.members = startByTheBook(ctx, t, printer)
	t.Cleanup(func() { s.printer.Close() })
	go s.printer.Serve(s.listen(s.byAddr[printer], printer+":631"))
	s.take(s.byAddr[computer], `printq printer set office --device ipp://10.0.0.9/ipp/print
		printq printer pause office
		echo wristband | printq submit - -p office`)
	return s
}

// lose kills members, and deletes their data.
func (s *site) lose(addrs ...string) {
	for _, addr := range addrs {
		s.members[addr].Kill()
		s.take(s.byAddr[addr], "rm -r /var/lib/printq")
	}
}

// follow takes the steps of a section. It starts the lines that printq member add prints on the two other machines.
func (s *site) follow(page, title string, least int) {
	others := []string{"10.0.0.2", "10.0.0.3"}
	for _, step := range stepsOf(s.t, "../docs/operating/"+page, title, least) {
		at := s.byAddr[strings.Replace(step.on, "your computer", computer, 1)]
		switch {
		case strings.HasPrefix(step.command, "printq serve"):
			s.serve(at, step.command)
		case strings.HasSuffix(step.command, "token confirm"):
			s.take(at, step.command+" --yes")
		case step.command == "printq member add":
			s.serve(s.byAddr[others[0]], strings.TrimSpace(s.take(at, step.command)))
			others = others[1:]
		default:
			s.take(at, step.command)
		}
	}
}

// goOn takes the last steps of both runbooks, and checks that the cluster is whole again and prints the job once.
func (s *site) goOn() {
	s.follow("restore.md", "## Resume printing\n", 6)
	s.take(s.byAddr[computer], "printq printer resume office")
	harness.Until(s.ctx, s.t, "there are three voters, and the job is completed", func() bool {
		return strings.Contains(s.ask("printq status"), "1 more may fail") && strings.Contains(s.ask("printq job show 1"), "completed")
	})
	if pages := s.printer.Pages(); len(pages) != 1 {
		s.t.Errorf("%d pages came out", len(pages))
	}
}

// restore makes a backup, loses all members, and restores it.
func (s *site) restore() {
	if _, ok := harness.LookPath("age-keygen"); !ok {
		harness.Missing(s.t, "PRINTQ_AGE", "age is not installed")
	}
	s.follow("backup.md", "## Back up\n", 4)
	s.lose("10.0.0.1", "10.0.0.2", "10.0.0.3")
	s.take(s.byAddr[computer], fmt.Sprintf("cp printq.backup key.txt %s", s.byAddr["10.0.0.1"].home))
	s.follow("restore.md", "## Restore a backup\n", 2)
}

// TestRestoreRunbook restores a backup. The computer's sign-in has to survive that.
func TestRestoreRunbook(t *testing.T) {
	t.Parallel()
	s := newSite(harness.Within(t, time.Minute), t)
	s.restore()
	s.goOn()
}

// TestRecoverRunbook loses two members, and goes on from the third.
func TestRecoverRunbook(t *testing.T) {
	t.Parallel()
	s := newSite(harness.Within(t, time.Minute), t)
	harness.Until(s.ctx, t, "the survivor has the job", func() bool { return strings.Contains(s.ask("printq --server 10.0.0.1 jobs"), "office") })
	s.lose("10.0.0.2", "10.0.0.3")
	s.follow("restore.md", "## Print an urgent document without a quorum\n", 2)
	if saved := s.take(s.byAddr[computer], "cat job-1"); saved != "wristband\n" {
		t.Errorf("the saved document is %q", saved)
	}
	s.members["10.0.0.1"].Terminate()
	harness.Until(s.ctx, t, "the survivor has stopped", func() bool { return !s.members["10.0.0.1"].Running() })
	s.follow("restore.md", "## Recover from one survivor\n", 2)
	s.goOn()
}
