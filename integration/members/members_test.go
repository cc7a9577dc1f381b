package members

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestMembersComeAndGo begins with one member and adds two. Then a member loses its disk under load, and is replaced with one
// command on each side. When another one dies, the new one is needed. The clients notice nothing.
//
// PRINTQ_LONG=1 goes on to five members, replaces 20 in a row while other members are killed and paused, and goes back to
// three.
func TestMembersComeAndGo(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	g := &comeAndGo{Cluster: harness.NewCluster(t), last: 1}
	all := g.Members
	g.Members = all[:1:1]
	g.Start(all[0])
	g.Printer(ctx, "office", "?delay=1ms")
	g.Members = all // the clients know all addresses from the beginning
	l := g.Load(ctx, 2, 50*time.Millisecond, harness.Assorted("office"))
	g.Members = all[:1:1]
	g.add(ctx, all[1:]...)
	rounds := 1
	if testsize.Long() {
		rounds = 20
		addrs := harness.FreeAddrs(t, 4)
		g.add(ctx, &harness.Member{Addr: addrs[0], Peer: addrs[1], Client: harness.NewClient(addrs[0])}, &harness.Member{Addr: addrs[2], Peer: addrs[3], Client: harness.NewClient(addrs[2])})
	}
	for range rounds {
		g.replace(ctx, l)
	}
	if testsize.Long() {
		g.remove(ctx, g.Members[4])
		g.remove(ctx, g.Members[3])
	}
	dies := g.Members[rand.IntN(len(g.Members)-1)] // not the one that came last
	g.Kill(dies)
	l.Acked(ctx, 50)
	g.Start(dies)
	l.Stop()
	t.Logf("the longest time between two acknowledgements: %v", l.Gap())
	g.Audit(ctx)
}

type comeAndGo struct {
	*harness.Cluster
	last int // the newest id
}

// printq runs a command at all members, and returns what it prints.
func (g *comeAndGo) printq(ctx context.Context, args ...string) string {
	g.T.Helper()
	var servers []string
	for _, m := range g.Members {
		servers = append(servers, m.Addr)
	}
	out := harness.Command(ctx, g.T, append(args, "--server", strings.Join(servers, ","))...)
	if out.Code != 0 {
		g.T.Fatalf("printq %v: exit code %d: %s", args, out.Code, out.Stderr)
	}
	return out.Stdout
}

// invite runs a command that prints a line, and returns the member that this line starts, at the addresses of m.
func (g *comeAndGo) invite(ctx context.Context, m *harness.Member, args ...string) *harness.Member {
	g.T.Helper()
	line := strings.Fields(g.printq(ctx, args...))
	if len(line) != 6 || strings.Join(line[:3], " ") != harness.Program()+" serve --join" {
		g.T.Fatalf("printq %v printed %q", args, line)
	}
	g.last++
	id := g.last
	return &harness.Member{
		ID: id, Addr: m.Addr, Peer: m.Peer, Client: m.Client, Invitation: line[3],
		Dir: filepath.Join(g.Dir, fmt.Sprintf("member-%d", id)), Output: filepath.Join(g.T.ArtifactDir(), fmt.Sprintf("member-%d.log", id)),
	}
}

// add adds members at these addresses, and waits until they vote.
func (g *comeAndGo) add(ctx context.Context, at ...*harness.Member) {
	g.T.Helper()
	for _, m := range at {
		m := g.invite(ctx, m, "member", "add")
		g.Start(m)
		g.Members = append(g.Members, m)
	}
	g.voting(ctx)
}

// voting waits until exactly the members of the test vote.
func (g *comeAndGo) voting(ctx context.Context) {
	g.T.Helper()
	var want []uint64
	for _, m := range g.Members {
		want = append(want, uint64(m.ID))
	}
	slices.Sort(want)
	harness.Until(ctx, g.T, fmt.Sprintf("members %v vote", want), func() bool {
		for _, m := range g.Members {
			var voters []uint64
			v := m.Status(ctx)
			if v == nil || v.Leader == 0 {
				return false
			}
			for _, x := range v.Members {
				if x.Voter {
					voters = append(voters, x.ID)
				}
			}
			if !slices.Equal(voters, want) || len(v.Members) != len(want) {
				return false
			}
		}
		return true
	})
}

// replace wipes the disk of a member and replaces it. With PRINTQ_LONG=1, other members have accidents meanwhile.
func (g *comeAndGo) replace(ctx context.Context, l *harness.Load) {
	g.T.Helper()
	i := rand.IntN(len(g.Members))
	old := g.Members[i]
	led := old == g.Leader(ctx)
	g.Kill(old)
	if err := os.Rename(old.Dir, old.Dir+"-lost"); err != nil {
		g.T.Fatal(err)
	}
	g.Members = slices.Delete(g.Members, i, i+1)
	began := time.Now()
	replaced := g.invite(ctx, old, "member", "replace", fmt.Sprint(old.ID))
	g.Start(replaced)
	g.Members = append(g.Members, replaced)
	accidents := 0
	for ; testsize.Long() && accidents < 1+rand.IntN(3); accidents++ {
		harness.Sleep(ctx, time.Duration(rand.IntN(8000))*time.Millisecond)
		m := g.Members[rand.IntN(len(g.Members))]
		if rand.IntN(2) == 0 {
			g.Kill(m)
			harness.Sleep(ctx, time.Duration(rand.IntN(1000))*time.Millisecond)
			g.Start(m)
		} else {
			m.Process.Pause(g.T)
			harness.Sleep(ctx, time.Duration(rand.IntN(3000))*time.Millisecond)
			m.Process.Wake()
		}
	}
	g.voting(ctx)
	g.T.Logf("member %d (leader: %v) was replaced by member %d after %v, with %d accidents", old.ID, led, replaced.ID, harness.Since(began), accidents)
	l.Acked(ctx, 10)
	g.refused(ctx, old, replaced)
}

// refused starts the old member again, and uses the invitation a second time.
func (g *comeAndGo) refused(ctx context.Context, old, replaced *harness.Member) {
	g.T.Helper()
	back, again := *old, *replaced
	back.Dir += "-lost"
	again.Dir += "-again"
	for _, m := range []*harness.Member{&back, &again} {
		addrs := harness.FreeAddrs(g.T, 2)
		m.Addr, m.Peer = addrs[0], addrs[1]
	}
	harness.WantFailure(g.T, harness.Command(ctx, g.T, g.ServeArgs(&back)...), 4, fmt.Sprintf("member %d was removed from the cluster", old.ID), "printq member add")
	harness.WantFailure(g.T, harness.Command(ctx, g.T, g.ServeArgs(&again)...), 4, fmt.Sprintf("was used by member %d", replaced.ID), "printq member add")
}

// remove removes a member and switches it off.
func (g *comeAndGo) remove(ctx context.Context, m *harness.Member) {
	g.T.Helper()
	g.Members = slices.DeleteFunc(g.Members, func(o *harness.Member) bool { return o == m })
	m.ExitExpected = true // it is told that it was removed
	g.printq(ctx, "member", "remove", fmt.Sprint(m.ID))
	g.Kill(m)
	g.voting(ctx)
}
