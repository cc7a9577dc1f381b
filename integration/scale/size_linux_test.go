package scale

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// atSizes measures three members with the small fleet, and then with a large one. A tenth of the printers are off. The clusters run
// one after the other, because a large one is not idle at rest.
func (c *comparison) atSizes(t *testing.T, large int, poll string, measure func(ctx context.Context, h *hospital, side int)) (complete bool) {
	measured := 0
	for side, printers := range [2]int{c.smallFleet, large} {
		t.Run(fmt.Sprint(printers), func(t *testing.T) {
			ctx := harness.Within(t, time.Minute)
			on, file := hospitalPrinters(t, printers)
			h := &hospital{Cluster: harness.StartCluster(ctx, t, "--poll", poll), on: on}
			h.apply(ctx, file, printers)
			measure(ctx, h, side)
			measured++
		})
	}
	return measured == 2
}

// awaitCalm waits until the leader has claimed and opened the printers, which shows in a turn with almost no log entries.
func (c *comparison) awaitCalm(ctx context.Context, h *hospital) {
	const few = 10
	harness.Until(ctx, h.T, "the log has stopped growing", func() bool {
		before := h.Applied(ctx, nil)
		harness.Sleep(ctx, c.turn)
		return h.Applied(ctx, nil) < before+few
	})
}

// board measures the CPU time that all members spend on a job while a client follows /v1/watch. Polling is off, because its
// cost would vary by more than that of the jobs.
func (c *comparison) board(t *testing.T) {
	var perJob, atRest [2]float64
	complete := c.atSizes(t, c.boardFleet, "0", func(ctx context.Context, h *hospital, side int) {
		c.awaitCalm(ctx, h)
		leader := h.Leader(ctx)
		messages := openBoard(ctx, h.T, leader)
		var costs, rests []float64
		for turn := range c.turns {
			began, before := time.Now(), cpuTime(h.T, h.Cluster)
			harness.Sleep(ctx, c.turn)
			rest := (cpuTime(h.T, h.Cluster) - before).Seconds() / time.Since(began).Seconds()
			began, before = time.Now(), cpuTime(h.T, h.Cluster)
			seen := messages.Load()
			jobs := c.printSteadily(ctx, h, leader, turn)
			harness.Until(ctx, h.T, "the board shows a change", func() bool { return messages.Load() > seen })
			harness.Sleep(ctx, c.turn) // the members store the jobs and close the connections
			used := milliseconds(cpuTime(h.T, h.Cluster)-before) - rest*milliseconds(time.Since(began))
			costs, rests = append(costs, used/float64(jobs)), append(rests, 100*rest)
		}
		perJob[side], atRest[side] = median(costs), median(rests)
	})
	if complete {
		c.ratio(t, "CPU time for a job with one open board, beyond that at rest", "ms", perJob, "at most 1.5")
		c.ratio(t, "CPU time at rest with one open board", "% of a core", atRest, "")
	}
}

// printSteadily prints 50 pages a second on printers from all over the fleet, and returns the number of jobs.
func (c *comparison) printSteadily(ctx context.Context, h *hospital, leader *harness.Member, turn int) int {
	const pace, stride = 20 * time.Millisecond, 7919 // a prime
	ids, began := make([]uint64, max(1, 3*c.turn/pace)), time.Now()
	for i := range ids {
		harness.Sleep(ctx, time.Until(began.Add(time.Duration(i)*pace)))
		n := turn*len(ids) + i
		ids[i] = submitOnce(ctx, h.T, leader, h.on[n*stride%len(h.on)].Name, fmt.Sprintf("page %d\f", n))
	}
	for _, id := range ids {
		awaitConfirmed(ctx, h.T, leader.Client, id)
	}
	return len(ids)
}

