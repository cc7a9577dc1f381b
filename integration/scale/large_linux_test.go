package scale

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// most is the memory that a member, or a head, may need for a document of any size, as docs/operating/install.md says. It is about
// 100 MiB, and more if the machine is busy.
const most = 300 << 20

// TestLargeJobs prints a PDF of many pages and a large raster on each kind of device, and watches the memory of the
// members and of the print head. Pages that come out as they were sent are compared by their digests, and others are counted.
func TestLargeJobs(t *testing.T) {
	testsize.NeedFull(t, "large documents take their time")
	t.Parallel()
	pages, sheets := 200, 16
	if testsize.Long() {
		pages, sheets = 2000, 1024
	}
	for _, kind := range largeKinds {
		t.Run(kind.name, func(t *testing.T) {
			ctx := harness.Within(t, 60*time.Second)
			head := press.NewHead(t, t.TempDir())
			c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
			p := kind.make(c, head, pages)
			p.Make(ctx, c)
			watched := []*harness.Process{c.Members[0].Process, c.Members[1].Process, c.Members[2].Process}
			if head.Process != nil {
				watched = append(watched, head.Process)
			}
			for _, d := range []*largeDocument{largePDF(p.Name, pages), largeRaster(p.Name, sheets)} {
				p.print(ctx, c, d, watched)
			}
		})
	}
}

// print prints a document, and compares what came out.
func (p *largePress) print(ctx context.Context, c *harness.Cluster, d *largeDocument, watched []*harness.Process) {
	before := len(p.sums(c.T))
	began, peaks := time.Now(), watchMemory(c.T, watched)
	r := d.Request()
	r.Timeout = 5 * time.Minute
	if _, err := d.SendAs(ctx, c.Client, r); err != nil {
		c.T.Fatal(err)
	}
	acked := harness.Since(began)
	j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
	if err != nil || j.State != "completed" {
		c.T.Fatalf("%+v, %v", j, err)
	}
	harness.Until(ctx, c.T, "the printer is at rest", p.Rests)
	peak := peaks()
	c.T.Logf("%s, %d MiB: acknowledged after %v, out after %v; memory at most: %v", d.Name, d.Data.Size>>20, acked, harness.Since(began), peak)
	if slices.Max(peak) > most {
		c.T.Errorf("more than %d MiB of memory", most>>20)
	}
	same := func(got, want string) bool { return want == "" || got == want }
	if got, want := p.sums(c.T)[before:], p.want(c.T, d); !slices.EqualFunc(got, want, same) {
		c.T.Errorf("%s: %d pages came out, and are not the %d that were sent", d.Name, len(got), len(want))
	}
}

// peaks is the highest memory use of each process, in bytes.
type peaks []int64

func (p peaks) String() string {
	var all []string
	for _, n := range p {
		all = append(all, fmt.Sprintf("%d MiB", n>>20))
	}
	return strings.Join(all, ", ")
}

// watchMemory samples the memory use of processes. The function that it returns stops that and returns the peaks.
func watchMemory(t *testing.T, processes []*harness.Process) func() peaks {
	ctx, stop := context.WithCancel(t.Context())
	most := make(peaks, len(processes))
	var watching sync.WaitGroup
	watching.Go(func() {
		for ctx.Err() == nil {
			for i, p := range processes {
				if p.Running() {
					most[i] = max(most[i], harness.UsageOf(t, p).RSS)
				}
			}
			harness.Sleep(ctx, 50*time.Millisecond)
		}
	})
	return func() peaks {
		stop()
		watching.Wait()
		return most
	}
}
