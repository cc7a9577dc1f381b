package scale

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
	"printq/integration/testsize"
)

var (
	hospitalSize  = flag.Int("printers", 6000, "printers of TestHospital with PRINTQ_LONG=1")
	hospitalPages = flag.Int("pages", 200_000, "pages of TestHospital with PRINTQ_LONG=1")
	hospitalRest  = flag.Duration("rest", 2*time.Minute, "time for which TestHospital measures the members at rest with PRINTQ_LONG=1")
)

// A hospital is a cluster with many printers, and the figures that were measured on it.
type hospital struct {
	*harness.Cluster
	on    []*press.Press
	table []string
}

// TestHospital applies many socket printers from a file, a tenth of which are off, and prints on the others while leaders are killed. It
// fails only if the paper is wrong. With PRINTQ_LONG=1 it is a benchmark, whose table has the aims for 6,000 printers.
func TestHospital(t *testing.T) {
	printers, pages, rest := 20, 400, time.Duration(0)
	if testsize.Long() {
		printers, pages, rest = *hospitalSize, *hospitalPages, *hospitalRest
	} else {
		t.Parallel()
	}
	began, ctx := time.Now(), harness.Within(t, 3*time.Minute)
	on, file := hospitalPrinters(t, printers)
	h := &hospital{Cluster: harness.StartCluster(ctx, t, "--poll", "2m"), on: on} // the default of printq serve
	h.apply(ctx, file, printers)
	if rest > 0 {
		h.rest(ctx, rest)
	}
	h.failover(ctx)
	h.day(ctx, pages)
	t.Logf("%d printers, %d of them off; the run took %v\n\n| measurement | result | aim |\n|---|---|---|\n%s",
		printers, printers-len(on), time.Since(began).Round(time.Second), strings.Join(h.table, "\n"))
}

func (h *hospital) note(what, aim, format string, args ...any) {
	h.table = append(h.table, fmt.Sprintf("| %s | %s | %s |", what, fmt.Sprintf(format, args...), aim))
	h.T.Log(h.table[len(h.table)-1]) // as progress
}

func (h *hospital) apply(ctx context.Context, file string, printers int) {
	began := time.Now()
	if out := harness.Command(ctx, h.T, "printers", "apply", file, "--server", h.Members[0].Addr); out.Code != 0 {
		h.T.Fatalf("apply: exit code %d: %s", out.Code, out.Stderr)
	}
	h.note("`printq printers apply`", "30 s", "%.1f s", time.Since(began).Seconds())
	var list api.Printers
	if err := h.Call(ctx, http.MethodGet, "/v1/printers", nil, &list); err != nil || len(list.Printers) != printers {
		h.T.Fatalf("%d of %d printers are listed: %v", len(list.Printers), printers, err)
	}
}

// rest measures the busiest member while nothing prints. It waits as long before, for the retries of the printers that are off to slow down,
// and for the spare renderer.
func (h *hospital) rest(ctx context.Context, d time.Duration) {
	harness.Sleep(ctx, d)
	before, applied := h.Usages(), h.Applied(ctx, nil)
	harness.Sleep(ctx, d)
	var cpu time.Duration
	var own, all int64
	for i, after := range h.Usages() {
		pid := h.Members[i].Process.Cmd.Process.Pid
		cpu, own, all = max(cpu, after.CPU-before[i].CPU), max(own, resident(pid)), max(all, resident(pid)+resident(childrenOf(pid)...))
	}
	h.note("CPU time of the busiest member at rest, with polling", "5 %", "%.1f %% of a core", 100*cpu.Seconds()/d.Seconds())
	h.note("resident memory of the largest member at rest", "500 MB", "%d MB; %d MB with its spare renderer", own/1e6, all/1e6)
	h.note("log entries at rest", "0", "%d in %v", h.Applied(ctx, nil)-applied, d)
}

