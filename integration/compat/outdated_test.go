package compat

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
	"printq/queue"
)

// TestOutdated runs the newest release that cannot work beside the current program. Its data must still open.
func TestOutdated(t *testing.T) {
	testsize.NeedLong(t, "it builds an old release")
	t.Parallel()
	old := releaseOf(queue.OldestVersion - 1).build(t)
	t.Run("lost member", func(t *testing.T) { testLostMember(t, old) })
	t.Run("running members", func(t *testing.T) { testOutdatedMembers(t, old) })
	t.Run("site agent", func(t *testing.T) { testOutdatedSiteAgent(t, old) })
	t.Run("print agent", func(t *testing.T) { testOutdatedPrintAgent(t, old) })
}

// testLostMember kills a cluster under load while its version is held and a job is half printed. The leader never returns, and
// one of the other members is behind.
func testLostMember(t *testing.T, old build) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	c := old.startCluster(ctx, t)
	c.Printer(ctx, "office", "")
	c.Printer(ctx, "slow", "?delay=200ms")
	c.Post(ctx, "/v1/version/hold")
	load := startLoad(ctx, c)
	load.Acked(ctx, 30)

	lost := c.Leader(ctx)
	survivors := c.Others(lost)
	behind, ahead := survivors[0], survivors[1]
	for !killWithTail(ctx, c, behind) {
		c.Start(behind)
		c.Recovered(ctx, load, behind)
	}
	load.Acked(ctx, 30)
	half := harness.TextOf("slow", "half printed", 40, 1)
	c.MustSubmit(ctx, c.Client, half)
	_, err := c.Out(ctx, half.Job, 3)
	check(t, err)
	for !killWithTail(ctx, c, ahead, lost) {
		c.Start(ahead, lost)
		c.Recovered(ctx, load, ahead)
	}
	// Only the ledgers count here, because a killed member may not have placed the file of its last page yet.
	if out := len(c.Ledger(filepath.Join(c.Dir, "tray-slow")).Pages); out == len(half.Pages) {
		t.Fatalf("all %d pages were out before the members were killed", out)
	}

	// One member cannot raise the version.
	behind.Program, ahead.Program = harness.Program(), harness.Program()
	c.Start(behind)
	awaitOutput(ctx, t, behind.Output, "serves no clients", "stop all members")
	wantNoService(ctx, t, behind)

	c.Start(ahead)
	c.Ready(ctx, survivors...)
	load.Acked(ctx, 30)
	for _, m := range survivors {
		if s := m.Status(ctx); s == nil || s.Version != queue.OldestVersion || s.VersionHeld {
			t.Fatalf("want cluster version %d without a hold until the lost member is replaced, got %+v", queue.OldestVersion, s)
		}
	}

	replace(ctx, c, lost)
	awaitVersion(ctx, c, queue.Version)
	c.Kill(ahead) // a majority now needs the new member
	load.Acked(ctx, 30)
	c.Start(ahead)
	load.Stop()
	c.Audit(ctx)
}

// killWithTail kills members. It reports whether the first one had applied log entries that its state file lacks.
func killWithTail(ctx context.Context, c *harness.Cluster, members ...*harness.Member) bool {
	m := members[0]
	var status *api.Cluster
	harness.Until(ctx, c.T, "the member answers", func() bool {
		status = m.Status(ctx)
		return status != nil
	})
	c.Kill(members...)
	stored := storedIndex(c.T, m)
	c.T.Logf("member %d had applied entry %d, and its state file has entry %d", m.ID, status.Applied, stored)
	return stored < status.Applied
}

// storedIndex returns the index of the last log entry in the state file of a stopped member.
func storedIndex(t *testing.T, m *harness.Member) (index uint64) {
	paths, err := filepath.Glob(filepath.Join(m.Dir, "state-*.db"))
	if err != nil || len(paths) != 1 {
		t.Fatalf("want one state file, got %q: %v", paths, err)
	}
	db, err := bbolt.Open(paths[0], 0, &bbolt.Options{ReadOnly: true})
	check(t, err)
	defer db.Close()
	check(t, db.View(func(tx *bbolt.Tx) error {
		index = binary.BigEndian.Uint64(tx.Bucket([]byte("raft")).Get([]byte("applied")))
		return nil
	}))
	return index
}

// replace starts a new member at the addresses of a lost one, and waits until it votes.
func replace(ctx context.Context, c *harness.Cluster, lost *harness.Member) {
	survivors := c.Others(lost)
	out := harness.Command(ctx, c.T, "member", "replace", fmt.Sprint(lost.ID), "--server", survivors[0].Addr)
	_, invitation, found := strings.Cut(out.Stdout, " --join ")
	if out.Code != 0 || !found {
		c.T.Fatalf("member replace: %+v", out)
	}
	m := &harness.Member{
		ID: harness.ClusterSize + 1, Addr: lost.Addr, Peer: lost.Peer, Client: lost.Client, Invitation: strings.Fields(invitation)[0],
		Dir: lost.Dir + "-new", Output: lost.Output + "-new",
	}
	c.Members = append(survivors, m)
	c.Start(m)
	c.Ready(ctx, m)
	harness.Until(ctx, c.T, "the new member votes instead of the lost one", func() bool {
		s := m.Status(ctx)
		return s != nil && len(s.Members) == len(c.Members) && s.Members[len(s.Members)-1].Voter
	})
}

