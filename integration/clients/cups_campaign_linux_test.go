package clients

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/queue"
)

// A cupsCampaign is a number of people who print through CUPS while members die. CUPS sends no key, so a document that
// it sends again after a broken connection looks like a new job.
type cupsCampaign struct {
	*harness.Cluster
	cups *scheduler
	// The HOST:PORT in the URI of each queue.
	at       func(queue int) string
	printers []string
	queues   []string

	mu   sync.Mutex
	sent []*harness.Document // accepted by lp; guarded by mu
}

// TestCUPSCampaign has a hundred people print through several queues of a CUPS scheduler, each of which sends to
// another member, while members die in turn. Every document must come out once. What CUPS sends twice is held as a
// possible duplicate; a job whose document broke off stays empty, and CUPS sends another one
// (docs/internals/decisions.md#cups-gets-a-special-response-when-a-document-did-not-arrive).
//
// PRINTQ_LONG=1 makes it 1,000 jobs.
func TestCUPSCampaign(t *testing.T) {
	testsize.NeedFull(t, "members die while CUPS prints")
	t.Parallel()
	jobs, atOnce, queues := 100, 10, 9
	if testsize.Long() {
		jobs, queues = 1000, 15
	}
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartCluster(ctx, t)
	g := &cupsCampaign{Cluster: c, cups: startCUPS(ctx, t, c.Launcher), at: func(queue int) string { return c.Members[queue%harness.ClusterSize].Addr }}
	g.run(ctx, jobs, atOnce, queues)
}