// openBoard follows /v1/watch until the test ends, and counts the messages about printers. It returns after the first.
func openBoard(ctx context.Context, t *testing.T, m *harness.Member) *atomic.Int64 {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+m.Addr+"/v1/watch", nil)
	if err != nil {
		t.Fatal(err)
	}
	harness.AsAdministrator(req)
	resp, err := m.HTTP.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	var messages atomic.Int64
	var reading sync.WaitGroup
	t.Cleanup(func() { resp.Body.Close(); reading.Wait() })
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("open the board: %s", resp.Status)
	}
	reading.Go(func() {
		lines := bufio.NewScanner(resp.Body)
		lines.Buffer(nil, 64<<20)
		for lines.Scan() {
			if bytes.Contains(lines.Bytes(), []byte(`"printers":`)) {
				messages.Add(1)
			}
		}
		if ctx.Err() == nil {
			t.Errorf("the board was closed early: %v", lines.Err())
		}
	})
	harness.Until(ctx, t, "the board shows the printers", func() bool { return messages.Load() > 0 })
	return &messages
}

// handover transfers leadership while receipts print. A receipt is in doubt if the leader does not wait for it.
func (c *comparison) handover(t *testing.T) {
	var command, pause [2]float64
	complete := c.atSizes(t, c.handoverFleet, "2m", func(ctx context.Context, h *hospital, side int) {
		tills := make([]*press.Press, 10)
		for i := range tills {
			o := emulator.EpsonTMT88V
			o.PageTime = 200 * time.Millisecond
			tills[i] = press.Socket(h.T, fmt.Sprint("till-", i+1), "?status=escpos", o, false)
			tills[i].Make(ctx, h.Cluster)
		}
		var commands, pauses []float64
		for range c.turns {
			c.awaitCalm(ctx, h)
			took, stood := h.transferWhilePrinting(ctx, tills)
			commands, pauses = append(commands, took.Seconds()), append(pauses, stood.Seconds())
		}
		command[side], pause[side] = median(commands), median(pauses)
	})
	if complete {
		const aim = "at most 1 s more, none in doubt"
		c.row(t, "`printq leader transfer`", "s", command, fmt.Sprintf("%+.2f s", command[1]-command[0]), aim)
		c.row(t, "longest time between two receipts at a handover", "s", pause, fmt.Sprintf("%+.2f s", pause[1]-pause[0]), aim)
	}
}

// transferWhilePrinting returns the time that the command took, and the longest time between two receipts of one printer.
func (h *hospital) transferWhilePrinting(ctx context.Context, tills []*press.Press) (took, stood time.Duration) {
	const receipts = 10
	leader, earlier := h.Leader(ctx), len(tills[0].Pages())
	next := h.Others(leader)[0]
	var ids []uint64
	for n := range receipts {
		for _, p := range tills {
			ids = append(ids, submitOnce(ctx, h.T, leader, p.Name, fmt.Sprintf("\x1b@receipt %d\n\x1dVB\x00", earlier+n)))
		}
	}
	for _, id := range ids[:len(tills)] {
		awaitConfirmed(ctx, h.T, leader.Client, id)
	}
	began := time.Now()
	mustRun(ctx, h.T, leader, "leader", "transfer", "--to", fmt.Sprint(next.ID))
	took = time.Since(began)
	for _, id := range ids {
		awaitConfirmed(ctx, h.T, next.Client, id)
	}
	if now := h.Leader(ctx); now != next {
		h.T.Fatalf("member %d leads, want member %d", now.ID, next.ID)
	}
	interrupted := false
	for _, p := range tills {
		out := p.Pages()[earlier:]
		if len(out) != receipts {
			h.T.Fatalf("%s printed %d receipts, want %d", p.Name, len(out), receipts)
		}
		for i := 1; i < receipts; i++ {
			stood = max(stood, out[i].Time.Sub(out[i-1].Time))
		}
		interrupted = interrupted || out[receipts-1].Time.After(began)
	}
	if !interrupted && testsize.Long() { // a busy machine may be that slow to submit them
		h.T.Fatal("all receipts were printed before the handover began")
	}
	return took, stood
}