// testOutdatedMembers tries a rolling upgrade, and then takes the step that the refusal names.
func testOutdatedMembers(t *testing.T, old build) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := old.startCluster(ctx, t)
	c.Printer(ctx, "office", "")
	load := startLoad(ctx, c)
	load.Acked(ctx, 20)

	first := c.Members[0]
	stop(ctx, c, first)
	first.Program = harness.Program()
	c.Start(first)
	awaitOutput(ctx, t, first.Output, "is refused", queue.OldestRelease, "stop every member")
	load.Acked(ctx, 20) // the old members are a majority
	wantNoService(ctx, t, first)

	upgradeAtOnce(ctx, c)
	load.Acked(ctx, 20)
	load.Stop()
	c.Audit(ctx)
}

func testOutdatedSiteAgent(t *testing.T, old build) {
	t.Parallel()
	s := &shop{ctx: harness.Within(t, time.Minute)}
	s.Cluster = harness.StartSingle(s.ctx, t)
	data := filepath.Join(t.TempDir(), "agent")
	s.join(harness.Program(), data)
	s.addPrinter("laser", "?site=shop", emulator.Options{})
	s.relays = [][]string{{"site", "run", "--data", data, "--device-net", "127.0.0.0/8"}}
	s.wantRefusal(old, "/v1/sites/shop")
}

func testOutdatedPrintAgent(t *testing.T, old build) {
	t.Parallel()
	dir, listen := t.TempDir(), harness.FreeAddrs(t, 1)[0]
	secret, secrets := filepath.Join(dir, "secret"), filepath.Join(dir, "secrets")
	writeFile(t, secret, "secret-of-the-head\n")
	writeFile(t, secrets, "head://"+listen+" secret-of-the-head\n")
	s := &shop{ctx: harness.Within(t, time.Minute)}
	s.Cluster = harness.StartSingle(s.ctx, t, "--device-secrets", secrets)
	p := s.addPrinter("laser", "", emulator.Options{})
	s.relays = [][]string{{"head", "--listen", listen, "--device", p.URI, "--data", filepath.Join(dir, "head"), "--secret-file", secret}}
	p.URI = "head://" + listen
	s.wantRefusal(old, "/v1/printers/laser")
}

// wantRefusal runs an outdated agent, and waits until the answer for a path names the upgrade step. A job must wait meanwhile,
// and print once the agent is upgraded.
func (s *shop) wantRefusal(old build, path string) {
	p := s.presses[0]
	step := []string{queue.OldestRelease + " or later", "upgrade printq"}
	s.runRelays(old.program)
	p.Make(s.ctx, s.Cluster)
	p.Submit(s.ctx, s.Cluster, 3)
	harness.Until(s.ctx, s.T, fmt.Sprintf("%s says %q", path, step), func() bool {
		_, answer, err := s.Do(s.ctx, &harness.Request{Method: http.MethodGet, Path: path})
		check(s.T, err)
		return hasLine(string(answer), step)
	})
	if n := len(p.Pages()); n > 0 {
		s.T.Fatalf("the outdated agent has printed %d pages", n)
	}
	s.runRelays(harness.Program())
	press.Reckon(s.ctx, s.Cluster, s.presses)
}

// awaitOutput waits until a file has a line with all of the words.
func awaitOutput(ctx context.Context, t *testing.T, path string, words ...string) {
	t.Helper()
	harness.Until(ctx, t, fmt.Sprintf("%s says %q", filepath.Base(path), words), func() bool {
		return hasLine(string(readFile(t, path)), words)
	})
}

func hasLine(text string, words []string) bool {
	for line := range strings.Lines(text) {
		if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) }) {
			return true
		}
	}
	return false
}

// wantNoService checks that a member is not ready, and that it refuses a job with the upgrade step.
func wantNoService(ctx context.Context, t *testing.T, m *harness.Member) {
	t.Helper()
	if m.Health(ctx) == http.StatusOK {
		t.Errorf("member %d is ready below cluster version %d", m.ID, queue.OldestVersion)
	}
	_, _, err := m.Try(ctx, m.Addr, harness.Label("office", 0, 100).Request())
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Outcome != api.OutcomeNone || !strings.Contains(p.Detail, "stop all members") {
		t.Errorf("member %d answers a job with %v, want a refusal that names the upgrade step", m.ID, err)
	}
}
