package members

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/queue"
)

// nextVersion makes of the present program one that calls itself the next version and knows one command more, in a field
// that the present one cannot read. As a leader it proposes the command every second, also when it should not yet.
var nextVersion = map[string]struct{ old, new string }{
	"queue/version.go": {fmt.Sprintln("	Version      =", queue.Version), fmt.Sprintln("	Version      =", queue.Version+1)},
	"queue/apply.go":   {`return refuse("unknown-command", t.version)`, `return t.note(c)`},
	"node/consensus/upgrade.go": {
		"	if !c.decides() || c.queue.VersionHeld() {\n",
		"	if c.decides() {\n		c.Decide(queue.Note(c.term))\n	}\n	if !c.decides() || c.queue.VersionHeld() {\n",
	},
}

const noteSource = `package queue

import (
	"google.golang.org/protobuf/encoding/protowire"

	"printq/queue/queuepb"
)

// Note returns the command that only this version knows.
func Note(term uint64) *queuepb.Command {
	c := &queuepb.Command{Term: term}
	c.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 1000, protowire.VarintType), 1))
	return c
}

func (t *transition) note(c *queuepb.Command) error {
	if t.version < Version || len(c.ProtoReflect().GetUnknown()) == 0 {
		return refuse("unknown-command", t.version)
	}
	t.begin("note", "", 0)
	t.end()
	return nil
}
`

// buildNextVersion builds the next version of the program.
func buildNextVersion(ctx context.Context, t *testing.T) (program string) {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir, replaced := t.TempDir(), map[string]string{}
	replace := func(file, source string) {
		t.Helper()
		replaced[filepath.Join(root, file)] = filepath.Join(dir, filepath.Base(file))
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for file, change := range nextVersion {
		source, err := os.ReadFile(filepath.Join(root, file))
		if err != nil || strings.Count(string(source), change.old) != 1 {
			t.Fatalf("%s: %v: want this in it exactly once, so choose another place: %s", file, err, change.old)
		}
		replace(file, strings.Replace(string(source), change.old, change.new, 1))
	}
	replace("queue/note.go", noteSource)
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	replace("overlay.json", string(overlay))
	program = filepath.Join(dir, filepath.Base(harness.Program()))
	build := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-overlay", filepath.Join(dir, "overlay.json"), "-o", program, "printq/cmd/printq")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the next version: %v\n%s", err, out)
	}
	return program
}

// TestTwoVersions upgrades one member after the other under load and kills, with both versions of the program leading in
// between. The logs and the paper must be as if there was one.
func TestTwoVersions(t *testing.T) {
	testsize.NeedFull(t, "it builds another version of the program")
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	next := buildNextVersion(ctx, t)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	c.Post(ctx, "/v1/version/hold")
	l := c.Load(ctx, 4, 20*time.Millisecond, harness.Assorted("office"))
	for _, m := range c.Members {
		l.Acked(ctx, 50)
		c.Kill(m)
		m.Program = next
		c.Start(m)
		c.Ready(ctx, m)
		c.Transfer(ctx, m)
		void := lineOf(ctx, c, `"why":"unknown-command"`, m.Status(ctx).Seq)
		c.Kill(m)
		c.LeaderAmong(ctx, c.Others(m)...)
		c.Start(m)
		c.Ready(ctx, m)
		t.Logf("member %d has the next version, and led: the first command that it should not have proposed is line %d", m.ID, void)
	}
	if v := c.Leader(ctx).Status(ctx); v.Version != queue.Version || !v.VersionHeld {
		t.Errorf("the cluster version is %d, held %v", v.Version, v.VersionHeld)
	}
	c.Post(ctx, "/v1/version/release")
	raised := lineOf(ctx, c, fmt.Sprint(`"type":"version","version":`, queue.Version+1), 0)
	lineOf(ctx, c, `"type":"note"`, raised)

	// The present program cannot be used any more.
	old := c.Members[0]
	c.Kill(old)
	old.Program = harness.Program()
	c.Start(old)
	old.ExitExpected = true
	select {
	case <-old.Process.Ended:
	case <-ctx.Done():
		t.Fatal("the old program goes on")
	}
	if said := harness.TailOf(old.Output, 3); !strings.Contains(said, "install a newer one") {
		t.Errorf("the old program ends with\n%s", said)
	}
	old.Program = next
	c.Start(old)
	c.Ready(ctx, old)
	l.Acked(ctx, 50)
	l.Stop()
	c.Audit(ctx)
}

// lineOf waits until the log has a line with a text after another line, and returns its number.
func lineOf(ctx context.Context, c *harness.Cluster, text string, after uint64) (seq uint64) {
	c.T.Helper()
	err := c.ReadLog(ctx, after+1, func(l harness.LogLine, line []byte) error {
		if seq = l.Seq; strings.Contains(string(line), text) {
			return harness.ErrEnough
		}
		return nil
	})
	if !errors.Is(err, harness.ErrEnough) {
		c.T.Fatalf("wait for %s in the log: %v", text, err)
	}
	return seq
}