// failover kills the leader, and at once sends a page to each of a hundred printers from all over the fleet.
func (h *hospital) failover(ctx context.Context) {
	var probes []*press.Press
	for i := 0; i < len(h.on); i += max(1, len(h.on)/100) {
		probes = append(probes, h.on[i])
	}
	leader := h.Leader(ctx)
	killed := time.Now()
	h.Kill(leader)
	if err := h.submit(ctx, probes, len(probes), 1, new(atomic.Int64)); err != nil {
		h.T.Fatal(err)
	}
	var waits []float64
	for _, p := range probes {
		out, err := p.Printer.(*emulator.JetDirect).Wait(ctx, func(out []emulator.Page) bool { return len(out) > 0 })
		if err != nil {
			h.T.Fatalf("%s does not print after the failover: %v", p.Name, err)
		}
		waits = append(waits, out[0].Time.Sub(killed).Seconds())
	}
	slices.Sort(waits)
	h.note(fmt.Sprintf("from killing the leader to a page on each of %d printers", len(probes)), "3 s",
		"first %.2f s, median %.2f s, last %.2f s", waits[0], waits[len(waits)/2], waits[len(waits)-1])
	h.Start(leader)
	h.Ready(ctx, leader)
}

// day prints jobs of five pages as fast as they are accepted, and kills the leader after one and two thirds of them. Pages in doubt are
// resolved by looking at the paper.
func (h *hospital) day(ctx context.Context, pages int) {
	const perJob, kills = 5, 2
	began, jobs := time.Now(), pages/perJob
	var accepted atomic.Int64
	sending, sendCtx := errgroup.WithContext(ctx)
	sending.Go(func() error { return h.submit(sendCtx, h.on, jobs, perJob, &accepted) })
	for kill := 1; kill <= kills; kill++ {
		harness.Until(ctx, h.T, "jobs are accepted", func() bool { return int(accepted.Load()) >= jobs*kill/(kills+1) || sendCtx.Err() != nil })
		leader := h.Leader(ctx)
		h.Kill(leader)
		h.Start(leader)
		h.Ready(ctx, leader)
	}
	if err := sending.Wait(); err != nil {
		h.T.Fatal(err)
	}
	h.T.Logf("%d jobs were accepted after %v", jobs, harness.Since(began))
	var sum paper.Tally
	doubts := 0
	for _, p := range h.on {
		p.Finish(ctx, h.Cluster)
		tally, wrong := p.Verdict(p.Pages())
		if len(wrong) > 0 || tally.Doubled > 0 {
			h.T.Errorf("%s: %v %q", p.Name, tally, wrong)
		}
		sum.Pages, sum.Lost, sum.Doubled = sum.Pages+tally.Pages, sum.Lost+tally.Lost, sum.Doubled+tally.Doubled
		sum.Mixed, sum.Torn, doubts = sum.Mixed+tally.Mixed, sum.Torn+tally.Torn, doubts+p.Doubts
	}
	h.note(fmt.Sprintf("%d more pages, with %d leaders killed", pages, kills), "none lost, doubled or mixed",
		"%d lost, %d doubled, %d mixed; printed and checked in %.0f s", sum.Lost, sum.Doubled, sum.Mixed, time.Since(began).Seconds())
	h.note("in doubt, and resolved by looking at the paper", "", "%d jobs; %d torn sheets", doubts, sum.Torn)
}

// submit sends jobs to the printers in turn, and counts them. Each printer gets its jobs from one client, so their order is known.
func (h *hospital) submit(ctx context.Context, to []*press.Press, jobs, pages int, accepted *atomic.Int64) error {
	const clients = 16
	group, ctx := errgroup.WithContext(ctx)
	for client := range clients {
		group.Go(func() error {
			for n := range jobs {
				if n%len(to)%clients != client {
					continue
				}
				p := to[n%len(to)]
				d := paper.Document{Name: fmt.Sprintf("%s job %d", p.Name, len(p.Jobs)+1), Pages: pages, Size: 1 << 10}
				sent := harness.TextOf(p.Name, d.Name, pages, 1)
				sent.Data = harness.InMemory(d.Text())
				if _, err := sent.Send(ctx, h.Client); err != nil {
					return err
				}
				p.Documents, p.Jobs = append(p.Documents, d), append(p.Jobs, sent.Job)
				accepted.Add(1)
			}
			return nil
		})
	}
	return group.Wait()
}

// resident returns the sum of the processes' resident memory in bytes, with what they share.
func resident(pids ...int) (sum int64) {
	for _, pid := range pids {
		statm, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
		var size, pages int64
		_, _ = fmt.Sscan(string(statm), &size, &pages) // a process that has ended has none
		sum += pages * int64(os.Getpagesize())
	}
	return sum
}

func childrenOf(parent int) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/status") // the pattern is valid
	for _, file := range files {
		if status, _ := os.ReadFile(file); strings.Contains(string(status), fmt.Sprintf("\nPPid:\t%d\n", parent)) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}
