package harness

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"printq/http/api"
	"printq/integration/link"
)

// A Cluster is three members, each in a process of its own, and the documents that they acknowledged.
type Cluster struct {
	T        *testing.T
	Dir      string
	args     []string // flags of serve for all members
	Members  []*Member
	Launcher Launcher
	*Client  // talks to all members
	Trays    []string
	// The links between the members, for tests that break them; nil if the members are connected directly.
	Network *link.Network

	mu sync.Mutex
	// The documents that were acknowledged; guarded by mu.
	documents []*Document
}

// ClusterSize is the number of members that a cluster starts with.
const ClusterSize = 3

// NewCluster returns a cluster that has not been started. It skips the test with -short.
func NewCluster(t *testing.T, args ...string) *Cluster {
	t.Helper()
	c := &Cluster{T: t, Dir: t.TempDir(), args: args}
	said := t.ArtifactDir()
	addrs := FreeAddrs(t, 2*ClusterSize)
	c.Launcher = NewLauncher(t)
	for i := range ClusterSize {
		id := i + 1
		c.Members = append(c.Members, &Member{
			ID: id, Addr: addrs[2*i], Peer: addrs[2*i+1], Client: NewClient(addrs[2*i]),
			Dir: filepath.Join(c.Dir, fmt.Sprintf("member-%d", id)), Output: filepath.Join(said, fmt.Sprintf("member-%d.log", id)),
		})
	}
	c.Client = c.ClientOf(c.Members...)
	t.Cleanup(c.end)
	return c
}

// StartLinkedCluster starts a cluster whose members reach each other through links that the test can break. Its data
// and its paper are kept with -artifacts.
func StartLinkedCluster(ctx context.Context, t *testing.T, args ...string) *Cluster {
	t.Helper()
	c := NewCluster(t, args...)
	c.Dir = t.ArtifactDir()
	var places []link.Place
	for i, front := range FreeAddrs(t, ClusterSize) {
		m := c.Members[i]
		m.front, m.Dir = front, filepath.Join(c.Dir, filepath.Base(m.Dir))
		places = append(places, link.Place{ID: uint64(m.ID), Front: front, Peer: m.Peer})
	}
	var err error
	if c.Network, err = link.New(places...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Network.Close() })
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	return c
}

// StartCluster starts a cluster and waits until all members are ready.
func StartCluster(ctx context.Context, t *testing.T, args ...string) *Cluster {
	t.Helper()
	c := NewCluster(t, args...)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	return c
}

// StartSingle starts a cluster of one member and waits until it is ready.
func StartSingle(ctx context.Context, t *testing.T, args ...string) *Cluster {
	t.Helper()
	c := NewCluster(t, args...)
	c.Members, c.Client = c.Members[:1], c.ClientOf(c.Members[0])
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	return c
}

// ClientOf returns a client that talks to these members only.
func (c *Cluster) ClientOf(members ...*Member) *Client {
	var addrs []string
	for _, m := range members {
		addrs = append(addrs, m.Addr)
	}
	return NewClient(addrs...)
}

// Others returns all members but m.
func (c *Cluster) Others(m *Member) []*Member {
	return slices.DeleteFunc(slices.Clone(c.Members), func(o *Member) bool { return o == m })
}

// ServeArgs returns the arguments with which Start runs a member.
func (c *Cluster) ServeArgs(m *Member) []string {
	var peers []string
	for _, p := range c.Members {
		peers = append(peers, fmt.Sprintf("%d=%s", p.ID, p.reached()))
	}
	who := []string{"--id", fmt.Sprint(m.ID), "--cluster", strings.Join(peers, ",")}
	if m.Invitation != "" {
		who = []string{"--join", m.Invitation}
	}
	if m.Program == "" { // older programs do not poll
		who = append(who, "--poll", "0") // a poll would use up the faults that a test has prepared for a job
	}
	return slices.Concat([]string{"serve"}, who, []string{
		"--data", m.Dir, "--http", m.Addr, "--peer", m.Peer, "--advertise-peer", m.reached(),
		"--exit-with-stdin", "--device-path", c.Dir, "--device-net", "127.0.0.0/8", "--device-net", "::1",
	}, c.args, m.Args)
}

