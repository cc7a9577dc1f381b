package sites

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
	"printq/printer/reach"
	"printq/printer/site"
	"printq/printer/site/tunnel"
)

var receipts = flag.Bool("receipts", false, "runs TestReceiptFigures")

var agentFigures = flag.Bool("agent", false, "runs TestAgentFigures and TestWindowsAgentFigures")

var sizes = flag.String("sites", "", "runs TestSiteFigures with these numbers of sites, such as 200,2000")

// TestSiteFigures is the benchmark of docs/reference/performance.md. It logs figures, and fails on none of them.
func TestSiteFigures(t *testing.T) {
	if *sizes == "" {
		t.Skip("a benchmark: it runs with -sites 200,2000")
	}
	for size := range strings.SplitSeq(*sizes, ",") {
		n, err := strconv.Atoi(size)
		if err != nil || n < 1 {
			t.Fatalf("-sites must list positive numbers, got %q", size)
		}
		for _, way := range []string{"direct", "routed", "balanced"} {
			t.Run(size+"/"+way, func(t *testing.T) {
				ctx := harness.Within(t, 2*time.Minute)
				f := &fleet{dataCenter: newDataCenter(ctx, t)}
				switch way {
				case "routed":
					f.addresses = []string{f.startBalancer(ctx).routed}
				case "balanced":
					f.addresses = []string{f.startBalancer(ctx).anonymous}
				}
				f.measureMemory(ctx, n)
				f.measureRestart(ctx)
				f.measureFailover(ctx)
				if way == "direct" {
					f.measureLabel(ctx)
				}
			})
		}
	}
}

// TestReceiptFigures prints receipts while a large job crosses the same line. It fails on no figure, either.
func TestReceiptFigures(t *testing.T) {
	if !*receipts {
		t.Skip("a benchmark: it runs with -receipts")
	}
	const lineTime = 15 * time.Second // of the large job
	for _, c := range []struct{ kbits, ms int }{{1000, 100}, {256, 100}, {5000, 300}} {
		t.Run(fmt.Sprintf("%dkbit-%dms", c.kbits, c.ms), func(t *testing.T) {
			ctx := harness.Within(t, time.Minute)
			f := &fleet{dataCenter: newDataCenter(ctx, t)}
			s := f.newShop()
			s.setRoundTrip(time.Duration(c.ms) * time.Millisecond)
			s.bits.Store(int64(c.kbits) * 1000)
			a := newAgent(f.Cluster, s.computer, "far").enroll(ctx)
			till := a.Serve(ctx, s.printer("till", "192.168.1.50", "?status=zpl", emulator.Options{HostStatus: true}).WithLabels())
			large := a.Serve(ctx, s.printer("large", "192.168.1.51", "?status=zpl", emulator.Options{HostStatus: true}).WithLabels())
			f.timeLabel(ctx, till)
			f.timeLabel(ctx, large)
			large.Size = c.kbits * 1000 / 8 * int(lineTime.Seconds())
			began := time.Now()
			large.Submit(ctx, f.Cluster, 1)
			var seconds []float64
			for harness.Sleep(ctx, time.Second); len(large.Pages()) < 2; harness.Sleep(ctx, 1100*time.Millisecond) {
				out, _ := f.timeLabel(ctx, till)
				seconds = append(seconds, out.Seconds())
			}
			t.Logf("%d receipts were out after %s s; the large job had %.2f of the line's speed",
				len(seconds), median(seconds), lineTime.Seconds()/large.Pages()[1].Time.Sub(began).Seconds())
		})
	}
}

