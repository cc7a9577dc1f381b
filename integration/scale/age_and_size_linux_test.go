package scale

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

var (
	historyJobs   = flag.Int("history", 1_000_000, "finished jobs of the old cluster in TestAgeAndSize with PRINTQ_LONG=1")
	smallFleet    = flag.Int("small-fleet", 200, "printers of the small cluster in TestAgeAndSize with PRINTQ_LONG=1")
	boardFleet    = flag.Int("board-fleet", 10_000, "printers of the large cluster in TestAgeAndSize/board with PRINTQ_LONG=1")
	handoverFleet = flag.Int("handover-fleet", 2000, "printers of the large cluster in TestAgeAndSize/handover with PRINTQ_LONG=1")
	turnTime      = flag.Duration("turn", time.Second, "time of one turn of a measurement in TestAgeAndSize with PRINTQ_LONG=1")
)

// A comparison measures the same work in a small and a large cluster. Its pairs hold the small cluster's value first.
type comparison struct {
	history, smallFleet, boardFleet, handoverFleet int
	turns                                          int
	turn                                           time.Duration
	table                                          []string
}

// TestAgeAndSize compares a new cluster with an old one, and a small fleet with a large one. It fails if a job is refused, in doubt or
// not confirmed, or if a list is wrong, but not if a figure misses its aim. With PRINTQ_LONG=1 it is a benchmark.
func TestAgeAndSize(t *testing.T) {
	testsize.NeedFull(t, "it starts processes")
	c := &comparison{history: 2000, smallFleet: 10, boardFleet: 20, handoverFleet: 20, turns: 1, turn: 100 * time.Millisecond}
	if testsize.Long() {
		c = &comparison{history: *historyJobs, smallFleet: *smallFleet, boardFleet: *boardFleet, handoverFleet: *handoverFleet, turns: 3, turn: *turnTime}
	} else {
		t.Parallel()
	}
	t.Run("age", c.age)
	t.Run("board", c.board)
	t.Run("handover", c.handover)
	t.Logf("\n| measurement | small | large | large to small | aim |\n|---|--:|--:|--:|---|\n%s", strings.Join(c.table, "\n"))
}

// ratio adds a row that compares by division.
func (c *comparison) ratio(t *testing.T, what, unit string, v [2]float64, aim string) {
	c.row(t, what, unit, v, fmt.Sprintf("%.2f", v[1]/v[0]), aim)
}

func (c *comparison) row(t *testing.T, what, unit string, v [2]float64, compared, aim string) {
	c.table = append(c.table, fmt.Sprintf("| %s | %.2f %s | %.2f %s | %s | %s |", what, v[0], unit, v[1], unit, compared, aim))
	t.Log(c.table[len(c.table)-1]) // as progress
}

// byTurns measures two clusters alternately, because the machine's speed varies. It returns the median of each one's samples.
func (c *comparison) byTurns(pair [2]*harness.Cluster, measure func(*harness.Cluster) []float64) [2]float64 {
	var samples [2][]float64
	for range c.turns {
		for i, cluster := range pair {
			samples[i] = append(samples[i], measure(cluster)...)
		}
	}
	return [2]float64{median(samples[0]), median(samples[1])}
}

func median(samples []float64) float64 { return slices.Sorted(slices.Values(samples))[len(samples)/2] }

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }

// cpuTime returns the CPU time of all members. It reads their clocks, because /proc counts in steps of 10 ms.
func cpuTime(t *testing.T, c *harness.Cluster) (sum time.Duration) {
	for _, m := range c.Members {
		var now unix.Timespec
		clock := int32(^m.Process.Cmd.Process.Pid<<3 | 2) // as clock_getcpuclockid(3) computes it
		if err := unix.ClockGettime(clock, &now); err != nil {
			t.Fatalf("read the CPU time of member %d: %v", m.ID, err)
		}
		sum += time.Duration(now.Nano())
	}
	return sum
}

// submitOnce submits a document and returns its job. It does not retry, which would hide a refusal.
func submitOnce(ctx context.Context, t *testing.T, m *harness.Member, printer, document string) uint64 {
	d := harness.Label(printer, 1, 0)
	d.Data = harness.InMemory([]byte(document))
	r := d.Request()
	r.Timeout = time.Minute
	_, answer, err := m.Try(ctx, m.Addr, r)
	if err != nil {
		t.Fatalf("a job for %s was refused: %v", printer, err)
	}
	var job api.Job
	if err := json.Unmarshal(answer, &job); err != nil {
		t.Fatal(err)
	}
	return job.ID
}

// awaitConfirmed waits for the end of a job, whose output the printer must have confirmed.
func awaitConfirmed(ctx context.Context, t *testing.T, c *harness.Client, id uint64) {
	j, err := c.WaitJob(ctx, id, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
	if err != nil {
		t.Fatalf("job %d: %v", id, err)
	}
	if j.State != "completed" || j.Output != "confirmed" {
		t.Fatalf("job %d at %s is not confirmed: it is %s (%s), and its output is %q", id, j.Printer, j.State, j.Reason, j.Output)
	}
}

// mustRun runs a printq command against a member.
func mustRun(ctx context.Context, t *testing.T, m *harness.Member, args ...string) {
	if out := harness.Command(ctx, t, append(args, "--server", m.Addr)...); out.Code != 0 {
		t.Fatalf("printq %s: exit code %d: %s%s", strings.Join(args, " "), out.Code, out.Stdout, out.Stderr)
	}
}
