package failover

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/node/nodepb"
)

var rollbackSeed = flag.Uint64("rollback-seed", 0, "the seed of TestRolledBackMember; 0: a random one")

// TestRolledBackMember copies a member's disk at a random moment under load, and later starts the member from the copy.
// Meanwhile the others go on, elect another leader, or restart. The member must be refused each time (rule R14). It then
// gets its real disk again, so that one cluster serves all rounds.
func TestRolledBackMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	seed, rounds := *rollbackSeed, 4
	if seed == 0 {
		seed = rand.Uint64()
	}
	if testsize.Long() {
		rounds = 50
	}
	t.Logf("-rollback-seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	load := c.Load(ctx, 2, 20*time.Millisecond, harness.Assorted("office"))
	for round := range rounds {
		m := c.Members[random.IntN(len(c.Members))]
		load.Acked(ctx, 1+random.IntN(20))
		old := copyDisk(t, m)
		load.Acked(ctx, 1+random.IntN(20))
		witnessed := witness(ctx, c, m)
		t.Logf("round %d: member %d is rolled back, and %d leads", round, m.ID, c.Leader(ctx).ID)
		c.Kill(m)
		real := swapDisk(t, m, old)
		others := c.Others(m)
		switch round % 4 {
		case 1: // another term
			leader := c.LeaderAmong(ctx, others...)
			harness.Until(ctx, t, "the leader has saved what it knows", func() bool { return hasSaved(t, leader, m, witnessed) })
			c.Kill(leader)
			c.Start(leader)
			c.Ready(ctx, others...)
		case 2: // the others remember only what is on their disks
			restart(ctx, c, others...)
		}
		again := copyDisk(t, m)
		wantRefusal(ctx, c, m)
		if round%4 == 3 {
			stop(ctx, c, others...)
			wantRefusal(ctx, c, m) // its own disk remembers
			swapDisk(t, m, again)
			c.Start(others...)
			wantRefusal(ctx, c, m) // and so do the others
		}
		swapDisk(t, m, real)
		c.Start(m)
		c.Recovered(ctx, load, m)
	}
	load.Stop()
	c.Audit(ctx)
}

// TestRefusedMemberIsRecovered shows that a refused directory is still of use when the others are gone.
func TestRefusedMemberIsRecovered(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	m, d := c.Members[1], harness.TextOf("office", "early", 1, 1)
	c.Printer(ctx, "office", "")
	c.MustSubmit(ctx, m.Client, d)
	old := copyDisk(t, m)
	witness(ctx, c, m)
	c.Kill(m)
	swapDisk(t, m, old)
	wantRefusal(ctx, c, m)
	c.Kill(c.Others(m)...)
	wantRecovery(ctx, c, m, d)
}

// wantRecovery makes a cluster of one member, which must have the job.
func wantRecovery(ctx context.Context, c *harness.Cluster, m *harness.Member, d *harness.Document) {
	c.T.Helper()
	if out := harness.Command(ctx, c.T, "recover", "--data", m.Dir, "--others-are-gone"); out.Code != 0 {
		c.T.Fatalf("printq recover: %s", out.Stderr)
	}
	c.Start(m)
	c.Ready(ctx, m)
	if out := harness.Command(ctx, c.T, "jobs", "--server", m.Addr); !strings.Contains(out.Stdout, d.Name) {
		c.T.Errorf("printq jobs says: %s%s", out.Stdout, out.Stderr)
	}
}

// witness waits until another member knows that m has got beyond all entries that it can have now. It returns the entry that m has reached.
func witness(ctx context.Context, c *harness.Cluster, m *harness.Member) api.Submitted {
	c.T.Helper()
	marker := harness.TextOf("office", "marker", 1, 1)
	request := marker.Request()
	request.Query.Set("durability", "all")
	return c.MustSubmitAs(ctx, c.Others(m)[0], marker, request).Submitted
}

// hasSaved reports whether witness has recorded in its file PROMISES that m has reached an entry. A member writes that file in the
// background. If the witness is killed before that, it forgets the entry, and cannot detect the rollback of m.
func hasSaved(t *testing.T, witness, m *harness.Member, entry api.Submitted) bool {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(witness.Dir, "PROMISES"))
	if errors.Is(err, fs.ErrNotExist) {
		return false
	} else if err != nil {
		t.Fatal(err)
	}
	var saved nodepb.Promises
	if err := proto.Unmarshal(b[crc32.Size:], &saved); err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(saved.Promises, func(p *nodepb.Promise) bool {
		return p.Member == uint64(m.ID) && (p.Term > entry.Term || p.Index >= entry.Index)
	})
}

// wantRefusal starts a member, which must end and name the remedy.
func wantRefusal(ctx context.Context, c *harness.Cluster, m *harness.Member) {
	c.T.Helper()
	out := harness.Command(ctx, c.T, c.ServeArgs(m)...)
	last := out.Stderr[strings.LastIndex(strings.TrimSpace(out.Stderr), "\n")+1:]
	if out.Code != 4 || !strings.Contains(last, "rolled back") || !strings.Contains(last, fmt.Sprint("printq member replace ", m.ID)) {
		c.T.Fatalf("member %d ends with exit code %d:\n%s", m.ID, out.Code, out.Stderr)
	}
}

// stop ends the members in good order.
func stop(ctx context.Context, c *harness.Cluster, members ...*harness.Member) {
	c.T.Helper()
	for _, m := range members {
		m.Terminate(os.Interrupt)
		harness.Until(ctx, c.T, fmt.Sprintf("member %d has ended", m.ID), func() bool { return !m.Process.Running() })
	}
}

func restart(ctx context.Context, c *harness.Cluster, members ...*harness.Member) {
	c.T.Helper()
	stop(ctx, c, members...)
	c.Start(members...)
	c.Ready(ctx, members...)
}

// copyDisk returns a copy of a member's data directory at one moment, like a snapshot of its virtual machine.
func copyDisk(t *testing.T, m *harness.Member) string {
	t.Helper()
	if m.Process.Running() {
		m.Process.Pause(t)
		defer m.Process.Wake()
	}
	to, err := os.MkdirTemp(filepath.Dir(m.Dir), "copy-")
	if err != nil {
		t.Fatal(err)
	}
	err = fs.WalkDir(os.DirFS(m.Dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir():
			return os.MkdirAll(filepath.Join(to, name), 0o700)
		case !e.Type().IsRegular(): // admin.sock
			return nil
		}
		b, err := os.ReadFile(filepath.Join(m.Dir, name))
		return errors.Join(err, os.WriteFile(filepath.Join(to, name), b, 0o600))
	})
	if err != nil {
		t.Fatal(err)
	}
	return to
}

// swapDisk exchanges the data directory of a member that is down with another directory, and returns that one's path.
func swapDisk(t *testing.T, m *harness.Member, other string) string {
	t.Helper()
	if err := errors.Join(os.Rename(m.Dir, other+".tmp"), os.Rename(other, m.Dir), os.Rename(other+".tmp", other)); err != nil {
		t.Fatal(err)
	}
	return other
}