// TestAgentFigures measures the share of a counted Zebra's speed that one agent reaches, and the agent's memory. The printer and
// the line are those of integration/bench.
func TestAgentFigures(t *testing.T) {
	if !*agentFigures {
		t.Skip("a benchmark: it runs with -agent")
	}
	ctx := harness.Within(t, 2*time.Minute)
	d, zebra := newDataCenter(ctx, t, "--poll", "30s"), emulator.ZebraZT410
	zebra.PageTime, zebra.Mechanics.StartTime = 250*time.Millisecond, 400*time.Millisecond
	s := d.newShop()
	s.setRoundTrip(100 * time.Millisecond)
	s.bits.Store(2e6)
	a := newAgent(d.Cluster, s.computer, "far").enroll(ctx)
	p := a.Serve(ctx, s.printer("labels", "192.168.1.50", "?status=zpl&window=auto&count=on", zebra).WithLabels())
	p.Size = 200
	p.Submit(ctx, d.Cluster, 1)
	p.Finish(ctx, d.Cluster)
	for _, work := range []struct{ jobs, labels int }{{1, 100}, {30, 1}} {
		began := time.Now()
		for range work.jobs {
			p.Submit(ctx, d.Cluster, work.labels)
		}
		p.Finish(ctx, d.Cluster)
		pages := p.Pages()
		streamed := zebra.Mechanics.StartTime + time.Duration(work.jobs*work.labels)*zebra.PageTime
		t.Logf("%d × %d labels: %.2f of the printer's speed", work.jobs, work.labels, streamed.Seconds()/pages[len(pages)-1].Time.Sub(began).Seconds())
	}
	checkPaper(ctx, t, p)
	harness.Sleep(ctx, 5*time.Second)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", a.Process.Cmd.Process.Pid))
	a.on.must(err)
	t.Logf("memory at rest:\n%s", strings.Join(regexp.MustCompile(`(VmRSS|Rss\w+):.*`).FindAllString(string(status), -1), "\n"))
}

// Windows loads only the pages of a program that are used. Wine does so only if the file's sections are aligned to pages, and
// otherwise copies the whole program into memory. So this benchmark aligns them first.
func TestWindowsAgentFigures(t *testing.T) {
	if *agentFigures {
		wine.Need(t)
		here := thisHost(t)
		here.must(here.sh("x86_64-w64-mingw32-objcopy --strip-all --file-alignment 4096 %s", wine.Program()))
	}
	TestAgentFigures(t)
}

// A fleet is many sites whose agents run in the test's process. Each has a printer.
type fleet struct {
	*dataCenter
	addresses []string
	agents    []*site.Agent
	tills     []*press.Press // of the first sites; the printers of the others are plain files
}

// tills is the number of sites that print in the benchmark.
const tills = 20

// measureMemory enrolls n sites, and compares the members' memory before and after the agents have connected.
func (f *fleet) measureMemory(ctx context.Context, n int) {
	empty := f.Usages()
	f.enroll(ctx, n)
	var running sync.WaitGroup
	f.T.Cleanup(running.Wait)
	began := time.Now()
	for i, a := range f.agents {
		running.Go(func() { _ = a.Run(f.T.Context()) }) // if it fails, it never connects
		if i%50 == 49 {                                 // this one process cannot make the handshakes of all agents within their timeout
			harness.Until(ctx, f.T, "an agent has connected", func() bool { return a.Status().Connected == len(f.Members) })
		}
	}
	f.awaitTunnels(ctx)
	f.T.Logf("all connected after %v", harness.Since(began))
	f.printAtTills(ctx)
	harness.Sleep(ctx, 12*time.Second) // until each tunnel was pinged
	var each []int64
	for i, u := range f.Usages() {
		each = append(each, (u.RSS-empty[i].RSS)/int64(n)>>10)
	}
	f.T.Logf("memory for each site and its printer: at most %d KiB (members: %v; the leader is %d)", slices.Max(each), each, f.Leader(ctx).ID)
}

// enroll adds n sites and their printers, and makes their agents.
func (f *fleet) enroll(ctx context.Context, n int) {
	dir, devices := f.T.TempDir(), make([]string, n)
	for i := range devices {
		devices[i] = "file:" + filepath.Join(dir, fmt.Sprint("paper-", i))
		if i < tills {
			f.tills = append(f.tills, press.At(f.T, siteName(i), f.host.listen("127.0.0.1:0"), emulator.Options{}))
			devices[i] = f.tills[i].URI
		}
	}
	f.agents = make([]*site.Agent, n)
	var joining sync.WaitGroup
	const atOnce = 16
	for first := range atOnce {
		joining.Go(func() {
			for i := first; i < n && !f.T.Failed(); i += atOnce {
				var err error
				if f.agents[i], err = f.join(ctx, siteName(i), devices[i], dir); err != nil {
					f.T.Error(err)
				}
			}
		})
	}
	if joining.Wait(); f.T.Failed() {
		f.T.FailNow()
	}
}

func siteName(i int) string { return fmt.Sprint("shop-", i) }

