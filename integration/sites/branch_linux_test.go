package sites

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

const (
	pageTime = 60 * time.Millisecond

	// Indexes in branch.presses.
	labelPress = 1
	blindPress = 2
)

// A branch is a shop of the campaign, with its agent and five printers. It gets a load of jobs and one fault at a time.
type branch struct {
	*shop
	c        *harness.Cluster
	agent    *agentProcess
	presses  []*press.Press
	receipts *press.Press // one of presses; nil on Linux

	bulk       *press.Press // gets the large jobs
	bulkSheets int          // of those that have ended
	large      *largeJob    // of this load; nil: none

	waiting  map[*press.Press][]uint64 // the jobs that were not seen completed yet
	excused  map[*press.Press]bool     // the agent dies during this load, and the printer has had no doubt since
	together map[*press.Press][]uint64 // the jobs that shared the printer at that doubt
	faulty   atomic.Bool
	fault    string    // of this load
	loaded   time.Time // zero once the load is done
	slowest  map[string]time.Duration
}

// newBranch returns a branch whose label printer has that value for the option count.
func (d *dataCenter) newBranch(name, count string) *branch {
	laser, zebra := emulator.Options{Mechanics: emulator.Mechanics{PathTime: 3 * pageTime, StartTime: 2 * pageTime}}, emulator.ZebraZT410
	blind := emulator.Options{PJL: emulator.PJLSkipped, Mechanics: laser.Mechanics}
	zebra.PageTime, zebra.Mechanics.StartTime = pageTime, pageTime
	s := d.newShop()
	s.devices.must(s.devices.sh("echo 4096 65536 65536 >/proc/sys/net/ipv4/tcp_rmem")) // or a printer may take megabytes at once
	b := &branch{
		shop: s, c: d.Cluster, agent: newAgent(d.Cluster, s.computer, name),
		waiting: map[*press.Press][]uint64{}, excused: map[*press.Press]bool{}, slowest: map[string]time.Duration{},
		together: map[*press.Press][]uint64{},
		bulk:     s.printer(name+"-bulk", "192.168.1.53", "?pjl=on", press.Small(laser, 2*pageTime)),
		presses: []*press.Press{
			s.printer(name+"-counted", "192.168.1.50", "", press.Small(laser, pageTime)),
			s.printer(name+"-labels", "192.168.1.51", "?status=zpl&window=auto&count="+count, zebra).WithLabels(),
			s.printer(name+"-blind", "192.168.1.52", "?pjl=off", press.Small(blind, pageTime)),
		},
	}
	if onWindows(d.T) { // it has no FIFOs
		epson := emulator.EpsonTMT88V
		epson.PageTime = pageTime
		b.receipts = s.printer(name+"-receipts", "192.168.1.54", "?status=escpos", epson).WithReceipts()
		b.presses = append(b.presses, b.receipts)
	} else {
		dev := d.T.TempDir()
		b.agent.Allowed = []string{"--device-path", dev}
		b.presses = append(b.presses, press.FIFO(d.T, name+"-usb", dev, pageTime/2))
	}
	return b
}

// open enrolls the site, and adds its printers.
func (b *branch) open(ctx context.Context, addresses ...string) *branch {
	b.agent.enroll(ctx, addresses...)
	for _, p := range b.presses {
		b.agent.Serve(ctx, p)
	}
	b.agent.Serve(ctx, b.bulk)
	return b
}

// load submits two jobs to each printer, and then a burst of jobs of one label. It returns the number of their pages.
func (b *branch) load(ctx context.Context, random *rand.Rand, burst int) (pages int) {
	for range 2 {
		for _, p := range b.presses {
			n := 1 + random.IntN(5)
			b.submit(ctx, p, n)
			pages += n
		}
	}
	for range burst {
		b.submit(ctx, b.presses[labelPress], 1)
	}
	b.loaded = time.Now()
	return pages + burst
}

func (b *branch) submit(ctx context.Context, p *press.Press, pages int) {
	if p == b.receipts && pages > 1 { // each receipt is a job
		for range pages {
			b.submit(ctx, p, 1)
		}
		return
	}
	p.Submit(ctx, b.c, pages)
	b.waiting[p] = append(b.waiting[p], p.Jobs[len(p.Jobs)-1])
}

// A siteFault happens to a site. Its function calls wait while the fault lasts.
type siteFault struct {
	name    string
	excuses bool // a doubt at each printer
	happen  func(b *branch, wait func()) error
}

var siteFaults = []siteFault{
	{"no fault at the site", false, func(*branch, func()) error { return nil }},
	{"agent killed", true, func(b *branch, wait func()) error { b.agent.Kill(); wait(); return b.agent.Start() }},
	{"line cut silently", false, cutBy("drop")},
	{"line reset", false, cutBy("meta l4proto tcp reject with tcp reset")},
	{"NAT state lost", false, func(b *branch, _ func()) error { return b.forget() }},
	{"line delayed", false, func(b *branch, wait func()) error {
		b.setRoundTrip(300 * time.Millisecond)
		wait()
		wait()
		b.setRoundTrip(0)
		return nil
	}},
}

