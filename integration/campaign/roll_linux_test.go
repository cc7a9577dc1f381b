package campaign

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
	"printq/printer/render/rendertest"
)

const labelTime = 20 * time.Millisecond

// A roll is a printer of numbered labels, receipts or pages. Its paper is right if it has exactly the labels of each job, in their
// order and side by side. Only a job in doubt may let others pass. Unlike the pages of a press, a label can have copies.
type roll struct {
	*press.Press
	jet *emulator.JetDirect // nil unless it is a thermal printer
	c   *harness.Cluster

	last    int        // number of the last label
	pending []*rollJob // not seen completed yet
	read    int        // pages of the printer that were looked at
	strip   []int      // whole labels that came out, without those of completed jobs
	labels  int        // in completed jobs
	doubts  []string   // why a person was asked
}

// A rollJob has the labels of each unit of a job.
type rollJob struct {
	id      uint64
	units   [][]int
	doubted bool
}

func (j *rollJob) has(label int) bool {
	return j.units[0][0] <= label && label <= j.units[len(j.units)-1][0]
}

func newRoll(ctx context.Context, c *harness.Cluster, name, query string, o emulator.Options) *roll {
	p, jet := press.JetDirect(c.T, name, query, press.Small(o, labelTime), true)
	p.Make(ctx, c)
	return &roll{Press: p, jet: jet, c: c}
}

func (r *roll) idle() bool { return r.jet == nil || r.jet.Idle() }

// submit sends a job with a unit for each quantity. document gets the number and the quantity of each.
func (r *roll) submit(ctx context.Context, document func(numbers, quantities []int) []byte, quantities ...int) {
	job := new(rollJob)
	var numbers []int
	for _, n := range quantities {
		r.last++
		numbers, job.units = append(numbers, r.last), append(job.units, slices.Repeat([]int{r.last}, n))
	}
	d := harness.TextOf(r.Name, fmt.Sprintf("%s to %d", r.Name, r.last), len(quantities), 1)
	data := document(numbers, quantities)
	if d.Data = harness.InMemory(data); bytes.HasPrefix(data, []byte("%PDF")) {
		d.Pages = d.Pages[:1] // it is one unit until it is rendered
	}
	if _, err := d.Send(ctx, r.c.Client); err != nil {
		r.c.T.Fatal(err)
	}
	job.id = d.Job
	r.pending = append(r.pending, job)
}

func asZPL(numbers, quantities []int) (b []byte) {
	for i, n := range numbers {
		b = fmt.Appendf(b, "^XA^FO20,20^FD<%d>^FS^PQ%d^XZ\n", n, quantities[i])
	}
	return b
}

func asText(numbers, _ []int) (b []byte) {
	for _, n := range numbers {
		b = fmt.Appendf(b, "<%d>\f", n)
	}
	return b
}

func asPDF(numbers, _ []int) []byte { return rendertest.Coded(numbers...) }

func asReceipt(numbers, _ []int) []byte { return fmt.Appendf(nil, "\x1b@<%d>\n\x1dVB\x00", numbers[0]) }

// The emulator of a Star drops a receipt's reset from the page if printq raises the counter after it.
var labelNumber = regexp.MustCompile(`^(?:\^XA\^FO20,20\^FD<(\d+)>\^FS\^PQ\d+\^XZ|(?:\x1b@)+<(\d+)>\n\x1dVB\x00|(?:\x1b&k2G)?<(\d+)>|(?:\x1b@)*\x1b\x1da\x00<(\d+)>\n\x1bd3)$`)

// numberOf returns the number on a label, or -1 if it is not exactly one label.
func numberOf(data []byte) int {
	if m := labelNumber.FindSubmatch(data); m != nil {
		n, _ := strconv.Atoi(string(bytes.Join(m[1:], nil)))
		return n
	}
	if picture, err := paper.Picture(data); err == nil {
		if n, whole := rendertest.ReadCode(picture); whole {
			return n
		}
	}
	return -1
}

