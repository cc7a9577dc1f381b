package sites

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

var seed = flag.Uint64("seed", 1, "chooses the jobs and the faults of the campaign; 0 takes the time")

// TestSiteCampaign prints at four shops that reach the cluster in four ways, while members and agents are killed and lines fail. Every
// page must come out once, in its job, at its printer. Only the death of an agent may leave a doubt, at that agent's printers.
// The printers have several sheets under way, jobs of one label come in bursts, and every fifth load has a large document that is
// canceled in the middle.
func TestSiteCampaign(t *testing.T) {
	t.Parallel()
	pages := 400
	if testsize.Long() && !onWindows(t) {
		pages = 5000
	}
	ctx := harness.Within(t, 90*time.Second)
	g := newCampaign(ctx, t)
	began := time.Now()
	for g.pages < pages || len(g.happened) < len(memberFaults)+len(g.siteFaults.kinds) {
		g.round(ctx)
	}
	harness.Until(ctx, t, "all jobs are completed", func() bool { return len(g.idle(ctx)) == len(g.branches) })
	t.Logf("%d pages in %v", g.pages, harness.Since(began))
	for _, name := range slices.Sorted(maps.Keys(g.happened)) {
		t.Logf("%4d × %s", g.happened[name], name)
	}
	for _, b := range g.branches {
		b.judge(ctx)
	}
	g.CompareLogs(ctx)
}

type campaign struct {
	*dataCenter
	balancer     balancer
	branches     []*branch // the first uses the balancer in TCP mode
	random       *rand.Rand
	memberFaults deck[memberFault]
	siteFaults   deck[siteFault]
	faulting     sync.WaitGroup // the faults of sites
	pages, loads int
	happened     map[string]int
}

// newRandom returns the random numbers that -seed chooses.
func newRandom(t *testing.T) *rand.Rand {
	n := *seed
	if n == 0 {
		n = uint64(time.Now().UnixNano())
	}
	t.Logf("seed %d", n)
	return rand.New(rand.NewPCG(n, 0))
}

func newCampaign(ctx context.Context, t *testing.T) *campaign {
	g := &campaign{
		dataCenter: newDataCenter(ctx, t, "--poll", "3s"), random: newRandom(t), happened: map[string]int{},
		memberFaults: deck[memberFault]{kinds: memberFaults}, siteFaults: deck[siteFault]{kinds: siteFaults},
	}
	if testsize.Long() {
		g.siteFaults.kinds = append(slices.Clone(siteFaults), longCut)
	}
	g.balancer = g.startBalancer(ctx)
	proxied := g.newBranch("proxied", "off")
	proxied.onlyByProxy(ctx)
	proxied.agent.Route = []string{"--proxy", "http://" + proxyAddr}
	g.branches = []*branch{
		g.newBranch("tcp", "on").open(ctx, g.balancer.tcp),
		g.newBranch("http", "off").open(ctx, "https://"+g.balancer.http),
		g.newBranch("direct", "on").open(ctx),
		proxied.open(ctx),
	}
	t.Cleanup(g.faulting.Wait)
	return g
}

// round gives new jobs and a fault to each site that has printed all that it had. While they print, a member has a fault, too.
// A site that is slow to recover misses some rounds.
func (g *campaign) round(ctx context.Context) {
	var idle []*branch
	harness.Until(ctx, g.T, "three sites have printed their jobs", func() bool {
		idle = g.idle(ctx)
		return len(idle) >= 3
	})
	fault := g.memberFaults.draw(g.random)
	victim := fault.victim(g, ctx)
	for _, b := range idle {
		if g.loads++; g.loads%5 == 1 {
			b.submitLarge(ctx, g.loads%10 == 1)
		}
		g.pages += b.load(ctx, g.random, g.random.IntN(13))
		f, lasts := g.siteFaults.draw(g.random), g.between(300, 2000)
		g.happened[f.name]++
		b.suffer(ctx, &g.faulting, f, g.between(0, 200), lasts)
	}
	g.happened[fault.name]++
	harness.Sleep(ctx, g.between(0, 200))
	if lasts := g.between(0, 1000); fault.kills {
		g.Kill(victim)
		harness.Sleep(ctx, lasts)
		g.Start(victim)
	} else {
		victim.Process.Pause(g.T)
		harness.Sleep(ctx, 2*time.Second+2*lasts) // longer than an election, and at times than the balancer's health checks
		victim.Process.Wake()
	}
	g.Ready(ctx, g.Members...)
}

// idle attends to the doubts of all sites, and returns those that have neither jobs nor a fault.
func (g *campaign) idle(ctx context.Context) []*branch {
	return slices.DeleteFunc(slices.Clone(g.branches), func(b *branch) bool { return !b.attend(ctx) })
}

// between returns a random time within a range of milliseconds.
func (g *campaign) between(least, most int) time.Duration {
	return time.Duration(least+g.random.IntN(most-least)) * time.Millisecond
}

// A memberFault kills or stops a member for a while.
type memberFault struct {
	name   string
	victim func(*campaign, context.Context) *harness.Member
	kills  bool
}

var memberFaults = []memberFault{
	{"leader killed", (*campaign).Leader, true},
	{"leader stopped", (*campaign).Leader, false},
	{"entry member killed", (*campaign).entry, true},
	{"entry member stopped", (*campaign).entry, false},
}

// entry returns the member to which the balancer sends the first site's new connections. It makes another one the leader, so
// that this one passes bytes on.
func (g *campaign) entry(ctx context.Context) *harness.Member {
	client := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		DialContext: func(_ context.Context, network, addr string) (net.Conn, error) {
			return g.branches[0].computer.dial(network, addr)
		},
	}}
	var health api.Health
	harness.Until(ctx, g.T, "a member answers through the balancer", func() bool {
		r, err := client.Get(fmt.Sprintf("https://%s/readyz", g.balancer.tcp))
		if err != nil {
			return false
		}
		defer r.Body.Close()
		return json.NewDecoder(r.Body).Decode(&health) == nil && health.Member != 0
	})
	entry := g.Members[health.Member-1]
	if g.Leader(ctx) == entry {
		g.Transfer(ctx, g.Others(entry)[0])
	}
	return entry
}

// A deck deals each of its kinds once, in a random order, and then begins again.
type deck[T any] struct{ kinds, left []T }

func (d *deck[T]) draw(random *rand.Rand) T {
	if len(d.left) == 0 {
		d.left = slices.Clone(d.kinds)
	}
	i := random.IntN(len(d.left))
	drawn := d.left[i]
	d.left = slices.Delete(d.left, i, i+1)
	return drawn
}