// TestCUPSOneName is TestCUPSCampaign with queues that name one host with the addresses of all members, of which at
// least two are up. CUPS chooses one, and another one when that has died. PRINTQ_LONG=1 makes it 1,000 jobs.
func TestCUPSOneName(t *testing.T) {
	testsize.NeedFull(t, "members die while CUPS prints")
	t.Parallel()
	jobs := 60
	if testsize.Long() {
		jobs = 1000
	}
	ctx := harness.Within(t, 90*time.Second)
	const name = "printers.test"
	c := harness.NewCluster(t, "--host", name)
	_, port, _ := net.SplitHostPort(harness.FreeAddrs(t, 1)[0])
	hosts := "127.0.0.1 localhost\n"
	for i, m := range c.Members {
		ip := fmt.Sprintf("127.0.0.%d", 1+i)
		hosts += ip + " " + name + "\n"
		m.Addr = net.JoinHostPort(ip, port)
		m.Client = harness.NewClient(m.Addr)
	}
	c.Client = c.ClientOf(c.Members...)
	file := filepath.Join(t.TempDir(), "hosts")
	if err := os.WriteFile(file, []byte(hosts), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := c.Launcher.Mount(file, "/etc/hosts", "", syscall.MS_BIND, ""); err != nil {
		harness.Missing(t, "PRINTQ_NETWORK", "a name cannot be given to the members here, which takes root: "+err.Error())
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	g := &cupsCampaign{Cluster: c, cups: startCUPS(ctx, t, c.Launcher), at: func(int) string { return net.JoinHostPort(name, port) }}
	g.run(ctx, jobs, 6, 6)
}

// run prints jobs, atOnce of them at a time, through that many queues, and checks the paper.
func (g *cupsCampaign) run(ctx context.Context, jobs, atOnce, queues int) {
	g.T.Helper()
	g.setUp(ctx, queues)
	began := time.Now()
	people, printing := errgroup.WithContext(ctx)
	people.SetLimit(atOnce)
	deaths, stop := context.WithCancel(ctx)
	defer stop()
	var kills int
	died := make(chan struct{})
	go func() {
		defer close(died)
		kills = g.dying(deaths)
	}()
	for n := range jobs {
		people.Go(func() error { return g.print(printing, n) })
	}
	if err := people.Wait(); err != nil {
		g.T.Error(err)
	}
	accepted := harness.Since(began)
	// Members go on dying until CUPS has sent everything.
	enabled := 0
	harness.Until(ctx, g.T, "CUPS has sent every job", func() bool {
		harness.Sleep(ctx, 100*time.Millisecond)
		enabled += g.enable(ctx)
		return g.cups.idle(ctx)
	})
	stop()
	<-died
	g.Ready(ctx, g.Members...)
	g.settled(ctx)
	g.T.Logf("%d jobs of 100 people through %d queues, accepted in %v, printed after %v; %d members killed; CUPS stopped a queue %d times, and somebody enabled it",
		len(g.sent), queues, accepted, harness.Since(began), kills, enabled)
	g.judge(ctx)
	g.CompareLogs(ctx)
}

func (g *cupsCampaign) setUp(ctx context.Context, queues int) {
	g.printers = []string{"office", "ward", "store"}
	for _, p := range g.printers {
		g.Printer(ctx, p, "?delay=2ms")
		if err := g.Call(ctx, http.MethodPost, "/v1/printers/"+p+"/networks", api.AllowNetwork{Network: "127.0.0.1"}, nil); err != nil {
			g.T.Fatal(err)
		}
	}
	for i := range queues {
		name := fmt.Sprintf("q%d", i)
		uri := fmt.Sprintf("ipp://%s/ipp/print/%s", g.at(i), g.printers[i/harness.ClusterSize%len(g.printers)])
		g.cups.do(ctx, "lpadmin", "-p", name, "-E", "-v", uri)
		g.queues = append(g.queues, name)
	}
}

// print prints one document with lp.
func (g *cupsCampaign) print(ctx context.Context, n int) error {
	queue := n % len(g.queues)
	d := harness.TextOf(g.printers[queue/harness.ClusterSize%len(g.printers)], fmt.Sprintf("letter %d", n), 1+n%4, 1)
	path := g.cups.file("letter.txt", readBody(g.T, d.Data))
	if _, err := g.cups.try(ctx, "lp", "-d", g.queues[queue], "-U", fmt.Sprintf("user%d", n%100), "-o", "raw", "-t", d.Name, path); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sent = append(g.sent, d)
	return nil
}

// dying kills and restarts one member after another until ctx ends.
func (g *cupsCampaign) dying(ctx context.Context) (kills int) {
	seed := rand.Uint64()
	g.T.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	for i := 0; ctx.Err() == nil; i++ {
		m := g.Members[i%harness.ClusterSize]
		harness.Sleep(ctx, time.Duration(500+random.IntN(1500))*time.Millisecond)
		if ctx.Err() != nil {
			break
		}
		g.Kill(m)
		kills++
		harness.Sleep(ctx, time.Duration(100+random.IntN(900))*time.Millisecond)
		g.Start(m)
		for ctx.Err() == nil && m.Health(ctx) != 200 {
			harness.Sleep(ctx, 20*time.Millisecond)
		}
	}
	return kills
}

// enable enables stopped queues, as an administrator would. CUPS's backend stops its queue when a member dies between
// a Create-Job and its answer.
func (g *cupsCampaign) enable(ctx context.Context) (queues int) {
	out, err := g.cups.try(ctx, "lpstat", "-p")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(out) {
		if f := strings.Fields(line); len(f) > 2 && f[0] == "printer" && strings.Contains(line, " disabled ") {
			if _, err := g.cups.try(ctx, "cupsenable", f[1]); err == nil {
				queues++
			}
		}
	}
	return queues
}

// settled waits until every job has ended, or is held as a possible duplicate or for want of its document.
func (g *cupsCampaign) settled(ctx context.Context) {
	g.T.Helper()
	harness.Until(ctx, g.T, "every job has ended or is held", func() bool {
		for _, p := range g.printers {
			for _, j := range jobsOf(ctx, g.Cluster, p) {
				if !api.Ended(j.State) && j.State != queue.Held.String() {
					return false
				}
			}
		}
		return true
	})
}

// judge compares the paper with what was sent, by its text.
func (g *cupsCampaign) judge(ctx context.Context) {
	g.T.Helper()
	states := map[string]int{}
	jobs := map[uint64]api.Job{}
	for _, p := range g.printers {
		for _, j := range jobsOf(ctx, g.Cluster, p) {
			jobs[j.ID] = j
			states[strings.TrimSpace(j.State+" "+j.Reason)]++
		}
	}
	out := map[string][]uint64{} // the jobs that printed a text, by printer and text
	for printer, sheets := range g.Papers() {
		byJob := map[uint64]string{}
		for _, s := range sheets {
			byJob[s.Job] += readBody(g.T, s.Data)
		}
		for job, text := range byJob {
			out[printer+"\x00"+text] = append(out[printer+"\x00"+text], job)
		}
	}
	lost, doubled := 0, 0
	for _, d := range g.sent {
		key := d.Printer + "\x00" + readBody(g.T, d.Data)
		switch came := out[key]; {
		case len(came) == 0:
			lost++
			g.T.Errorf("%s at %s did not come out", d.Name, d.Printer)
		case len(came) > 1:
			doubled++
			g.T.Errorf("%s at %s came out of jobs %v", d.Name, d.Printer, came)
		}
		delete(out, key)
	}
	for key, came := range out {
		g.T.Errorf("jobs %v: %.100q came out, which nobody sent", came, key)
	}
	for _, j := range jobs {
		if j.State == "held" && j.DuplicateOf == 0 && j.Bytes > 0 {
			g.T.Errorf("job %d is held, %s", j.ID, j.Reason)
		}
		if of := jobs[j.DuplicateOf]; j.DuplicateOf != 0 && (of.State != "completed" || of.SHA256 != j.SHA256) {
			g.T.Errorf("job %d is held as a duplicate of job %d, which is %s", j.ID, of.ID, of.State)
		}
	}
	var counted []string
	for _, s := range slices.Sorted(maps.Keys(states)) {
		counted = append(counted, fmt.Sprintf("%s %d", s, states[s]))
	}
	g.T.Logf("%d lost, %d doubled; printq's jobs: %s", lost, doubled, strings.Join(counted, ", "))
}
