package scale

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestPrintRates measures how long a page takes from the submit to the tray of an idle cluster, and how many jobs per
// second go through one tray and through a hundred. It only logs the figures, because they depend on the machine.
func TestPrintRates(t *testing.T) {
	testsize.NeedLong(t, "it only measures")
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "idle", "")
	t.Log("one job at a time:", latencies(ctx, c, "idle", 300))
	for _, trays := range []int{1, 100} {
		var names []string
		for i := range trays {
			names = append(names, fmt.Sprintf("t%d-%d", trays, i))
			c.Printer(ctx, names[i], "")
		}
		for range 3 {
			t.Logf("through %d trays: %s", trays, throughput(ctx, c, names, max(6000/trays, 120)))
		}
	}
}

// latencies submits one job after the other, each when the page of the last one is in the tray.
func latencies(ctx context.Context, c *harness.Cluster, printer string, count int) string {
	var took []time.Duration
	pages := filepath.Join(c.Dir, "tray-"+printer, "pages")
	for n := range count {
		d := harness.Label(printer, n, 1<<10)
		began := time.Now()
		c.MustSubmit(ctx, c.Client, d)
		for ctx.Err() == nil {
			if _, err := os.Stat(filepath.Join(pages, fmt.Sprintf("%d-1-1.txt", d.Job))); err == nil {
				break
			}
			time.Sleep(50 * time.Microsecond)
		}
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	at := func(q float64) time.Duration { return took[int(q*float64(len(took)-1))].Round(10 * time.Microsecond) }
	return fmt.Sprintf("p50 %v, p90 %v, p99 %v", at(.5), at(.9), at(.99))
}

// throughput pauses the printers, submits jobs of one page to each, and measures how long they take after a resume.
func throughput(ctx context.Context, c *harness.Cluster, printers []string, ofEach int) string {
	each := func(action string) {
		for _, name := range printers {
			if err := c.Call(ctx, http.MethodPost, "/v1/printers/"+name+"/"+action, nil, nil); err != nil {
				c.T.Fatal(err)
			}
		}
	}
	each("pause")
	before := len(c.Acknowledged())
	for i, name := range printers {
		for n := 0; n < ofEach; n += 500 {
			if err := submitBatch(ctx, c, c.Client, name, i*ofEach+n, min(500, ofEach-n)); err != nil {
				c.T.Fatal(err)
			}
		}
	}
	documents := c.Acknowledged()[before:]
	for _, m := range c.Members { // each member answers once it has applied everything that was acknowledged
		if err := m.Call(ctx, http.MethodGet, "/v1/cluster", nil, nil); err != nil {
			c.T.Fatal(err)
		}
	}
	cost, began := cpu(c), time.Now()
	each("resume")
	c.Settle(ctx, documents)
	took, spent := time.Since(began), cpu(c)-cost
	return fmt.Sprintf("%s, %v of CPU for each job on three members", rate(len(documents), took), (spent / time.Duration(len(documents))).Round(time.Microsecond))
}

func cpu(c *harness.Cluster) (sum time.Duration) {
	for _, b := range c.Usages() {
		sum += b.CPU
	}
	return sum
}
