//go:build unix

package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"slices"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// A target is a printer, and the jobs that were submitted to it.
type target struct {
	name      string
	blind     bool // the printer does not report its page count
	jet       *emulator.JetDirect
	documents []paper.Document
	jobs      []uint64
}

// A result says what one printer printed in an experiment.
type result struct {
	paper.Tally             // when all jobs have ended
	before      paper.Tally // before the jobs in doubt were resolved
	inDoubt     []paper.Unit
	reasons     []string // why pages were in doubt
	wrong       []string // broken promises
}

// runPrintq runs an experiment with three members and two printers at the same time. Only the second one reports its
// page count.
func runPrintq(ctx context.Context, printq string, e experiment, s scale) (blind, counted result, err error) {
	dir, err := os.MkdirTemp("", "printq-experiment-*")
	if err != nil {
		return blind, counted, err
	}
	defer os.RemoveAll(dir)
	c, err := startCluster(ctx, printq, dir)
	if err != nil {
		return blind, counted, err
	}
	defer c.kill()
	targets := []*target{{name: "blind", blind: true}, {name: "counted"}}
	for _, t := range targets {
		if err := t.open(ctx, c, s); err != nil {
			return blind, counted, err
		}
		defer t.jet.Close()
		if err := t.submit(ctx, c, e); err != nil {
			return blind, counted, err
		}
	}
	if !e.paused {
		for _, t := range targets {
			if _, err := t.jet.Wait(ctx, func(p []emulator.Page) bool { return len(p) >= e.pages/2 }); err != nil {
				return blind, counted, fmt.Errorf("%s: wait for half of the job: %w", t.name, err)
			}
		}
	}
	if err := e.toPrintq(ctx, c); err != nil {
		return blind, counted, err
	}
	results := []*result{&blind, &counted}
	for i, t := range targets {
		if *results[i], err = t.finish(ctx, c, e); err != nil {
			return blind, counted, fmt.Errorf("%s: %w", t.name, err)
		}
	}
	return blind, counted, nil
}

func (t *target) open(ctx context.Context, c *cluster, s scale) error {
	o, query := emulator.Options{PageTime: s.pageTime, Buffer: 4 << 10, SocketBuffer: 8 << 10}, ""
	if t.blind {
		o.PJL, query = emulator.PJLSkipped, "?pjl=off"
	}
	t.jet = emulator.NewJetDirect(o)
	addr, err := t.jet.Start()
	if err != nil {
		return err
	}
	return c.call(ctx, http.MethodPut, "/v1/printers/"+t.name, api.PrinterSettings{Device: press.Identified("socket://" + addr + query)}, nil)
}

func (t *target) submit(ctx context.Context, c *cluster, e experiment) error {
	if e.paused {
		if err := c.call(ctx, http.MethodPost, "/v1/printers/"+t.name+"/pause", api.Cause{}, nil); err != nil {
			return err
		}
	}
	for n := range e.jobs {
		d := paper.Document{Name: fmt.Sprintf("%s job %d", t.name, n+1), Pages: e.pages}
		id, err := c.submit(ctx, t.name, d.Name, d.Text())
		if err != nil {
			return err
		}
		t.documents, t.jobs = append(t.documents, d), append(t.jobs, id)
	}
	return nil
}

// finish waits until every job is completed. It resolves those that are in doubt by what is on the paper.
func (t *target) finish(ctx context.Context, c *cluster, e experiment) (r result, err error) {
	if e.paused {
		if err := c.call(ctx, http.MethodPost, "/v1/printers/"+t.name+"/resume", api.Cause{}, nil); err != nil {
			return r, err
		}
	}
	open, err := t.settle(ctx, c)
	if err != nil {
		return r, err
	}
	if err := t.awaitIdle(ctx, c); err != nil {
		return r, err
	}
	r.before = paper.Count(t.jet.Pages(), t.documents...)
	for len(open) > 0 {
		for _, j := range open {
			r.checkDoubt(t, j)
			printed := t.printed(j.ID)
			if err := c.call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", j.ID), api.Resolve{Printed: &printed}, nil); err != nil {
				return r, err
			}
		}
		if open, err = t.settle(ctx, c); err != nil {
			return r, err
		}
		if err := t.awaitIdle(ctx, c); err != nil {
			return r, err
		}
	}
	sheets := t.jet.Pages()
	r.Tally = paper.Count(sheets, t.documents...)
	for _, at := range paper.Unexplained(sheets, t.documents, r.inDoubt) {
		r.wrong = append(r.wrong, fmt.Sprintf("%s: sheet %d is torn, but was not in doubt: %.40q", t.name, at+1, sheets[at].Data))
	}
	r.judge(e)
	return r, nil
}