// join adds a site, and a printer of the same name.
func (f *fleet) join(ctx context.Context, name, device, dir string) (*site.Agent, error) {
	var added api.SiteCode
	if err := f.Call(ctx, http.MethodPost, "/v1/sites", api.NewSite{Name: name, SiteCodeRequest: api.SiteCodeRequest{Addresses: f.addresses}}, &added); err != nil {
		return nil, err
	}
	code, err := tunnel.ParseCode(added.Code)
	if err != nil {
		return nil, err
	}
	o := site.Options{Dir: filepath.Join(dir, name), Reach: reach.Options{Nets: []string{"127.0.0.1"}, Paths: []string{dir}}}
	if err := site.Join(ctx, o, code); err != nil {
		return nil, err
	}
	if err := f.Call(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: siteagent.AtSite(device, name)}, nil); err != nil {
		return nil, err
	}
	return site.New(o)
}

// awaitTunnels waits until each agent has a tunnel to each member.
func (f *fleet) awaitTunnels(ctx context.Context) {
	harness.Until(ctx, f.T, "all agents have all tunnels", func() bool {
		return !slices.ContainsFunc(f.agents, func(a *site.Agent) bool { return a.Status().Connected < len(f.Members) })
	})
}

// printAtTills submits a page to each till, and waits until all are out.
func (f *fleet) printAtTills(ctx context.Context) {
	for _, p := range f.tills {
		p.Submit(ctx, f.Cluster, 1)
	}
	harness.Until(ctx, f.T, "all tills have printed", func() bool {
		return !slices.ContainsFunc(f.tills, func(p *press.Press) bool { return len(p.Pages()) < len(p.Jobs) })
	})
}

// measureRestart kills a follower, and starts it again at once.
func (f *fleet) measureRestart(ctx context.Context) {
	m := f.Others(f.Leader(ctx))[0]
	f.Kill(m)
	harness.Until(ctx, f.T, "all agents have noticed", func() bool {
		return !slices.ContainsFunc(f.agents, func(a *site.Agent) bool { return a.Status().Connected == len(f.Members) })
	})
	began := time.Now()
	f.Start(m)
	f.awaitTunnels(ctx)
	f.T.Logf("all tunnels are back %v after a member's start", harness.Since(began))
}

// measureFailover kills the leader, and then prints.
func (f *fleet) measureFailover(ctx context.Context) {
	leader := f.Leader(ctx)
	began := time.Now()
	f.Kill(leader)
	f.printAtTills(ctx)
	f.T.Logf("%d sites have printed a new job %v after the leader was killed", len(f.tills), harness.Since(began))
	f.Start(leader)
	f.awaitTunnels(ctx)
}

// measureLabel prints labels by turns on a local printer and at a shop with a slow line.
func (f *fleet) measureLabel(ctx context.Context) {
	const roundTrip, turns = 100 * time.Millisecond, 15
	s, zebra := f.newShop(), emulator.Options{HostStatus: true}
	far := newAgent(f.Cluster, s.computer, "far").enroll(ctx).Serve(ctx, s.printer("far", "192.168.1.50", "?status=zpl", zebra).WithLabels())
	near := press.Socket(f.T, "near", "?status=zpl", zebra, false).WithLabels()
	near.Make(ctx, f.Cluster)
	s.setRoundTrip(roundTrip)
	var out, completed []float64
	for range turns {
		farOut, farCompleted := f.timeLabel(ctx, far)
		nearOut, nearCompleted := f.timeLabel(ctx, near)
		out = append(out, float64(farOut-nearOut)/float64(roundTrip))
		completed = append(completed, float64(farCompleted-nearCompleted)/float64(roundTrip))
		harness.Sleep(ctx, time.Second) // so that the line is idle, and has to be tried before the next label
	}
	f.T.Logf("a label's extra round trips of %v: %s until it is out, %s until its job is completed", roundTrip, median(out), median(completed))
}

func (f *fleet) timeLabel(ctx context.Context, p *press.Press) (out, completed time.Duration) {
	p.Size = 200
	began := time.Now()
	p.Submit(ctx, f.Cluster, 1)
	_, err := f.WaitJob(ctx, p.Jobs[len(p.Jobs)-1], harness.Ended)
	f.host.must(err)
	completed = time.Since(began)
	harness.Until(ctx, f.T, "the label is out", func() bool { return len(p.Pages()) == len(p.Jobs) })
	return p.Pages()[len(p.Jobs)-1].Time.Sub(began), completed
}

// median returns the median and the range.
func median(values []float64) string {
	slices.Sort(values)
	return fmt.Sprintf("%.1f (%.1f-%.1f)", values[len(values)/2], values[0], values[len(values)-1])
}
