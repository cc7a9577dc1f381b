package interop

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A printer is a running program and its output.
type printer struct {
	uri string
	// midJob is polled until it is time to kill the leader. The job must not be able to end before advance is called.
	midJob func() bool
	// advance is polled to keep the output moving.
	advance func()
	// idle reports whether the program has passed on all that it received.
	idle func() bool
	// pages returns the numbers on the pages that are out.
	pages func() []int
}

// A format returns a document with a page for each number.
type format func(numbers ...int) []byte

// A trial is a cluster with one printer, and the pages that must come out of it.
type trial struct {
	*harness.Cluster
	printer printer
	format  format
	want    []int
}

// printWithFailover prints two copies of a document and kills the leader meanwhile. The next leader must finish the
// job, and only then print the one that waits behind it.
func printWithFailover(ctx context.Context, t *testing.T, p printer, f format, pages int) {
	t.Helper()
	r := &trial{Cluster: harness.StartCluster(ctx, t), printer: p, format: f}
	if err := r.Call(ctx, http.MethodPut, "/v1/printers/office", api.PrinterSettings{Device: p.uri}, nil); err != nil {
		t.Fatal(err)
	}
	first, second := r.submit(ctx, pages, 2), r.submit(ctx, 2, 3)
	harness.Until(ctx, t, "the job is under way", func() bool {
		reached := p.midJob()
		if j := r.job(ctx, first); atRest(j) {
			t.Fatalf("the job is %s before the leader is killed:\n%s", j.State, r.Describe([]uint64{first}))
		}
		return reached
	})
	leader := r.Leader(ctx)
	r.Kill(leader)
	r.Start(leader)

	if j := r.settle(ctx, first); j.InDoubt != nil {
		r.resolve(ctx, j)
	}
	for _, id := range []uint64{first, second} {
		if j := r.settle(ctx, id); j.State != "completed" {
			t.Fatalf("job %d is %s, with pages %v out:\n%s", id, j.State, p.pages(), r.Describe([]uint64{id}))
		}
	}
	r.checkPages()
	r.Ready(ctx, leader)
	r.CompareLogs(ctx)
}

// submit submits a document whose page numbers no other one has.
func (r *trial) submit(ctx context.Context, pages, copies int) uint64 {
	r.T.Helper()
	numbers := make([]int, pages)
	for i := range numbers {
		numbers[i] = len(r.want) + i + 1
	}
	r.want = append(r.want, slices.Repeat(numbers, copies)...)
	d := harness.Document{Printer: "office", Name: "numbers", Key: rand.Text(), Copies: copies, Data: harness.InMemory(r.format(numbers...))}
	_, body, err := r.Do(ctx, d.Request())
	if err != nil {
		r.T.Fatal(err)
	}
	var j api.Job
	if err := json.Unmarshal(body, &j); err != nil {
		r.T.Fatal(err)
	}
	return j.ID
}

func (r *trial) job(ctx context.Context, id uint64) *api.Job {
	r.T.Helper()
	j := new(api.Job)
	if err := r.Call(ctx, http.MethodGet, fmt.Sprintf("/v1/jobs/%d", id), nil, j); err != nil {
		r.T.Fatalf("%v\n%s", err, r.Describe([]uint64{id}))
	}
	return j
}

func atRest(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" }

// settle waits until the job has ended or is held, and nothing more comes out.
func (r *trial) settle(ctx context.Context, id uint64) (j *api.Job) {
	r.T.Helper()
	harness.Until(ctx, r.T, "the job and the printer are at rest", func() bool {
		r.printer.advance()
		j = r.job(ctx, id)
		return atRest(j) && r.printer.idle()
	})
	return j
}

// resolve counts the whole pages of the first job and answers its doubt, as the person at the printer would.
func (r *trial) resolve(ctx context.Context, j *api.Job) {
	r.T.Helper()
	out := r.printer.pages()
	whole := len(out)
	if whole > 0 && out[whole-1] == torn {
		whole--
		r.want = slices.Insert(r.want, min(whole, len(r.want)), torn) // the person has seen it, and throws it away
	}
	printed := uint32(whole) * j.Units / j.Pages
	r.T.Logf("%d units are printed, in doubt are %+v; the output has %d whole pages of %d", j.Printed, *j.InDoubt, whole, len(out))
	if last := max(j.InDoubt.Last, (j.InDoubt.Copy-1)*j.Units+j.InDoubt.To); printed < j.Printed || printed > last {
		r.T.Errorf("%d units are out, but the job says %d to %d", printed, j.Printed, last)
	}
	if err := r.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", j.ID), api.Resolve{Printed: &printed}, nil); err != nil {
		r.T.Fatal(err)
	}
}

// checkPages requires that the output is what was submitted.
func (r *trial) checkPages() {
	r.T.Helper()
	got := r.printer.pages()
	if !slices.Equal(got, r.want) {
		r.T.Errorf("the pages are (%d: torn)\n got %v\nwant %v", torn, got, r.want)
	}
}