// longCut outlasts the pings, so that both ends give their tunnels up.
var longCut = siteFault{"line cut silently for 25 s", false, func(b *branch, _ func()) error {
	return cutBy("drop")(b, func() { harness.Sleep(b.c.T.Context(), 25*time.Second) })
}}

func cutBy(statement string) func(*branch, func()) error {
	return func(b *branch, wait func()) error {
		err := b.cut(statement)
		wait()
		return errors.Join(err, b.mend())
	}
}

// expect names the fault of this load, and says whether it excuses a doubt at each printer.
func (b *branch) expect(fault string, excuses bool) {
	for _, p := range b.presses {
		b.excused[p] = excuses
	}
	b.fault, b.excused[b.bulk] = fault, excuses
}

// suffer lets a fault begin after a time, in a goroutine of its own.
func (b *branch) suffer(ctx context.Context, faulting *sync.WaitGroup, f siteFault, after, lasts time.Duration) {
	b.expect(f.name, f.excuses)
	b.faulty.Store(true)
	faulting.Go(func() {
		defer b.faulty.Store(false)
		harness.Sleep(ctx, after)
		if err := f.happen(b, func() { harness.Sleep(ctx, lasts) }); err != nil {
			b.c.T.Errorf("%s: %s: %v", b.agent.Site, f.name, err)
		}
	})
}

// attend answers doubts as a person would, by looking at the paper. It reports whether the load is printed and the fault is over.
func (b *branch) attend(ctx context.Context) (idle bool) {
	if b.cancelLarge(ctx); b.faulty.Load() {
		return false
	}
	if !b.agent.Process.Running() {
		b.c.T.Fatalf("the agent of %s has exited: %v", b.agent.Site, b.agent.Process.Err)
	}
	idle = true
	for _, p := range b.presses {
		for len(b.waiting[p]) > 0 && b.completed(ctx, p, b.waiting[p][0]) {
			b.waiting[p] = b.waiting[p][1:]
		}
		idle = idle && len(b.waiting[p]) == 0
	}
	if idle && !b.loaded.IsZero() {
		b.slowest[b.fault], b.loaded = max(b.slowest[b.fault], harness.Since(b.loaded)), time.Time{}
	}
	return idle && b.largeHasEnded(ctx)
}

// completed reports whether a job is completed. If it is in doubt, and the printer is at rest, it resolves the doubt.
func (b *branch) completed(ctx context.Context, p *press.Press, id uint64) bool {
	j := jobOf(ctx, b.c, id)
	if j.State == "held" && (b.excused[p] || slices.Contains(b.together[p], id)) {
		if p.Rests() {
			if b.excused[p] && j.InDoubt != nil && j.InDoubt.Together != nil {
				b.together[p] = *j.InDoubt.Together
			}
			for _, other := range b.waiting[p] { // jobs of several sheets were in the printer too, but have doubts of their own
				if b.excused[p] && jobOf(ctx, b.c, other).State == "held" {
					b.together[p] = append(b.together[p], other)
				}
			}
			b.excused[p] = false
			if !p.Resolve(ctx, b.c, []*api.Job{j}) {
				b.c.T.FailNow()
			}
			b.c.T.Logf("%s, %s: job %d was in doubt: %s", p.Name, b.fault, id, j.InDoubt.Why)
		}
	} else if j.State == "held" || api.Ended(j.State) && j.State != "completed" {
		b.c.T.Fatalf("%s: job %d is %s, and no death of its agent explains that (%s)\n%s", p.Name, id, j.State, b.fault, b.c.Describe([]uint64{id}))
	}
	return j.State == "completed"
}

func jobOf(ctx context.Context, c *harness.Cluster, id uint64) *api.Job {
	c.T.Helper()
	return call[*api.Job](ctx, c, http.MethodGet, fmt.Sprintf("/v1/jobs/%d", id), nil)
}

// judge compares the paper with the documents, and requires that none is left on the agent's disk.
func (b *branch) judge(ctx context.Context) {
	t := b.c.T
	for _, p := range b.presses {
		t.Logf("%-16s %3d jobs, %2d in doubt: %v", p.Name, len(p.Jobs), p.Doubts, checkPaper(ctx, t, p))
	}
	t.Logf("%s: the longest time to print a load: %v", b.agent.Site, b.slowest)
	t.Logf("%-16s %3d jobs canceled, with %d sheets", b.bulk.Name, len(b.bulk.Jobs), b.bulkSheets)
	if late := len(b.bulk.Pages()) - b.bulkSheets; late > 0 {
		t.Errorf("%s: %d sheets after the last job had ended", b.bulk.Name, late)
	}
	awaitErased(ctx, t, b.agent.Dir, append(b.presses, b.bulk)...)
}