// Start starts the members' processes. It does not wait until they are ready.
func (c *Cluster) Start(members ...*Member) {
	c.T.Helper()
	for _, m := range members {
		p, err := c.Launcher.Start(cmp.Or(m.Program, Program()), m.Output, c.ServeArgs(m)...)
		if err != nil {
			c.T.Fatalf("start member %d: %v", m.ID, err)
		}
		m.Process, m.ExitExpected = p, false
	}
}

// Ready waits until the members serve requests.
func (c *Cluster) Ready(ctx context.Context, members ...*Member) {
	c.T.Helper()
	for _, m := range members {
		Until(ctx, c.T, fmt.Sprintf("member %d is ready", m.ID), func() bool {
			if !m.Process.Running() {
				c.T.Fatalf("member %d has exited: %v", m.ID, m.Process.Err)
			}
			return m.Health(ctx) == http.StatusOK
		})
	}
}

// Kill kills the members at once, without a chance to react.
func (c *Cluster) Kill(members ...*Member) {
	for _, m := range members {
		m.ExitExpected = true
		m.Process.signal(os.Kill)
	}
	for _, m := range members {
		m.Process.Kill()
	}
}

// Leader returns the member that leads.
func (c *Cluster) Leader(ctx context.Context) *Member {
	c.T.Helper()
	return c.LeaderAmong(ctx, c.Members...)
}

// LeaderAmong waits until one of the members leads, in the highest term that any of them knows.
func (c *Cluster) LeaderAmong(ctx context.Context, members ...*Member) (leader *Member) {
	c.T.Helper()
	Until(ctx, c.T, "one of the members leads", func() bool {
		leader = nil
		term := uint64(0)
		for _, m := range members {
			if v := m.Status(ctx); v != nil && v.Term >= term && v.Leader != 0 {
				term, leader = v.Term, c.member(v.Leader)
			}
		}
		return leader != nil && slices.Contains(members, leader)
	})
	return leader
}

// member returns the member with an id, or nil.
func (c *Cluster) member(id uint64) *Member {
	if i := slices.IndexFunc(c.Members, func(m *Member) bool { return uint64(m.ID) == id }); i >= 0 {
		return c.Members[i]
	}
	return nil
}

// end kills the members at the end of a test, and logs their output if the test failed. A member that has exited by
// itself fails the test.
func (c *Cluster) end() {
	for _, m := range c.Members {
		if m.Process != nil && !m.Process.Running() && !m.ExitExpected {
			c.T.Errorf("member %d exited by itself: %v", m.ID, m.Process.Err)
		}
	}
	for _, m := range c.Members {
		if m.Process != nil {
			m.Process.Kill()
		}
		if c.T.Failed() {
			c.T.Logf("member %d said at last:\n%s", m.ID, TailOf(m.Output, 40))
		}
	}
	c.Client.HTTP.CloseIdleConnections()
}

// Applied returns the highest index that any member but one has applied.
func (c *Cluster) Applied(ctx context.Context, but *Member) (index uint64) {
	for _, m := range c.Others(but) {
		if v := m.Status(ctx); v != nil {
			index = max(index, v.Applied)
		}
	}
	return index
}

// Transfer transfers leadership to a member.
func (c *Cluster) Transfer(ctx context.Context, to *Member) {
	c.T.Helper()
	Until(ctx, c.T, "leadership is transferred", func() bool {
		if c.Leader(ctx) == to {
			return true
		}
		if err := c.Call(ctx, http.MethodPost, "/v1/leader/transfer", api.Transfer{To: uint64(to.ID)}, nil); err != nil {
			c.T.Fatal(err)
		}
		return false
	})
}