// look adds the labels that have come out to the strip. Those that the printer has spoiled by itself are thrown away. It
// returns the labels of a job.
func (r *roll) look(job *rollJob) []int {
	for _, p := range r.Pages()[r.read:] {
		if r.read++; !p.Torn {
			r.strip = append(r.strip, numberOf(p.Data))
		}
	}
	return slices.DeleteFunc(slices.Clone(r.strip), func(label int) bool { return !job.has(label) })
}

// finish waits until all jobs are completed, and answers their doubts. The labels of a job must be out when it is seen completed.
func (r *roll) finish(ctx context.Context) {
	t := r.c.T
	for len(r.pending) > 0 {
		job := r.pending[0]
		j, err := r.c.WaitJob(ctx, job.id, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" })
		if err != nil {
			t.Fatalf("%s: job %d: %v\n%s", r.Name, job.id, err, r.c.Describe([]uint64{job.id}))
		}
		if j.InDoubt != nil && j.State == "held" {
			r.resolve(ctx, job, j)
			r.resolveOthers(ctx)
			continue
		}
		out, want := r.look(job), slices.Concat(job.units...)
		if j.State != "completed" || !slices.Equal(out, want) || !job.doubted && !slices.Equal(r.strip[:len(want)], want) {
			t.Fatalf("%s: job %d is %s (%s) with the labels %v, and the paper has %v\n%s", r.Name, j.ID, j.State, j.Reason, want, r.strip, r.c.Describe([]uint64{j.ID}))
		}
		r.pending, r.strip, r.labels = r.pending[1:], slices.DeleteFunc(r.strip, job.has), r.labels+len(want)
	}
	if len(r.strip) > 0 || !r.idle() || len(r.Pages()) > r.read {
		t.Fatalf("%s: the printer prints more than was submitted: %v", r.Name, r.strip)
	}
}

// resolve does what a person does: wait for the printer, count the units that are whole, and throw away the copies of one that is not.
func (r *roll) resolve(ctx context.Context, job *rollJob, j *api.Job) {
	t := r.c.T
	harness.Until(ctx, t, r.Name+" is at rest", func() bool { return r.Rests() && r.idle() })
	out, want := r.look(job), slices.Concat(job.units...)
	if len(out) > len(want) || !slices.Equal(out, want[:len(out)]) {
		t.Fatalf("%s: job %d is in doubt with the labels %v, and the paper has %v", r.Name, j.ID, want, r.strip)
	}
	var units uint32
	whole := 0
	for ; int(units) < len(job.units) && whole+len(job.units[units]) <= len(out); units++ {
		whole += len(job.units[units])
	}
	if units < j.Printed || units > max(j.InDoubt.To, j.InDoubt.Last) {
		t.Fatalf("%s: job %d has %d units out, but calls %d printed and doubts %+v", r.Name, j.ID, units, j.Printed, j.InDoubt)
	}
	r.strip = slices.DeleteFunc(r.strip, func(label int) bool { return slices.Contains(out[whole:], label) })
	r.doubts, job.doubted = append(r.doubts, fmt.Sprintf("%s (%s)", j.InDoubt.Code, j.InDoubt.Why)), true
	if err := r.c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", j.ID), api.Resolve{Printed: &units, Doubt: j.InDoubt.ID}, nil); err != nil {
		t.Fatal(err)
	}
}

// resolveOthers resolves the later jobs that are in doubt. A printer may wait until all jobs that it had are resolved.
func (r *roll) resolveOthers(ctx context.Context) {
	for _, job := range r.pending[1:] {
		j, err := r.c.WaitJob(ctx, job.id, func(*api.Job) bool { return true })
		if err != nil {
			r.c.T.Fatal(err)
		}
		if j.InDoubt != nil && j.State == "held" {
			r.resolve(ctx, job, j)
		}
	}
}
