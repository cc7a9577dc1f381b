package printers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
)

// parallelSteps is how many printers are changed at once, so that their commands share writes to the log.
const parallelSteps = 64

// carryOut makes the steps of a plan. Most are independent, and go in parallel, the aliases after the others. Those that are
// refused may have come too early, so they are made again one by one, in the order that the server has checked.
func carryOut(ctx context.Context, a *cli.App, c *client.Client, steps []*fleet.Step, cause api.Cause) error {
	bar := a.NewBar("printers", int64(len(steps)))
	defer bar.Done()
	var done atomic.Int64
	refusals := make([]error, len(steps))
	do := func(ctx context.Context, i int) error {
		err := makeStep(ctx, c, steps[i], cause)
		if isRefusal(err) {
			refusals[i] = err
			return nil
		}
		refusals[i] = nil
		if err == nil {
			n := done.Add(1)
			bar.Set(n, fmt.Sprintf("%d of %d", n, len(steps)))
		}
		return err
	}
	isAlias := func(i int) bool { return steps[i].New != nil && steps[i].New.AliasOf != "" }
	for _, wave := range []struct {
		has      func(int) bool
		parallel int
	}{
		{func(i int) bool { return !isAlias(i) }, parallelSteps},
		{isAlias, parallelSteps},
		{func(i int) bool { return refusals[i] != nil }, 1},
	} {
		g, inWave := errgroup.WithContext(ctx)
		g.SetLimit(wave.parallel)
		for i := range steps {
			if wave.has(i) && inWave.Err() == nil {
				g.Go(func() error { return do(inWave, i) })
			}
		}
		if err := cmp.Or(g.Wait(), ctx.Err()); err != nil {
			return fmt.Errorf("stopped after %d of %d printers; run the command again to go on: %w", done.Load(), len(steps), err)
		}
	}
	bar.Done()
	return showRefusals(a, steps, refusals)
}

func showRefusals(a *cli.App, steps []*fleet.Step, refusals []error) error {
	var last error
	n := 0
	for i, err := range refusals {
		if err != nil {
			last, n = err, n+1
			fmt.Fprintln(a.Stderr, cli.Printable(fmt.Sprintf("printq: %s: %s", steps[i].Where(), cli.OneLine(err))))
		}
	}
	if last == nil {
		return nil
	}
	fmt.Fprintf(a.Stderr, "printq: %d of %d printers were refused, and the others are done: see what is left with --dry-run\n", n, len(steps))
	return &cli.SilentError{Err: last}
}

// makeStep changes or removes a printer, provided that it is still as it was read. It can be repeated.
func makeStep(ctx context.Context, c *client.Client, s *fleet.Step, cause api.Cause) error {
	path := client.PrinterPath(s.Name)
	r := &client.Request{Method: http.MethodPatch, Path: path, Header: http.Header{"If-None-Match": {"*"}}, Repeatable: true}
	if s.Old != nil {
		r.Header = http.Header{"If-Match": {s.Old.ETag}}
	}
	if s.Change.Remove {
		r.Method = http.MethodDelete
		err := c.Call(ctx, r, cause, nil)
		if isProblem(err, api.ProblemNoPrinter) {
			return nil
		}
		return err
	}
	err := c.Call(ctx, r, withCause(s.Change.Patch, cause), nil)
	if isProblem(err, api.ProblemPrecondition) { // perhaps by this very request, if it was sent again after a failover
		var now api.Printer
		if c.Get(ctx, path, nil, &now) == nil && now.ETag == s.New.ETag {
			err = nil
		}
	}
	for _, action := range s.Change.Actions {
		if err == nil {
			err = c.Call(ctx, &client.Request{Method: http.MethodPost, Path: path + "/" + action, Key: rand.Text(), Repeatable: true}, cause, nil)
		}
	}
	return err
}

func isProblem(err error, kind string) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Type == kind
}
