package gray

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A cluster has a network of its own, on which the test is the clients and the printers.
type cluster struct {
	*harness.Cluster
	ctx    context.Context
	subnet uint32
	bridge string
	hosts  []*host
	first  *host // leads when a scenario begins

	term      uint64    // in which the first host leads; 0: elections do not matter
	began     time.Time // what logged durations count from
	disturbed bool
	printers  int
	strayed   atomic.Int64 // bytes that printers have got from other hosts than the first
}

// gateway is the last byte of the test's own address.
const gateway = 100

var subnets atomic.Uint32

func (c *cluster) ip(n int) string { return fmt.Sprintf("10.%d.%d.%d", c.subnet>>8, c.subnet&255, n) }

// scenario runs a parallel test on a new cluster.
func scenario(t *testing.T, play func(c *cluster)) {
	t.Parallel()
	needHosts(t)
	scenarioWith(t, cmp.Or(*program, harness.Program()), play)
}

func needHosts(t *testing.T) {
	t.Helper()
	testsize.NeedFull(t, "it starts processes")
	harness.NeedIsolation(t)
	need(t, "nft", "mount")
}

// scenarioWith starts over if a busy machine causes an election, since the fault is then no longer the leader's. A failure is final.
func scenarioWith(t *testing.T, binary string, play func(c *cluster)) {
	must(t, fillCache())
	const takes = 5
	for range takes {
		c := new(cluster)
		passed := t.Run("take", func(t *testing.T) {
			c.setUp(t, binary)
			play(c)
		})
		if !passed || !c.disturbed {
			return
		}
	}
	t.Errorf("leadership moved without a handover in all %d takes", takes)
}

func (c *cluster) setUp(t *testing.T, binary string) {
	c.ctx, c.subnet = harness.Within(t, time.Minute), subnets.Add(1)
	c.Cluster = harness.NewCluster(t, "--insecure", "--poll", "0", "--device-net", c.ip(0)+"/24")
	c.bridge = fmt.Sprint("lan", c.subnet)
	// Without an address of its own, a bridge changes it as ports are added.
	must(t, shell("ip link add %s address 02:00:00:00:00:01 type bridge; ip addr add %s/24 dev %[1]s; ip link set %[1]s up", c.bridge, c.ip(gateway)))
	t.Cleanup(func() { must(t, shell("ip link del %s", c.bridge)) })
	for _, m := range c.Members {
		c.hosts = append(c.hosts, c.newHost(m, binary))
	}
	c.first = c.hosts[0]
	c.Client = c.ClientOf(c.Others(c.first.Member)...)
	t.Cleanup(func() { c.stop(c.hosts...) }) // before their launchers end
	c.start(c.hosts...)
	c.lead()
}

// start starts members, and waits until they are ready.
func (c *cluster) start(hosts ...*host) {
	c.T.Helper()
	for _, h := range hosts {
		c.Launcher = h.launcher
		c.Start(h.Member)
	}
	for _, h := range hosts {
		c.Ready(c.ctx, h.Member)
	}
}

// stop cuts the power of hosts.
func (c *cluster) stop(hosts ...*host) {
	for _, h := range hosts {
		if h == c.first {
			c.term = 0
		}
		if h.Process != nil && h.Process.Running() {
			h.Process.Pause(c.T)
			h.killRenderers()
			c.Kill(h.Member)
		}
	}
}

// lead makes the first host the leader.
func (c *cluster) lead() {
	c.T.Helper()
	harness.Until(c.ctx, c.T, "member 1 leads", func() bool {
		c.Transfer(c.ctx, c.first.Member)
		v := c.status(c.first)
		c.term, c.began = v.Term, time.Now()
		return v.Leader == 1
	})
}

// status is empty if the member does not answer.
func (c *cluster) status(h *host) *api.Cluster { return cmp.Or(h.Status(c.ctx), new(api.Cluster)) }

func (c *cluster) post(path string, body any) {
	c.T.Helper()
	must(c.T, c.Call(c.ctx, http.MethodPost, path, body, nil))
}
