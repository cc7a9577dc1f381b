package gray

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

var (
	lasts = flag.Duration("for", 20*time.Minute, "how long TestOverload prints")
	hogs  = flag.Int("hogs", 4, "busy processes for each core in TestOverload")
)

// TestOverload prints labels and PDFs on a machine whose cores are overloaded. Two of the twenty printers are off, in turns. No member may
// take itself for unfit. Elections are counted but allowed, and so are the doubts that they leave.
func TestOverload(t *testing.T) {
	testsize.NeedLong(t, "it overloads the machine for twenty minutes")
	ctx := harness.Within(t, *lasts+time.Minute)
	c := harness.NewCluster(t)
	must(t, fillCache())
	for _, m := range c.Members {
		m.Program, m.Args = *program, []string{"--poll", "2m"}
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	presses := mixedPresses(ctx, c)
	relieve := overload(c)
	const rounds, turn = 240, 12 // the codes in PDFs tell 255 documents apart
	began, terms := time.Now(), map[uint64]bool{}
	for n := 0; time.Since(began) < *lasts && !t.Failed(); n += 2 {
		off := presses[n%len(presses):][:2]
		for _, p := range off {
			p.Finish(ctx, c)
			p.Printer.PowerOff()
		}
		for i := 0; i < turn && time.Since(began) < *lasts; i++ {
			next := time.Now().Add(max(*lasts/rounds, 2*time.Second))
			for _, p := range presses {
				p.Submit(ctx, c, 1+i%3)
				p.Attend(ctx, c)
			}
			checkFit(ctx, c, terms)
			harness.Sleep(ctx, time.Until(next))
		}
		for _, p := range off {
			must(t, p.Printer.PowerOn())
		}
	}
	completed := countCompleted(ctx, c, presses)
	t.Logf("%d jobs completed in %v, with %d changes of leader; load average %s", completed, harness.Since(began), len(terms)-1, harness.TailOf("/proc/loadavg", 1))
	if completed == 0 {
		t.Error("nothing printed under load")
	}
	relieve()
	press.Reckon(ctx, c, presses)
	checkFit(ctx, c, terms)
}

// mixedPresses makes twenty printers, of which every fifth gets PDFs.
func mixedPresses(ctx context.Context, c *harness.Cluster) (presses []*press.Press) {
	reader := press.NewPDFReader(c.T)
	for i := range 20 {
		p := press.Socket(c.T, fmt.Sprint("zebra-", i), "?status=zpl", emulator.Options{HostStatus: true, PageTime: 50 * time.Millisecond}, true)
		if i%5 == 0 {
			p.WithPDFs(reader)
		} else {
			p.WithLabels()
		}
		p.Make(ctx, c)
		presses = append(presses, p)
	}
	return presses
}

// overload keeps all cores busy until relieve is called or the test ends.
func overload(c *harness.Cluster) (relieve func()) {
	var busy []*harness.Process
	for range *hogs * runtime.NumCPU() {
		p, err := c.Launcher.Start("sh", os.DevNull, "-c", "while :; do :; done")
		must(c.T, err)
		busy = append(busy, p)
	}
	return func() {
		for _, p := range busy {
			p.Kill()
		}
	}
}

// checkFit also notes the terms that have a leader.
func checkFit(ctx context.Context, c *harness.Cluster, terms map[uint64]bool) {
	c.T.Helper()
	for _, m := range c.Members {
		if handovers(c.T, m) > 0 {
			c.T.Fatalf("member %d has handed over", m.ID)
		}
		if v := m.Status(ctx); v != nil && v.Leader != 0 {
			terms[v.Term] = true
			if alarms := strings.Join(v.Alarms, "; "); strings.Contains(alarms, "unfit") {
				c.T.Fatalf("member %d says: %s", m.ID, alarms)
			}
		}
	}
}

func countCompleted(ctx context.Context, c *harness.Cluster, presses []*press.Press) (n int) {
	for _, p := range presses {
		for i := len(p.Jobs); i > 0; i-- { // they print in order
			j, err := c.WaitJob(ctx, p.Jobs[i-1], func(*api.Job) bool { return true })
			if must(c.T, err); j.State == "completed" {
				n += i
				break
			}
		}
	}
	return n
}
