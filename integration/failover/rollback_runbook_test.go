package failover

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// A rollbackBook runs the commands of a section of docs/operating/restore.md, one after the other and word by word.
type rollbackBook struct {
	c        *harness.Cluster
	machine  *harness.Member // whose data directory is /var/lib/printq
	commands []string
}

func openRollbackBook(c *harness.Cluster, title string, machine *harness.Member) *rollbackBook {
	c.T.Helper()
	text, err := os.ReadFile("../../docs/operating/restore.md")
	_, section, found := strings.Cut(string(text), "\n### "+title+"\n")
	if err != nil || !found {
		c.T.Fatalf("the runbook has no section %q: %v", title, err)
	}
	section, _, _ = strings.Cut(section, "\n##")
	b := &rollbackBook{c: c, machine: machine}
	for line := range strings.Lines(section) {
		if command, ok := strings.CutPrefix(line, "       printq "); ok {
			b.commands = append(b.commands, command)
		}
	}
	return b
}

// next runs the next command, with all members in PRINTQ_SERVER, and returns its output, which must contain the words.
func (b *rollbackBook) next(ctx context.Context, words string) string {
	b.c.T.Helper()
	args := strings.Fields(b.commands[0])
	b.commands = b.commands[1:]
	if i := slices.Index(args, "/var/lib/printq"); i >= 0 {
		args[i] = b.machine.Dir
	}
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, harness.Program(), args...)
	cmd.Dir, cmd.Stderr, cmd.Env = b.c.Dir, &stderr, append(os.Environ(), "PRINTQ_SERVER="+strings.Join(b.c.Addrs, ","))
	out, err := cmd.Output()
	if err != nil || !strings.Contains(string(out), words) {
		b.c.T.Fatalf("printq %s: %v, and no %q in:\n%s%s", args, err, words, out, &stderr)
	}
	return string(out)
}

// replace runs the last command and the line that it prints, and waits until the new member has taken the old one's place.
func (b *rollbackBook) replace(ctx context.Context) {
	c, old := b.c, b.machine
	c.T.Helper()
	line, addrs := strings.Fields(b.next(ctx, "serve --join")), harness.FreeAddrs(c.T, 2)
	if len(b.commands) > 0 {
		c.T.Errorf("these commands were not run: %q", b.commands)
	}
	m := &harness.Member{
		ID: 4, Addr: addrs[0], Peer: addrs[1], Client: harness.NewClient(addrs[0]), Invitation: line[3],
		Dir: filepath.Join(c.Dir, line[5]), Output: filepath.Join(c.T.ArtifactDir(), "member-4.log"),
	}
	c.Start(m)
	c.Members = append(c.Others(old), m)
	c.Client = c.ClientOf(c.Members...)
	c.T.Cleanup(old.Process.Kill)
	harness.Until(ctx, c.T, fmt.Sprintf("member %d has left, and the alarms are gone", old.ID), func() bool {
		v := c.Members[0].Status(ctx)
		return v != nil && len(v.Members) == 3 && v.Tolerates == 1 && len(v.Alarms) == 0
	})
}

func TestRunbookForARefusedMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	two := c.Members[1]
	c.Printer(ctx, "office", "")
	old := copyDisk(t, two)
	witness(ctx, c, two)
	c.Kill(two)
	swapDisk(t, two, old)
	wantRefusal(ctx, c, two)

	book := openRollbackBook(c, "The member is refused", two)
	book.next(ctx, "printq member replace 2")
	book.replace(ctx)
	c.Audit(ctx)
}

func TestRunbookForAQuarantinedMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c, lost, kept := fork(ctx, t)
	one := c.Members[0]
	c.Start(one)
	awaitAlarm(ctx, t, c.Members[1], "member 1 is quarantined")

	book := openRollbackBook(c, "A member is quarantined", one)
	book.next(ctx, "member 1 is quarantined")
	book.next(ctx, lost.Name)
	book.next(ctx, kept.Name)
	book.next(ctx, "")
	book.next(ctx, "2")
	book.replace(ctx)

	lost.Job = 2
	c.Remember(lost)
	pausePrinter(ctx, c, "office", false)
	c.Audit(ctx)
	wantQuarantine(ctx, t, one, &harness.Document{Name: lost.Name, Data: lost.Data, Job: 1}) // although it was removed
}