// settle waits until every job is completed or held, and returns those that are held.
func (t *target) settle(ctx context.Context, c *cluster) (open []api.Job, err error) {
	for _, id := range t.jobs {
		var j api.Job
		err := c.wait(ctx, fmt.Sprintf("job %d has ended or is held", id), func() bool {
			var err error
			j, err = c.job(ctx, id)
			return err == nil && (api.Ended(j.State) || j.State == "held")
		})
		if err != nil {
			return nil, fmt.Errorf("%w: it is %s (%s): %s", err, j.State, j.Reason, j.Waits)
		}
		if j.State == "held" {
			open = append(open, j)
		} else if j.State != "completed" {
			return nil, fmt.Errorf("job %d is %s (%s)", id, j.State, j.Reason)
		}
	}
	return open, nil
}

// awaitIdle waits until the printer has nothing left to print.
func (t *target) awaitIdle(ctx context.Context, c *cluster) error {
	return c.wait(ctx, "the printer is idle", func() bool {
		return !t.jet.Connected() && t.jet.Buffered() == 0 && t.jet.Status().Display == "00 READY"
	})
}

// printed counts the pages of a job that came out, up to the first one that is missing.
func (t *target) printed(id uint64) uint32 {
	d := t.documents[slices.Index(t.jobs, id)]
	places := d.Out(t.jet.Pages())
	n := slices.IndexFunc(places, func(p []int) bool { return len(p) == 0 })
	if n < 0 {
		n = d.Pages
	}
	return uint32(n)
}

// checkDoubt compares a job in doubt with the paper: every page that printq calls printed came out, and any other page
// that came out is in doubt.
func (r *result) checkDoubt(t *target, j api.Job) {
	out := t.printed(j.ID)
	switch {
	case j.Reason != "in-doubt" || j.InDoubt == nil:
		r.wrong = append(r.wrong, fmt.Sprintf("job %d is held for %q, not because a page is in doubt", j.ID, j.Reason))
	case out < j.Printed, out > j.InDoubt.To, j.InDoubt.From != j.Printed+1:
		r.wrong = append(r.wrong, fmt.Sprintf("job %d: %d pages came out, but printq says that %d are printed and %d to %d in doubt",
			j.ID, out, j.Printed, j.InDoubt.From, j.InDoubt.To))
	default:
		for n := j.InDoubt.From; n <= j.InDoubt.To; n++ {
			r.inDoubt = append(r.inDoubt, paper.Unit{Document: slices.Index(t.jobs, j.ID), Page: int(n)})
		}
		r.reasons = append(r.reasons, fmt.Sprintf("%s: page %d: %s", t.name, j.InDoubt.From, j.InDoubt.Why))
	}
}

// judge compares the result with what printq promises. On Linux no page is torn: there printq knows how much the
// printer can receive, and sends a page that fits all at once.
func (r *result) judge(e experiment) {
	if r.Lost+r.Doubled+r.Mixed > 0 || r.Torn > 0 && runtime.GOOS == "linux" || r.Pages != e.jobs*e.pages+r.Torn {
		r.wrong = append(r.wrong, fmt.Sprintf("%v", r.Tally))
	}
	if r.before.Doubled+r.before.Mixed > 0 {
		r.wrong = append(r.wrong, fmt.Sprintf("before the jobs in doubt were resolved: %v", r.before))
	}
	if len(r.inDoubt) > 1 {
		r.wrong = append(r.wrong, fmt.Sprintf("%d pages are in doubt, want at most 1", len(r.inDoubt)))
	}
}
